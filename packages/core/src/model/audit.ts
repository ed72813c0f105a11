import { count } from './count.ts';
import { type Fault, fault } from './fault.ts';
import { durationText, minuteMs, timeText } from './units.ts';

/** What `krillmanager audit` has found of one CA. A ROA is written as krillc takes it. */
export interface CaAudit {
  readonly handle: string;
  readonly configured: number;
  readonly valid: number;
  /** Configured, and not valid for relying parties. */
  readonly missing: readonly string[];
  /** Valid for relying parties, and not configured. */
  readonly extra: readonly string[];
  /** Changed a moment ago, and still on their way. */
  readonly pending: readonly string[];
  /** Why they are missing or extra. A reason without ROAs is one for the CA's children. */
  readonly reasons: readonly { readonly why: string; readonly roas: readonly string[] }[];
  /** The parent has no certificate for the key with which the CA signs. */
  readonly lostCertificate: boolean;
  readonly cannotSign: string | null;
  /** Why nothing is known of some of its ROAs. */
  readonly unchecked: string | null;
}

/** The reason if Krill has signed other ROAs than it lists (ADR 31). No publication mends that. */
export const interruptedChange = 'Krill was stopped in the middle of this change';

export const isSound = ({ reasons, cannotSign }: CaAudit): boolean =>
  reasons.length === 0 && cannotSign === null;

/** The last audit, as `status` shows it. Times are in ISO 8601. */
export interface AuditSummary {
  readonly at: string;
  readonly configured: number;
  readonly valid: number;
  readonly missing: number;
  readonly extra: number;
  readonly pending: number;
  /** Since when a parent or a repository is out of reach; null if all answer. */
  readonly uncheckedSince: string | null;
}

/** On the volume. Any node may write it, and all agents report it. */
export interface AuditRecord {
  /** Null until an audit has come to its end. */
  readonly summary: AuditSummary | null;
  readonly faults: readonly Fault[];
  readonly unchecked: string | null;
  /** Set while the audit itself fails. The other fields then are of the last one that did not. */
  readonly failure: { readonly sinceMs: number; readonly why: string } | null;
  /** Of the last attempt: when it began, what it has cost, and the release and serial that it saw. */
  readonly triedAtMs: number;
  readonly cpuMs: number;
  readonly state: string;
  /** A hash of the ids of all keys, and when it was first seen; 0 if it never was another one. */
  readonly keys: string;
  readonly keysSinceMs: number;
}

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
  const sum = (of: (ca: CaAudit) => number): number => cas.reduce((all, ca) => all + of(ca), 0);
  const at = new Date(atMs).toISOString();
  const unchecked = cas.find((ca) => ca.unchecked !== null)?.unchecked ?? null;
  const summary: AuditSummary = {
    at,
    configured: sum(({ configured }) => configured),
    valid: sum(({ valid }) => valid),
    missing: sum(({ missing }) => missing.length),
    extra: sum(({ extra }) => extra.length),
    pending: sum(({ pending }) => pending.length),
    uncheckedSince: unchecked === null ? null : (before.summary?.uncheckedSince ?? at),
  };
  const keysSinceMs = before.keys === keys || before.keys === '' ? before.keysSinceMs : atMs;
  return { summary, faults: faultsIn(cas), unchecked, failure: null, keys, keysSinceMs };
}

function faultsIn(cas: readonly CaAudit[]): readonly Fault[] {
  const ofFirst = (all: readonly CaAudit[], make: (ca: CaAudit, others: string) => Fault) =>
    all
      .slice(0, 1)
      .map((ca) => make(ca, all.length > 1 ? ` (and ${all.length - 1} more CAs)` : ''));
  return [
    ...ofFirst(
      cas
        .filter(({ reasons }) => reasons.length > 0)
        .toSorted((a, b) => b.missing.length - a.missing.length),
      (ca, others) =>
        fault('roas-invalid', `CA ${ca.handle}${others}: ${describeReason(ca)}`, cureFor(ca)),
    ),
    ...ofFirst(
      cas.filter(({ cannotSign }) => cannotSign !== null),
      ({ handle, cannotSign }, others) =>
        fault(
          'ca-cannot-sign',
          `CA ${handle}${others} publishes no new manifests: ${cannotSign}`,
          'see "krillmanager logs krill"',
        ),
    ),
  ];
}

function describeReason({ missing, extra, reasons: [first] }: CaAudit): string {
  const such = first?.roas[0] === undefined ? '' : `, such as ${first.roas[0]}`;
  const what =
    missing.length > 0
      ? `relying parties lack ${count(missing.length, 'ROA')}`
      : extra.length > 0
        ? `relying parties have ${count(extra.length, 'extra ROA')}`
        : 'relying parties reject what it publishes';
  return `${what}${such}: ${first?.why}`;
}

function cureFor({ handle, lostCertificate, extra, reasons: [first] }: CaAudit): string {
  if (lostCertificate) {
    return 'ask the parent. If Krill has got older data back, remove the parent from the CA and add it again';
  }
  const roa = first?.roas[0];
  if (first?.why !== interruptedChange || roa === undefined)
    return '"krillmanager audit" names each ROA';
  const change = extra.includes(roa) ? '--add' : '--remove';
  return `finish it with "krillc roas update --ca ${handle} ${change} '${roa}'", then undo it if it is not wanted`;
}

/** The agents repeat the audit after this time at the latest, unless it takes very long. */
export const auditEveryMs = 10 * minuteMs;

/** So audits take a hundredth of a core at most. A problem is looked at sooner, so that it ends soon. */
export const auditRestMs = ({ cpuMs, faults }: AuditRecord): number =>
  faults.length > 0 ? Math.max(15_000, 20 * cpuMs) : Math.max(minuteMs, 100 * cpuMs);

/** The problems and the notes of `status`. */
export function judgeAudit(record: AuditRecord, nowMs: number) {
  const { faults, failure, summary, unchecked } = record;
  const since = (atMs: number) => `ROAs are not checked since ${timeText(atMs)}`;
  if (failure !== null) {
    const what = `${since(failure.sinceMs)}: ${failure.why}`;
    return nowMs - failure.sinceMs < 3 * auditEveryMs
      ? { faults, note: what }
      : { faults: [...faults, fault('audit-fails', what, 'run "krillmanager audit"')], note: null };
  }
  const sinceMs = Date.parse(summary?.uncheckedSince ?? '');
  return { faults, note: unchecked === null ? null : `${since(sinceMs)}: ${unchecked}` };
}

/** "12 of 12 ROAs valid, 3 min ago". @param nowMs null: it was made just now */
export function describeAudit(summary: AuditSummary | null, nowMs: number | null): string {
  if (summary === null) return 'ROAs are not checked yet';
  const { at, configured, valid, missing, extra, pending, uncheckedSince } = summary;
  const unknown = uncheckedSince === null ? 0 : Math.max(0, configured - valid - missing - pending);
  const isBlind = unknown > 0 && unknown === configured;
  return [
    isBlind ? `${count(unknown, 'ROA')} not checked` : `${valid} of ${configured} ROAs valid`,
    ...(extra > 0 ? [`${extra} extra`] : []),
    ...(pending > 0 ? [`${count(pending, 'change')} on the way`] : []),
    ...(unknown > 0 && !isBlind ? [`${unknown} not checked`] : []),
    ...(nowMs === null ? [] : [`${durationText(nowMs - Date.parse(at))} ago`]),
  ].join(', ');
}
