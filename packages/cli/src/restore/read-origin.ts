import { join } from 'node:path';
import {
  type ClusterSettings,
  type Configuration,
  onVolume,
  openSettings,
  parseConfiguration,
  Secret,
  serviceSettings,
  settingsOfUris,
  UserError,
} from '@krillmanager/core';
import { orWhenMissing, readText } from '@krillmanager/host';
import {
  isTestBed,
  listCas,
  type OpenedBackup,
  type OtherParties,
  openBackup,
  readRepositoryUris,
} from '@krillmanager/krill-data';
import { appliedText } from '../configuration/applied-text.ts';
import { isPublicName } from '../configuration/read-configuration.ts';
import { openKrillConf, withKrillConf } from './bring-settings.ts';

/** Where a backup comes from, so that a new cluster can take it. */
export interface BackupOrigin {
  readonly file: string;
  readonly configuration: Configuration;
  /** The configuration file of its cluster; null if the data is from a plain Krill. */
  readonly text: string | null;
  /** All CAs of a plain Krill. */
  readonly cas: readonly string[];
  readonly madeAtMs: number;
  /** Its Krill talks to a parent or a repository elsewhere. */
  readonly isLive: boolean;
  readonly krillSecrets?: Secret;
}

type Rehearse = (
  backup: OpenedBackup,
  settings: ClusterSettings,
) => Promise<{ readonly others: OtherParties }>;

/**
 * Reads from a backup, or from a plain Krill's data, which cluster can take it.
 * @param work an empty directory
 * @throws UserError if it is damaged, or something else
 */
export async function readOrigin(
  file: string,
  work: string,
  rehearse: Rehearse,
): Promise<BackupOrigin> {
  const backup = await openBackup(file, work);
  const read = (path: string) => orWhenMissing(null, readText(join(backup.secrets, path)));
  const settings = await read(onVolume.settings);
  const found =
    settings === null
      ? await plainOrigin(backup)
      : ownOrigin(
          file,
          appliedText(openSettings(JSON.parse(settings)), await read(onVolume.configuration)),
        );
  const { secrets = await read(onVolume.krillSecrets), ...origin } = found;
  const { others } = await rehearse(backup, {
    ...serviceSettings(origin.configuration),
    release: '',
    nodes: [],
  });
  return {
    ...origin,
    file,
    madeAtMs: backup.madeAtMs,
    isLive: others.withParents.length > 0 || origin.configuration.krill.mode === 'third-party',
    ...(secrets !== null && { krillSecrets: new Secret(secrets) }),
  };
}

type Found = Pick<BackupOrigin, 'configuration' | 'text' | 'cas'> & {
  readonly secrets?: string | null;
};

function ownOrigin(file: string, text: string): Found {
  const { krill, ...others } = parseConfiguration({ file: { name: file, text } });
  // The file with the token may be lost. The backup has the token itself.
  const { adminTokenFile: _, ...withoutFile } = krill;
  return { configuration: { ...others, krill: withoutFile }, text, cas: [] };
}

async function plainOrigin(backup: OpenedBackup): Promise<Found> {
  const cas = await listCas(backup.data);
  const [ca = 'ca'] = cas;
  const found = await repositorySettings(backup.data);
  const conf = await openKrillConf(backup);
  const mode = found === null ? 'third-party' : 'own';
  const name = conf?.name && isPublicName(conf.name) ? conf.name : found?.domains.rrdp;
  const domains = found === null ? (name ?? 'example.net') : { ...found.domains, krill: name };
  // Only a test bed serves its trust anchor. Krill makes no CAs if it has some.
  const testBed = { mode: 'testbed', cas: 1, roas: 1 } as const;
  const krill = withKrillConf(
    (await isTestBed(backup.data)) ? testBed : ({ mode, ca } as const),
    conf,
  );
  const defaults = { ...found, domains, krill, tls: { mode: 'private' } };
  const configuration = parseConfiguration({ file: null, defaults });
  return { configuration, text: null, cas, secrets: conf?.secrets ?? null };
}

/** What every certificate of a Krill contains; null if it has no repository. */
async function repositorySettings(data: string) {
  const uris = await readRepositoryUris(data);
  if (uris === null) return null;
  const found = settingsOfUris(uris);
  if (found !== null) return found;
  throw new UserError(`its repository is ${uris.rrdp} and ${uris.rsync}`, {
    hint: 'a cluster serves only https://NAME[:PORT]/[PATH/] and rsync://NAME/MODULE/',
  });
}
