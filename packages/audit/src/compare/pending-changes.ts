/**
 * Decides whether a difference between Krill's configuration and the published objects is only
 * pending. Publication takes time, so the audit must not raise an alarm right after a change.
 *
 * `krillCert` is Krill's copy of a key's certificate, and `publishedCert` is the one in the
 * parent's repository. `issuer` is the parent's key, if that CA is in the same Krill.
 *
 * Invariant: a difference is pending only if Krill made a change recently, and publishing that
 * change can resolve it. For example, a new ROA does not excuse the parent's expired CRL.
 */

import type { AuditReason } from '@krillmanager/core';
import type { CertifiedKey } from '@krillmanager/krill-data';
import type { KeyResult } from '../validate/evaluate-key.ts';
import type { SubmittedKey } from '../validate/submit-keys.ts';

interface ChangeContext {
  readonly submitted: ReadonlyMap<CertifiedKey, SubmittedKey>;
  readonly resultOf: (key: CertifiedKey) => KeyResult;
  /** When the key's CA last got a new key or certificate, or was restored from a backup. */
  readonly keyChangedAtMs: (key: CertifiedKey) => number;
  /** Whether the repository of this URI may still be publishing a change that was made at that time. */
  readonly isRecent: (atMs: number, uri: string) => boolean;
}

export function pendingChangeTest(context: ChangeContext) {
  const { submitted, resultOf, keyChangedAtMs, isRecent } = context;
  /** The key or the payload has just changed, and Krill's latest manifest is not published yet. */
  const awaitsManifest = (key: CertifiedKey, changedAtMs = 0): boolean =>
    submitted.get(key)?.isLatestManifestPublished === false &&
    isRecent(Math.max(keyChangedAtMs(key), changedAtMs), key.manifestUri);

  const hasRecentKeyChange = (key: CertifiedKey): boolean =>
    isRecent(keyChangedAtMs(key), key.certificateUri);

  /** Krill has just received a certificate, and the parent still publishes the previous one. */
  const awaitsCertificate = (key: CertifiedKey | undefined): boolean => {
    const submission = key && submitted.get(key);
    if (!submission || submission.publishedCert instanceof Error) return false;
    const { publishedCert, krillCert } = submission;
    return (
      hasRecentKeyChange(key) &&
      !publishedCert.der.equals(krillCert.der) &&
      publishedCert.notBeforeMs <= krillCert.notBeforeMs
    );
  };

  /** @param changedAtMs when the payload (a ROA prefix, ASPA or router key) was last changed */
  const isPending = (key: CertifiedKey, reason: AuditReason, changedAtMs = 0): boolean => {
    const { issuer, rejected } = resultOf(key);
    // A parent in this Krill has yet to publish the key's certificate.
    if (rejected?.reason === 'unpublished') return hasRecentKeyChange(key);
    switch (reason) {
      // The parent does not publish the key's certificate.
      case 'withdrawn':
        return hasRecentKeyChange(key);
      // The key is invalid only because a CA above it is.
      case 'parent': {
        const cause = findRootCause(key, resultOf);
        return cause !== null && isPending(cause.key, cause.reason);
      }
      // The key's certificate is invalid, or a certificate, CRL or manifest above it.
      case 'chain':
        return (
          awaitsCertificate(key) ||
          awaitsCertificate(issuer) ||
          (issuer !== undefined && awaitsManifest(issuer))
        );
      // The key's manifest is missing, is invalid, or does not match its files.
      case 'manifest':
        return awaitsManifest(key, changedAtMs);
      // rpki-client rejects the object that has the payload, e.g. for resources that the CA lacks.
      case 'object':
        return awaitsManifest(key, changedAtMs) || awaitsCertificate(key);
      // A configured payload is not published, or a deleted one still is ("extra"). Either is called
      // "interrupted" if Krill's latest manifest is already published.
      case 'unpublished':
      case 'extra':
      case 'interrupted':
        // Krill may have made the change after its manifest was read.
        return awaitsManifest(key) || isRecent(changedAtMs, key.manifestUri);
      // Waiting resolves no other reason, such as a revoked certificate.
      default:
        return false;
    }
  };
  return isPending;
}

/** Walks up the issuers to the first key that is rejected for a reason of its own. Null if none is. */
function findRootCause(start: CertifiedKey, resultOf: ChangeContext['resultOf']) {
  // Certificates may name each other as issuers.
  const visitedKeys = new Set<CertifiedKey>();
  let key: CertifiedKey | undefined = start;
  while (key !== undefined && !visitedKeys.has(key)) {
    visitedKeys.add(key);
    const { issuer, rejected }: KeyResult = resultOf(key);
    if (rejected === null) return null;
    if (rejected.reason !== 'parent') return { key, reason: rejected.reason };
    key = issuer;
  }
  return null;
}
