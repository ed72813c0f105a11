import type { CertifiedKey } from '@krillmanager/krill-data';
import { requireValid } from './chain.ts';
import { iso } from './publication-point.ts';
import { OutOfReach } from './published-files.ts';
import { attempt, orThrow, Rejected } from './rejected.ts';
import type { SubmittedKey } from './submit-keys.ts';

/** What relying parties take of one key. */
export interface Followed {
  /** Why they take nothing. */
  readonly rejected: Rejected | null;
  /** Why rpki-client has not judged its payloads. */
  readonly unchecked: string | null;
  /** Each published payload, with null or with why it is rejected. Null if they cannot be read. */
  readonly payloads: ReadonlyMap<string, string | null> | null;
  /** The key of a CA in the same Krill that has issued its certificate. */
  readonly issuer: CertifiedKey | undefined;
}

/**
 * Puts rpki-client's verdicts and our checks of the manifests together.
 * @param suspended why a key is suspended, by its id
 */
export function keyFollower(
  submitted: ReadonlyMap<CertifiedKey, SubmittedKey>,
  suspended: ReadonlyMap<string, string>,
  nowMs: number,
) {
  const byId = new Map([...submitted].map(([key, { received }]) => [received.id, key]));
  const followed = new Map<CertifiedKey, Followed>();

  const requireIssuer = (issuer: CertifiedKey, uri: string): void => {
    const { rejected, unchecked } = follow(issuer);
    if (rejected) {
      const reason = rejected.reason === 'suspended' ? 'suspended' : 'parent';
      throw new Rejected(reason, `its parent is not valid: ${rejected.message}`);
    }
    if (!orThrow(submitted.get(issuer)?.point)?.files.has(uri)) {
      throw new Rejected('withdrawn', `the parent's manifest does not list ${uri}`);
    }
    if (unchecked !== null) throw new OutOfReach(unchecked);
  };

  const judge = (key: CertifiedKey, given: SubmittedKey): Followed => {
    const { found, received, chain } = given;
    const issuer = byId.get((found instanceof Error ? received : found).issuerId);
    const above = [
      attempt(() => requireCertificate(given, suspended.get(key.id), nowMs)),
      attempt(() => issuer && requireIssuer(issuer, key.certificateUri)),
      attempt(() => requireValid(orThrow(chain))),
    ];
    const payloads = attempt(() => judgePayloads(given, above.at(-1) === undefined));
    const all = [...above, payloads];
    const rejected = all.find((each) => each instanceof Rejected);
    if (rejected) return { ...nothing(rejected), issuer };
    const unchecked = all.find((each) => each instanceof OutOfReach)?.message ?? null;
    return {
      rejected: null,
      unchecked,
      payloads: payloads instanceof Error ? null : payloads,
      issuer,
    };
  };

  const follow = (key: CertifiedKey): Followed => {
    if (!followed.has(key)) {
      const given = submitted.get(key);
      followed.set(key, given ? selfIssued : damaged);
      if (given) followed.set(key, judge(key, given));
    }
    return followed.get(key) as Followed;
  };
  return follow;
}

const nothing = (rejected: Rejected): Followed => ({
  rejected,
  unchecked: null,
  payloads: new Map(),
  issuer: undefined,
});
const selfIssued = nothing(new Rejected('chain', 'its certificate has issued itself'));
const damaged = nothing(new Rejected('chain', "Krill's own copy of its certificate is damaged"));

function requireCertificate(
  { received, found, chain }: SubmittedKey,
  suspension: string | undefined,
  nowMs: number,
): void {
  const { uri, notAfterMs, manifestUri } = found instanceof Error ? received : found;
  if (found instanceof Rejected && suspension) throw new Rejected('suspended', suspension);
  if (attempt(() => orThrow(chain).verdict()?.startsWith('certificate revoked')) === true) {
    throw new Rejected('revoked', `the parent has revoked the certificate ${uri}`);
  }
  if (found instanceof Rejected) throw found;
  // A parent that is out of reach has not renewed an expired certificate either.
  if (notAfterMs <= nowMs) throw new Rejected('chain', `${uri} expired at ${iso(notAfterMs)}`);
  if (manifestUri !== received.manifestUri) {
    throw new Rejected('chain', `${uri} names another repository`);
  }
}

/** @param hasChain without a valid chain, rpki-client rejects everything */
function judgePayloads({ point }: SubmittedKey, hasChain: boolean) {
  const { manifest, files } = orThrow(point);
  const whyRejected = ({ verdict, flaw }: typeof manifest, what: string): string | null => {
    const why = hasChain ? verdict?.() : null;
    return why ? `rpki-client rejects ${what}: ${why}` : flaw && `${what} ${flaw}`;
  };
  const broken = whyRejected(manifest, 'its manifest');
  if (broken !== null) throw new Rejected('manifest', broken);
  const payloads = new Map<string, string | null>();
  for (const file of files.values()) {
    const why = whyRejected(file, 'the published object');
    for (const payload of file.payloads)
      if (payloads.get(payload) !== null) payloads.set(payload, why);
  }
  return payloads;
}
