/**
 * Determines what relying parties accept from one CA key, after rpki-client has validated the
 * submitted files one by one. It adds what that mode of rpki-client does not check, such as whether
 * the parent's manifest lists the certificate.
 * - A payload is one ROA prefix, ASPA or router key, as text.
 * - `krillCert` is Krill's copy of the key's certificate, and `publishedCert` is the parent's.
 * - `chain` is that certificate with its issuers, up to the trust anchor.
 * - A suspension is the message that a parent in the same Krill has suspended this child CA.
 * - `point` is the key's publication point: its manifest and the files that it lists.
 *
 * A check throws `Rejected` if relying parties reject the key, or `Unverifiable` if it cannot tell.
 * `attempt` returns those errors as values, and `orThrow` throws such a value again. If
 * `publishedCert`, `chain` or `point` could not be read, that field holds such an error.
 *
 * Invariant: any rejection takes precedence over "cannot tell".
 */

import type { CertifiedKey } from '@krillmanager/krill-data';
import { Unverifiable } from '../fetch/published-files.ts';
import { assertChainValid } from './chain.ts';
import { isoTime } from './publication-point.ts';
import { attempt, orThrow, Rejected } from './rejected.ts';
import type { SubmittedKey } from './submit-keys.ts';

export interface KeyResult {
  /** Why relying parties reject everything under this key. */
  readonly rejected: Rejected | null;
  /** Why its payloads could not be validated. */
  readonly unchecked: string | null;
  /**
   * Maps each published payload to why it is rejected, or to null if it is not. There is no map if
   * the files are unreadable.
   */
  readonly payloads: ReadonlyMap<string, string | null> | null;
  /** The issuer's key, if the parent CA is in the same Krill. */
  readonly issuer: CertifiedKey | undefined;
}

/**
 * @param ownAnchorUri of a test bed, whose trust anchor is a part of this Krill
 * @returns a memoised function that gives the result for a key
 */
export function keyEvaluator(
  submitted: ReadonlyMap<CertifiedKey, SubmittedKey>,
  suspensionByKeyId: ReadonlyMap<string, string>,
  nowMs: number,
  ownAnchorUri: string | undefined,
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
    const { chain } = submission;
    const issuer = keyById.get(bestKnownCert(submission).issuerId);
    const certificateError = attempt(() =>
      assertCertificateValid(submission, suspensionByKeyId.get(key.id), nowMs),
    );
    const issuerError = attempt(() => issuer && assertLocalIssuerValid(issuer, key.certificateUri));
    const chainError = attempt(() => assertChainValid(orThrow(chain)));
    const isChainValid = chainError === undefined;
    // A certificate that is not valid may name a manifest that relying parties do not use.
    const parentError = isChainValid && attempt(() => submission.assertParentManifests?.());
    const payloads = attempt(() => evaluatePayloads(submission, isChainValid));
    const outcomes = [certificateError, issuerError, chainError, parentError, payloads];
    const rejected = outcomes.find((outcome) => outcome instanceof Rejected);
    // A parent in this Krill revokes what it withdraws. Otherwise Krill is late, e.g. for lack of CPU time.
    const isOwnParentLate = issuer
      ? submitted.get(issuer)?.isLatestManifestPublished === false
      : ownAnchorUri !== undefined && submission.krillCert.issuerUri === ownAnchorUri;
    if (rejected?.reason === 'withdrawn' && isOwnParentLate) {
      const why = `Krill has not published its certificate ${key.certificateUri} yet`;
      return { ...rejectedResult(new Rejected('unpublished', why)), issuer };
    }
    if (rejected) return { ...rejectedResult(rejected), issuer };
    const unchecked = outcomes.find((outcome) => outcome instanceof Unverifiable)?.message ?? null;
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
      // A key is not submitted if its certificate is damaged. For any other key, this placeholder
      // ends the recursion if certificates name each other as issuers.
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

const bestKnownCert = ({ publishedCert, krillCert }: SubmittedKey) =>
  publishedCert instanceof Error ? krillCert : publishedCert;

function isRevoked({ chain }: SubmittedKey): boolean {
  // The verdict is a string only if rpki-client rejects the certificate, and then says why.
  const verdict = attempt(() => orThrow(chain).verdict());
  return typeof verdict === 'string' && verdict.startsWith('certificate revoked');
}

function assertCertificateValid(
  submission: SubmittedKey,
  suspension: string | undefined,
  nowMs: number,
): void {
  const { krillCert, publishedCert } = submission;
  const { uri, notAfterMs, manifestUri } = bestKnownCert(submission);
  // The parent's repository answers, but has no usable certificate for this key. A suspension or a
  // revocation would explain that, so these are reported first.
  const notPublishedError = publishedCert instanceof Rejected ? publishedCert : null;
  if (notPublishedError && suspension) throw new Rejected('suspended', suspension);
  if (isRevoked(submission)) {
    throw new Rejected('revoked', `the parent has revoked the certificate ${uri}`);
  }
  if (notPublishedError) throw notPublishedError;
  // If the parent is unreachable, Krill's copy counts: such a parent has not renewed it either.
  if (notAfterMs <= nowMs) throw new Rejected('chain', `${uri} expired at ${isoTime(notAfterMs)}`);
  if (manifestUri !== krillCert.manifestUri) {
    throw new Rejected('chain', `${uri} names another repository`);
  }
}

/** @param isChainValid if false, rpki-client rejects everything, so its verdicts are ignored */
function evaluatePayloads({ point }: SubmittedKey, isChainValid: boolean) {
  const { manifest, files } = orThrow(point);
  const whyRejected = ({ verdict, flaw }: typeof manifest, what: string): string | null => {
    const why = isChainValid ? verdict?.() : null;
    if (why) return `rpki-client rejects ${what}: ${why}`;
    // A flaw is the audit's own finding, such as "has expired". It needs no chain.
    return flaw === null ? null : `${what} ${flaw}`;
  };
  const manifestRejection = whyRejected(manifest, 'its manifest');
  if (manifestRejection !== null) throw new Rejected('manifest', manifestRejection);
  const payloads = new Map<string, string | null>();
  for (const file of files.values()) {
    const why = whyRejected(file, 'the published object');
    // A payload is valid if any one of the objects that contain it is valid.
    for (const payload of file.payloads) {
      const isAlreadyValid = payloads.get(payload) === null;
      if (!isAlreadyValid) payloads.set(payload, why);
    }
  }
  return payloads;
}
