import { count } from '../base/count.ts';
import { field, type RecordOf, recordOf } from '../base/record-schema.ts';
import { type Fault, fault } from '../faults/fault.ts';
import {
  type AuditDifference,
  type AuditReason,
  byGravity,
  type CaAudit,
  differencesIn,
  lostDirectory,
} from './ca-audit.ts';

/** Turns the audit, which compares each CA's configured payloads with what rpki-client validates, into faults. */

/** One CA and one reason why its payloads are wrong. Each becomes a metric, so that alerts can tell them apart. */
export type AuditProblem = RecordOf<typeof auditProblemSchema>;
export const auditProblemSchema = recordOf(() => ({
  ca: field.text,
  reason: field.word<AuditReason>(),
  /** How many ROAs, ASPAs and router keys it concerns. */
  payloads: field.number,
}));

/** Each problem is a time series on each node, and one broken parent may have a thousand children. */
const maxPerReason = 50;

/** The gravest first. */
export function auditProblems(cas: readonly CaAudit[]): readonly AuditProblem[] {
  const problems = new Map<string, AuditProblem>();
  const add = (ca: string, reason: AuditReason, more: number): void => {
    const key = `${ca} ${reason}`;
    problems.set(key, { ca, reason, payloads: more + (problems.get(key)?.payloads ?? 0) });
  };
  for (const { ca, reason, missing, extra } of differencesIn(cas)) {
    add(ca.handle, reason, missing.length + extra.length);
  }
  for (const ca of cas) if (ca.cannotSign !== null) add(ca.handle, 'cannot-sign', ca.configured);
  return [...Map.groupBy(problems.values(), ({ reason }) => reason).values()]
    .flatMap((same) => same.slice(0, maxPerReason))
    .toSorted(byGravity);
}

/** One fault for each code, which names its worst case. The gravest comes first. */
export function auditFaults(cas: readonly CaAudit[]): readonly Fault[] {
  const byCode = Map.groupBy(differencesIn(cas), ({ noun }) =>
    noun === 'ROA' ? ('roas-invalid' as const) : ('objects-invalid' as const),
  );
  const faults = [...byCode].map(([code, all]) => {
    const worst = all[0] as AuditDifference;
    const what = `${nameCas(all.map(({ ca }) => ca))}: ${describeDifference(worst)}`;
    return { reason: worst.reason, fault: fault(code, what, remedyFor(worst)) };
  });
  const unableToSign = cas.filter(({ cannotSign }) => cannotSign !== null);
  const byIsLost = Map.groupBy(unableToSign, ({ cannotSign }) => cannotSign === lostDirectory);
  for (const [isLost, all] of byIsLost) {
    const { handle, cannotSign } = all[0] as CaAudit;
    const what = `${nameCas(all)} publishes no new manifests: ${cannotSign}`;
    faults.push({
      reason: 'cannot-sign',
      fault: isLost
        ? fault('ca-lost', what, remedyForLost(handle))
        : fault('ca-cannot-sign', what, 'see "krillmanager logs krill"'),
    });
  }
  return faults.toSorted(byGravity).map((each) => each.fault);
}

function nameCas(cas: readonly CaAudit[]): string {
  const others = new Set(cas).size - 1;
  return `CA ${cas[0]?.handle}${others > 0 ? ` (and ${count(others, 'more CA')})` : ''}`;
}

function describeDifference({ noun, reason, missing, extra, why }: AuditDifference): string {
  // Unlike the cases below, relying parties may have accepted this ASPA, and that does the harm.
  if (reason === 'as0') return `the ASPA ${missing[0]} is not valid: ${why}`;
  if (missing.length > 0) {
    return `relying parties lack ${count(missing.length, noun)}, such as ${missing[0]}: ${why}`;
  }
  return extra.length > 0
    ? `relying parties have ${count(extra.length, `extra ${noun}`)}, such as ${extra[0]}: ${why}`
    : `relying parties reject what it publishes: ${why}`;
}

const remedyFor = (difference: AuditDifference): string =>
  knownRemedy(difference) ?? `"krillmanager audit" lists each ${difference.noun}`;

/** Null if it depends on more than the reason, or if the reason's text has it. */
export function knownRemedy({ ca, noun, reason, missing, extra }: AuditDifference): string | null {
  if (reason === 'revoked' || reason === 'withdrawn') {
    const parent = `--ca ${ca.handle} --parent PARENT`;
    return `ask the parent, which may have suspended the CA. If it has enrolled the CA again, or Krill has got older data back, run "krillc parents remove ${parent}", then "krillc parents add ${parent} --response FILE". Its own children then need "krillc parents refresh"`;
  }
  if (reason === 'manifest' || reason === 'unpublished' || reason === 'extra')
    return `see "krillc repo status --ca ${ca.handle}". If the repository has lost objects, or has enrolled the CA again, "krillc bulk sync" uploads them all`;
  if (reason !== 'interrupted' || noun !== 'ROA') return null;
  const change = missing.length > 0 ? `--remove '${missing[0]}'` : `--add '${extra[0]}'`;
  return `finish it with "krillc roas update --ca ${ca.handle} ${change}", then undo it if it is not wanted`;
}

const remedyForLost = (ca: string): string =>
  `get it back with "krillmanager restore FILE": the last backup with it is kept. Or finish the deletion with "krillc add --ca ${ca}" and "krillc delete --ca ${ca}", and tell its parent and its repository`;
