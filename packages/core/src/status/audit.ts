import { count } from '../base/count.ts';
import { field, type RecordOf, recordOf } from '../base/record-schema.ts';
import { durationText, hourMs, minuteMs, timeText } from '../base/units.ts';
import { fault, faultSchema } from '../faults/fault.ts';
import { auditFaults, auditProblemSchema, auditProblems } from './audit-faults.ts';
import type { CaAudit, Comparison } from './ca-audit.ts';
import { versionSchema } from './repository-version.ts';

/**
 * The stored result of the audit, which compares the ROAs, ASPAs and router keys that Krill's CAs have configured with
 * those that rpki-client validates. `missing` ones are configured but not valid, `extra` ones are valid but not
 * configured, and `pending` ones have just changed. A CA is unchecked if rpki-client could not judge all of them.
 */

const totalFields = () => ({
  configured: field.number,
  valid: field.number,
  missing: field.number,
  extra: field.number,
  pending: field.number,
});
type Totals = NonNullable<AuditSummary['aspas']>;

/**
 * The last audit, as `status` shows it. Times are in ISO 8601. The numbers at the top are of ROAs.
 * Earlier releases have not stored the optional fields.
 */
export type AuditSummary = RecordOf<typeof auditSummarySchema>;
export const auditSummarySchema = recordOf(() => ({
  at: field.text,
  ...totalFields(),
  /** Since when some CA could not be checked; null if all were. */
  uncheckedSince: field.textOrNull,
  /** Beside `uncheckedSince`: when an audit last checked all CAs, or else when the first one began. */
  checkedAt: field.text.optional(),
  /** The version of the repository that the numbers are about; null if the node served none. */
  served: field.orUnknown(field.record(versionSchema).nullable()),
  /** Only in `status`: a node serves a later version, so the numbers may no longer be true. */
  outdated: field.flag.optional().catch(true),
  aspas: field.object(totalFields()).optional(),
  routerKeys: field.object(totalFields()).optional(),
  problems: field.record(auditProblemSchema).array().optional(),
  /** The CAs that should ask their parents now. */
  resourcesChanged: field.orUnknown(field.texts),
  /** Krill is a repository alone. It cannot know which ROAs its publishers intend. */
  hasNoCa: field.orUnknown(field.flag),
}));

/** On the volume. Any node may write it, and all agents report it. */
export type AuditRecord = RecordOf<typeof auditSchema>;
export const auditSchema = recordOf(() => ({
  /** Null until an audit has come to its end. */
  summary: field.record(auditSummarySchema).nullable(),
  faults: field.record(faultSchema).array(),
  unchecked: field.textOrNull,
  /** Set while the audit itself fails. The other fields then are of the last one that did not. */
  failure: field.object({ sinceMs: field.number, why: field.text }).nullable(),
  /** The last attempt: when it began, its CPU time, and (in `state`) the release and serial that it saw. */
  triedAtMs: field.number,
  cpuMs: field.number,
  state: field.text,
  /** When an audit last bypassed its node's cache. What any node has fetched before is outdated. */
  fetchedAtMs: field.orUnknown(field.number),
  /** A hash of the ids of all keys. `keysSinceMs` is when that hash last changed; 0 if it never has. */
  keys: field.text,
  keysSinceMs: field.number,
}));

export const noAudit: AuditRecord = {
  summary: null,
  faults: [],
  unchecked: null,
  failure: null,
  triedAtMs: 0,
  cpuMs: 0,
  state: '',
  keys: '',
  keysSinceMs: 0,
};

/** What changes in the record by an audit that has come to its end. */
export function auditFindings(
  cas: readonly CaAudit[],
  keys: string,
  before: AuditRecord,
  atMs: number,
) {
  const at = new Date(atMs).toISOString();
  const unchecked = cas.find((ca) => ca.unchecked !== null)?.unchecked ?? null;
  // The minimum is for a clock that was ahead.
  const checkedAtMs = Math.min(atMs, before.summary ? lastCheckMs(before.summary) : atMs);
  const summary: AuditSummary = {
    at,
    ...totalsOf(cas),
    uncheckedSince: unchecked === null ? null : (before.summary?.uncheckedSince ?? at),
    ...(unchecked !== null && { checkedAt: new Date(checkedAtMs).toISOString() }),
    aspas: totalsOf(cas.map(({ aspas }) => aspas)),
    routerKeys: totalsOf(cas.map(({ routerKeys }) => routerKeys)),
    problems: auditProblems(cas),
    resourcesChanged: cas.filter((ca) => ca.resourcesChanged).map(({ handle }) => handle),
  };
  const keysSinceMs = before.keys === keys || before.keys === '' ? before.keysSinceMs : atMs;
  return { summary, faults: auditFaults(cas), unchecked, failure: null, keys, keysSinceMs };
}

const lastCheckMs = ({ checkedAt, uncheckedSince, at }: AuditSummary): number =>
  Date.parse(checkedAt ?? uncheckedSince ?? at);

function totalsOf(found: readonly Omit<Comparison, 'reasons'>[]): Totals {
  const sum = (of: (each: (typeof found)[number]) => number) =>
    found.reduce((all, each) => all + of(each), 0);
  return {
    configured: sum(({ configured }) => configured),
    valid: sum(({ valid }) => valid),
    missing: sum(({ missing }) => missing.length),
    extra: sum(({ extra }) => extra.length),
    pending: sum(({ pending }) => pending.length),
  };
}

