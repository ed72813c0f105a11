import type { AuditReason } from '@krillmanager/core';
import type { CertifiedKey } from '@krillmanager/krill-data';
import type { Followed } from './follow-key.ts';
import type { SubmittedKey } from './submit-keys.ts';

interface Changes {
  readonly submitted: ReadonlyMap<CertifiedKey, SubmittedKey>;
  readonly follow: (key: CertifiedKey) => Followed;
  /** When its CA last got another key or certificate, or other data. */
  readonly keyChangedAtMs: (key: CertifiedKey) => number;
  /** Whether the repository of this URI may still be busy with a change of that time. */
  readonly isRecent: (atMs: number, uri: string) => boolean;
}

/**
 * A difference is on its way only if Krill has made a change a moment ago, and if the publication of
 * that change can end it. So a new ROA does not excuse the parent's expired CRL.
 */
export function changesOnTheirWay({ submitted, follow, keyChangedAtMs, isRecent }: Changes) {
  const awaitsManifest = (key: CertifiedKey, changedAtMs = 0): boolean =>
    submitted.get(key)?.isLatest === false &&
    isRecent(Math.max(keyChangedAtMs(key), changedAtMs), key.manifestUri);

  const isNew = (key: CertifiedKey): boolean => isRecent(keyChangedAtMs(key), key.certificateUri);

  const awaitsCertificate = (key: CertifiedKey | undefined): boolean => {
    const given = key && submitted.get(key);
    if (!given || given.found instanceof Error) return false;
    const { found, received } = given;
    return (
      isNew(key) && !found.der.equals(received.der) && found.notBeforeMs <= received.notBeforeMs
    );
  };

  /** @param changedAtMs when the payload itself was last changed */
  const isOnItsWay = (key: CertifiedKey, reason: AuditReason, changedAtMs = 0): boolean => {
    const { issuer } = follow(key);
    switch (reason) {
      case 'withdrawn':
        return isNew(key);
      case 'parent': {
        const above = topmost(key, follow);
        const cause = follow(above).rejected?.reason ?? 'parent';
        return cause !== 'parent' && isOnItsWay(above, cause);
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
  return isOnItsWay;
}

/** The key above that is rejected for a reason of its own. Certificates may name each other as issuers. */
function topmost(key: CertifiedKey, follow: Changes['follow']): CertifiedKey {
  const line = new Set([key]);
  for (const each of line) {
    const { issuer, rejected } = follow(each);
    if (issuer && rejected?.reason === 'parent') line.add(issuer);
  }
  return [...line].at(-1) ?? key;
}
