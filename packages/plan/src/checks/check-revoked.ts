import { contentHash, type UserError, usageError } from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import type { Observed } from '../state/observed.ts';

const overrideHint = 'To bring it back, run "krillmanager init --allow-revoked"';

/** Refuses older files that would bring back a replaced admin token, or a removed user or password. */
export function checkRevoked({ contents }: Observed, desired: Desired): readonly UserError[] {
  const { adminToken, passwords, allowsRevoked } = desired;
  if (contents === null || allowsRevoked) return [];
  const revokedFingerprints = new Set(contents.revokedLogins);
  const token = adminToken?.reveal();
  const isTokenRevoked =
    token !== undefined &&
    token !== contents.krill.token?.reveal() &&
    revokedFingerprints.has(contentHash(token));
  const returningUsers = [...(passwords?.wanted ?? [])].filter(
    ([fingerprint]) => revokedFingerprints.has(fingerprint) && !passwords?.applied.has(fingerprint),
  );
  const errors = returningUsers.map(([, name]) =>
    usageError(
      `the configuration has a login of ${name} that was removed, or whose password was changed`,
      `copy the current configuration and krill.secretsFile to this server, or delete that user from both. ${overrideHint}`,
    ),
  );
  if (!isTokenRevoked) return errors;
  const hint = `write the current token or a new one into that file, or remove that key. ${overrideHint}`;
  return [usageError('krill.adminTokenFile has an admin token that was replaced', hint), ...errors];
}
