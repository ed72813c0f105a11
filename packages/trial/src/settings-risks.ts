import {
  nginxRisks,
  onVolume,
  type Risk,
  type ServiceSettings,
  type StoredUsers,
  storedUserRisks,
  userRisks,
  type VolumeFiles,
  withStoredUsers,
} from '@krillmanager/core';
import { parseKrillSecrets } from '@krillmanager/krill-data/krill-secrets';
import { operatorKeys, readStoredUsers } from './applied-logins.ts';

/** @param secrets the text of `krill.secretsFile`; null if it is unknown. It may have users and roles */
export function settingsRisks(
  settings: ServiceSettings,
  secrets: string | null,
  users: StoredUsers,
): readonly Risk[] {
  if (secrets === null) return nginxRisks(settings);
  const keys = operatorKeys(settings, secrets);
  return [
    ...userRisks(withStoredUsers(keys, users)),
    ...storedUserRisks(keys, users),
    ...nginxRisks(settings),
  ];
}

/** None if they cannot be read. Krill's supervisor reports a damaged record. */
export const knownUsers = (files: Pick<VolumeFiles, 'read'>): Promise<StoredUsers> =>
  readStoredUsers(files).catch(() => ({}));

/** The volume's copy of `krill.secretsFile`: empty without this key, null if it is unreadable or damaged. */
export async function appliedSecrets({ krill }: ServiceSettings, files: Pick<VolumeFiles, 'read'>) {
  if (krill.secretsFile === undefined) return '';
  try {
    const text = await files.read(onVolume.krillSecrets);
    parseKrillSecrets(text ?? '');
    return text;
  } catch {
    return null;
  }
}
