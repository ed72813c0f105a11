import {
  describeRisk,
  minuteMs,
  nginxRisks,
  onVolume,
  type Risk,
  type ServiceSettings,
  userRisks,
  type VolumeFiles,
} from '@krillmanager/core';
import { periodic } from '../node/periodic.ts';
import { parseKrillSecrets, withSecrets } from '../supervisor/krill-secrets.ts';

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

interface Seen {
  readonly memory: { readonly settings: ServiceSettings | null };
}

/** Settings that are applied already are never refused. They get a note in `status`. */
export function settingsWatch(files: Pick<VolumeFiles, 'read'>, nowMs: () => number) {
  const found = { faults: [], notes: [] as readonly string[] };
  const look = periodic(minuteMs, nowMs, async ({ memory: { settings } }: Seen) => {
    const risks = settings ? settingsRisks(settings, await appliedSecrets(settings, files)) : [];
    found.notes = risks.map(describeRisk);
  });
  return Object.assign(found, { look });
}