/** The agents repeat the audit after this time at the latest, unless it takes very long. */
export const auditEveryMs = 10 * minuteMs;

/** After this time without a complete check, `status` has a fault. The alert has the same limit. */
const maxUncheckedMs = 6 * hourMs;

/**
 * The pause before the next audit: 100 times its CPU time, so that audits take 1 % of a core. After a problem or a
 * pending change, the pause is shorter, so that its end shows soon. But a problem may last for months, so the pause
 * shrinks by two minutes at most. The cap keeps the pause alone from causing the fault `roas-unchecked`.
 */
export function auditRestMs(record: AuditRecord): number {
  const { cpuMs, faults, summary } = record;
  const isUrgent =
    faults.length > 0 || Boolean(summary?.pending) || uncheckedForMs(record) < minuteMs;
  const restMs = isUrgent
    ? Math.max(15_000, 20 * cpuMs, 100 * cpuMs - 2 * minuteMs)
    : Math.max(minuteMs, 100 * cpuMs);
  return Math.min(restMs, maxUncheckedMs / 3);
}

/** From the first attempt that left ROAs unchecked to the last one. Infinite if that checked all. */
export function uncheckedForMs({ failure, summary, triedAtMs }: AuditRecord): number {
  if (failure !== null) return triedAtMs - failure.sinceMs;
  return summary?.uncheckedSince ? triedAtMs - Date.parse(summary.uncheckedSince) : Infinity;
}

const notCheckedSince = (atMs: number): string => `ROAs are not checked since ${timeText(atMs)}`;

/**
 * The problems and the notes of `status`.
 * @param awaitedSinceMs since when the caller has seen no result. It counts only while there is none
 */
export function judgeAudit(record: AuditRecord, nowMs: number, awaitedSinceMs: number) {
  const { failure, summary, unchecked } = record;
  const remedy = 'run "krillmanager audit"';
  const checkedAtMs = summary === null ? awaitedSinceMs : lastCheckMs(summary);
  const isOverdue = nowMs - checkedAtMs >= maxUncheckedMs;
  const overdueText = `${notCheckedSince(checkedAtMs)}: ${unchecked ?? 'no audit has finished'}`;
  const faults = isOverdue
    ? [...record.faults, fault('roas-unchecked', overdueText, remedy)]
    : record.faults;
  // An audit that an outage has interrupted is repeated at once. Its error says nothing of the present.
  const awaitsRetry = uncheckedForMs(record) === 0 && nowMs - record.triedAtMs < minuteMs;
  if (failure !== null && !awaitsRetry) {
    const what = `${notCheckedSince(failure.sinceMs)}: ${failure.why}`;
    return nowMs - failure.sinceMs < 3 * auditEveryMs
      ? { faults, note: what }
      : { faults: [...faults, fault('audit-fails', what, remedy)], note: null };
  }
  if (unchecked === null || isOverdue) return { faults, note: null };
  const sinceMs = Date.parse(summary?.uncheckedSince ?? '');
  return { faults, note: `${notCheckedSince(sinceMs)}: ${unchecked}` };
}

/** Marks the summary if a node serves a version that the audit is not known to have seen. */
export function markIfOutdated(
  summary: AuditSummary,
  nodes: readonly { readonly session: string | null; readonly serial: number | null }[],
): AuditSummary {
  const { served } = summary;
  const isOutdated = nodes.some(
    ({ session, serial }) =>
      serial !== null && (session !== served?.session || serial > served.serial),
  );
  return isOutdated ? { ...summary, outdated: true } : summary;
}

/** "12 of 12 ROAs valid, 3 min ago". @param nowMs null: it was made just now */
export function describeAudit(summary: AuditSummary | null, nowMs: number | null): string {
  if (summary === null) return 'ROAs are not checked yet';
  if (summary.hasNoCa) return "Krill has no CA, and publishers' ROAs are not audited";
  const { at, aspas, routerKeys } = summary;
  const age = nowMs === null ? [] : [`${durationText(nowMs - Date.parse(at))} ago`];
  if (summary.outdated) {
    return ['ROAs are not checked yet at this serial', ...age].join('; the last audit was ');
  }
  const ifAny = (totals: Totals | undefined, noun: string) =>
    totals && Object.values(totals).some(Boolean) ? describeTotals(totals, noun, summary) : [];
  return [
    ...describeTotals(summary, 'ROA', summary),
    ...ifAny(aspas, 'ASPA'),
    ...ifAny(routerKeys, 'router key'),
    ...age,
  ].join(', ');
}

function describeTotals(totals: Totals, noun: string, { uncheckedSince }: AuditSummary): string[] {
  const { configured, valid, missing, extra, pending } = totals;
  const unknown = uncheckedSince === null ? 0 : Math.max(0, configured - valid - missing - pending);
  const noneKnown = unknown > 0 && unknown === configured;
  return [
    noneKnown ? `${count(unknown, noun)} not checked` : `${valid} of ${configured} ${noun}s valid`,
    ...(extra > 0 ? [`${extra} extra`] : []),
    ...(pending > 0 ? [`${count(pending, 'change')} on the way`] : []),
    ...(unknown > 0 && !noneKnown ? [`${unknown} not checked`] : []),
  ];
}
