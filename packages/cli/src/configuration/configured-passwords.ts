import { type ClusterSettings, passwordFingerprints, type VolumeFiles } from '@krillmanager/core';
import type { Desired } from '@krillmanager/plan';
import { operatorKeys } from '@krillmanager/trial/applied-logins';
import { appliedSecrets } from '@krillmanager/trial/settings-risks';

/** The passwords that the operator's files have, and those that were applied before. */
export async function configuredPasswords(
  { settings, krillSecrets }: Desired,
  current: ClusterSettings | null,
  files: VolumeFiles,
): Promise<Pick<Desired, 'passwords'>> {
  if (current === null) return {};
  const wanted = krillSecrets?.reveal() ?? (await appliedSecrets(settings, files));
  if (wanted === null) return {};
  // If the applied secrets are unknown, no revoked password passes for one that is in use.
  const applied = await appliedSecrets(current, files);
  return {
    passwords: {
      wanted: passwordFingerprints(operatorKeys(settings, wanted)),
      applied: passwordFingerprints(applied === null ? {} : operatorKeys(current, applied)),
    },
  };
}
