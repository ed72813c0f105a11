import type { AuditReason } from '@krillmanager/core';
import type { CertifiedKey } from '@krillmanager/krill-data';
import type { KeyResult } from './evaluate-key.ts';
import type { SubmittedKey } from './submit-keys.ts';

interface ChangeContext {
  readonly submitted: ReadonlyMap<CertifiedKey, SubmittedKey>;
  readonly resultOf: (key: CertifiedKey) => KeyResult;
  /** When its CA last got another key or certificate, or other data. */
  readonly keyChangedAtMs: (key: CertifiedKey) => number;
  /** Whether the repository of this URI may still be busy with a change of that time. */
  readonly isRecent: (atMs: number, uri: string) => boolean;
}

/**
 * A difference is on its way only if Krill has made a change a moment ago, and if the publication of
 * that change can end it. So a new ROA does not excuse the parent's expired CRL.
 */
export function pendingChangeTest({
  submitted,
  resultOf,
  keyChangedAtMs,
  isRecent,
}: ChangeContext) {
  const awaitsManifest = (key: CertifiedKey, changedAtMs = 0): boolean =>
    submitted.get(key)?.isLatestManifestPublished === false &&
    isRecent(Math.max(keyChangedAtMs(key), changedAtMs), key.manifestUri);

  const hasRecentKeyChange = (key: CertifiedKey): boolean =>
    isRecent(keyChangedAtMs(key), key.certificateUri);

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

  /** @param changedAtMs when the payload itself was last changed */
  const isPending = (key: CertifiedKey, reason: AuditReason, changedAtMs = 0): boolean => {
    const { issuer } = resultOf(key);
    switch (reason) {
      case 'withdrawn':
        return hasRecentKeyChange(key);
      case 'parent': {
        const ancestor = findRejectedAncestor(key, resultOf);
        const cause = resultOf(ancestor).rejected?.reason ?? 'parent';
        return cause !== 'parent' && isPending(ancestor, cause);
      }
      case 'chain':
        return (
          awaitsCertificate(key) ||
          awaitsCertificate(issuer) ||
          (issuer !== undefined && awaitsManifest(issuer))
        );
      case 'manifest':
        return awaitsManifest(key, changedAtMs);
      case 'object':
        return awaitsManifest(key, changedAtMs) || awaitsCertificate(key);
      case 'unpublished':
      case 'extra':
      case 'interrupted':
        // Krill may have made the change after its manifest was read.
        return awaitsManifest(key) || isRecent(changedAtMs, key.manifestUri);
      default:
        return false;
    }
  };
  return isPending;
}

/** The key above that is rejected for a reason of its own. Certificates may name each other as issuers. */
function findRejectedAncestor(key: CertifiedKey, follow: ChangeContext['resultOf']): CertifiedKey {
  const lineage = new Set([key]);
  for (const ancestor of lineage) {
    const { issuer, rejected } = follow(ancestor);
    if (issuer && rejected?.reason === 'parent') lineage.add(issuer);
  }
  return [...lineage].at(-1) ?? key;
}
