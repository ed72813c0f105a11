/** Why relying parties do not get what is configured, the gravest first. They are labels of a metric. */
export const auditReasons = [
  'revoked',
  'withdrawn',
  'chain',
  'manifest',
  'parent',
  'no-certificate',
  'object',
  'as0',
  'cannot-sign',
  'unpublished',
  'interrupted',
  'extra',
  'suspended',
  'leftover',
] as const;

export type AuditReason = (typeof auditReasons)[number];

interface Reasoned {
  readonly reason: AuditReason;
}

export const byGravity = (a: Reasoned, b: Reasoned): number =>
  auditReasons.indexOf(a.reason) - auditReasons.indexOf(b.reason);

/** Krill publishes all that it may. Only the operator can end such a difference. */
export const isDeliberate = ({ reason }: Reasoned): boolean =>
  reason === 'leftover' || reason === 'suspended';

/** A CA's ROAs, ASPAs or router keys. Each is written as Krill writes it. */
export interface Comparison {
  readonly configured: number;
  readonly valid: number;
  /** Configured, and not valid for relying parties. */
  readonly missing: readonly string[];
  /** Valid for relying parties, and not configured. */
  readonly extra: readonly string[];
  /** Changed a moment ago, and still on their way. */
  readonly pending: readonly string[];
  /** Why they are missing or extra. */
  readonly reasons: readonly (Reasoned & {
    readonly why: string;
    readonly payloads: readonly string[];
  })[];
}

/** What `krillmanager audit` has found of one CA. The fields at the top are about its ROAs. */
export interface CaAudit extends Omit<Comparison, 'reasons'> {
  readonly handle: string;
  /** Why ROAs are missing or extra. An entry without ROAs concerns the CA's children. */
  readonly reasons: readonly (Reasoned & {
    readonly why: string;
    readonly roas: readonly string[];
  })[];
  readonly aspas: Comparison;
  readonly routerKeys: Comparison;
  /** The parent has no certificate for the key with which the CA signs. */
  readonly lostCertificate: boolean;
  /** The parent publishes other resources than Krill knows, and it is safe for Krill to ask. */
  readonly resourcesChanged: boolean;
  readonly cannotSign: string | null;
  /** Why rpki-client has not judged some of its payloads, or the key that its children depend on. */
  readonly unchecked: string | null;
}

/** The reason if Krill has signed other ROAs than it lists (ADR 31). Publishing again does not fix that. */
export const interruptedChange = 'Krill was stopped in the middle of this change';

/** The `cannotSign` of a CA of which only the objects are left. */
export const lostDirectory = "its directory is missing from Krill's data";

/** All its payloads are known to be valid, apart from recent changes, and it can sign. */
export const isSound = (ca: CaAudit): boolean =>
  [ca, ca.aspas, ca.routerKeys].every(({ reasons }) => reasons.length === 0) &&
  ca.unchecked === null &&
  ca.cannotSign === null;

/** One reason of one CA, for one kind of payload. */
export interface AuditDifference extends Reasoned {
  readonly ca: CaAudit;
  readonly noun: 'ROA' | 'ASPA' | 'router key';
  readonly why: string;
  readonly missing: readonly string[];
  readonly extra: readonly string[];
}

/** The gravest first, and of these the largest. */
export function differencesIn(cas: readonly CaAudit[]): readonly AuditDifference[] {
  const of = (
    ca: CaAudit,
    noun: AuditDifference['noun'],
    found: Pick<Comparison, 'extra' | 'reasons'>,
  ) => {
    const extra = new Set(found.extra);
    return found.reasons.map(({ reason, why, payloads }) => ({
      ...{ ca, noun, reason, why },
      missing: payloads.filter((each) => !extra.has(each)),
      extra: payloads.filter((each) => extra.has(each)),
    }));
  };
  return cas
    .flatMap((ca) => [
      ...of(ca, 'ROA', {
        ...ca,
        reasons: ca.reasons.map((each) => ({ ...each, payloads: each.roas })),
      }),
      ...of(ca, 'ASPA', ca.aspas),
      ...of(ca, 'router key', ca.routerKeys),
    ])
    .toSorted((a, b) => byGravity(a, b) || b.missing.length - a.missing.length);
}
