import type { CertifiedKey } from '@krillmanager/krill-data';
import { assertChainValid } from './chain.ts';
import { isoTime } from './publication-point.ts';
import { Unverifiable } from './published-files.ts';
import { attempt, orThrow, Rejected } from './rejected.ts';
import type { SubmittedKey } from './submit-keys.ts';

/** What relying parties take of one key. */
export interface KeyResult {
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
 * @param suspensionByKeyId why a key is suspended, by its id
 */
export function keyEvaluator(
  submitted: ReadonlyMap<CertifiedKey, SubmittedKey>,
  suspensionByKeyId: ReadonlyMap<string, string>,
  nowMs: number,
) {
  const keyById = new Map([...submitted].map(([key, { krillCert }]) => [krillCert.id, key]));
  const results = new Map<CertifiedKey, KeyResult>();

  const assertLocalIssuerValid = (issuer: CertifiedKey, uri: string): void => {
    const { rejected, unchecked } = resultOf(issuer);
    if (rejected) {
      const reason = rejected.reason === 'suspended' ? 'suspended' : 'parent';
      throw new Rejected(reason, `its parent is not valid: ${rejected.message}`);
    }
    if (!orThrow(submitted.get(issuer)?.point)?.files.has(uri)) {
      throw new Rejected('withdrawn', `the parent's manifest does not list ${uri}`);
    }
    if (unchecked !== null) throw new Unverifiable(unchecked);
  };

  const evaluate = (key: CertifiedKey, submission: SubmittedKey): KeyResult => {
    const { publishedCert, krillCert, chain } = submission;
    const issuer = keyById.get(
      (publishedCert instanceof Error ? krillCert : publishedCert).issuerId,
    );
    const above = [
      attempt(() => assertCertificateValid(submission, suspensionByKeyId.get(key.id), nowMs)),
      attempt(() => issuer && assertLocalIssuerValid(issuer, key.certificateUri)),
      attempt(() => assertChainValid(orThrow(chain))),
    ];
    const payloads = attempt(() => evaluatePayloads(submission, above.at(-1) === undefined));
    const all = [...above, payloads];
    const rejected = all.find((outcome) => outcome instanceof Rejected);
    if (rejected) return { ...rejectedResult(rejected), issuer };
    const unchecked = all.find((outcome) => outcome instanceof Unverifiable)?.message ?? null;
    return {
      rejected: null,
      unchecked,
      payloads: payloads instanceof Error ? null : payloads,
      issuer,
    };
  };

  const resultOf = (key: CertifiedKey): KeyResult => {
    if (!results.has(key)) {
      const submission = submitted.get(key);
      results.set(key, submission ? issuerLoopResult : damagedKeyResult);
      if (submission) results.set(key, evaluate(key, submission));
    }
    return results.get(key) as KeyResult;
  };
  return resultOf;
}

const rejectedResult = (rejected: Rejected): KeyResult => ({
  rejected,
  unchecked: null,
  payloads: new Map(),
  issuer: undefined,
});
const issuerLoopResult = rejectedResult(new Rejected('chain', 'its certificate has issued itself'));
const damagedKeyResult = rejectedResult(
  new Rejected('chain', "Krill's own copy of its certificate is damaged"),
);

function assertCertificateValid(
  { krillCert, publishedCert, chain }: SubmittedKey,
  suspension: string | undefined,
  nowMs: number,
): void {
  const { uri, notAfterMs, manifestUri } =
    publishedCert instanceof Error ? krillCert : publishedCert;
  if (publishedCert instanceof Rejected && suspension) throw new Rejected('suspended', suspension);
  if (attempt(() => orThrow(chain).verdict()?.startsWith('certificate revoked')) === true) {
    throw new Rejected('revoked', `the parent has revoked the certificate ${uri}`);
  }
  if (publishedCert instanceof Rejected) throw publishedCert;
  // A parent that is out of reach has not renewed an expired certificate either.
  if (notAfterMs <= nowMs) throw new Rejected('chain', `${uri} expired at ${isoTime(notAfterMs)}`);
  if (manifestUri !== krillCert.manifestUri) {
    throw new Rejected('chain', `${uri} names another repository`);
  }
}

/** @param hasChain without a valid chain, rpki-client rejects everything */
function evaluatePayloads({ point }: SubmittedKey, hasChain: boolean) {
  const { manifest, files } = orThrow(point);
  const whyRejected = ({ verdict, flaw }: typeof manifest, what: string): string | null => {
    const why = hasChain ? verdict?.() : null;
    return why ? `rpki-client rejects ${what}: ${why}` : flaw && `${what} ${flaw}`;
  };
  const manifestRejection = whyRejected(manifest, 'its manifest');
  if (manifestRejection !== null) throw new Rejected('manifest', manifestRejection);
  const payloads = new Map<string, string | null>();
  for (const file of files.values()) {
    const why = whyRejected(file, 'the published object');
    for (const payload of file.payloads)
      if (payloads.get(payload) !== null) payloads.set(payload, why);
  }
  return payloads;
}
