import {
  nginxRisks,
  onVolume,
  type Risk,
  type ServiceSettings,
  userRisks,
  type VolumeFiles,
} from '@krillmanager/core';
import { parseKrillSecrets, withSecrets } from '@krillmanager/supervisor/krill/krill-secrets';

/** @param secrets the text of `krill.secretsFile`; null if it is unknown. It may have users and roles */
export function settingsRisks(settings: ServiceSettings, secrets: string | null): readonly Risk[] {
  const open = settings.krill.settings ?? {};
  const ofUsers = secrets === null ? [] : userRisks(withSecrets(open, parseKrillSecrets(secrets)));
  return [...ofUsers, ...nginxRisks(settings)];
}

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
