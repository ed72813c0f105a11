import { join } from 'node:path';
import { type OpenedBackup, openBackup } from '@krillmanager/backup/archive/open-backup';
import {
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
import { isTestBed, type KrillConf, listCas, readRepositoryUris } from '@krillmanager/krill-data';
import {
  checkKrillConf,
  describeKrillConf,
  openKrillConf,
  withKrillConf,
} from '@krillmanager/restore/bring-settings';
import { appliedText } from '../configuration/applied-text.ts';
import { isPublicName } from '../configuration/read-configuration.ts';
import type { CommandMachine } from '../run/machine.ts';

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
  /** What becomes of the keys of its krill.conf. */
  readonly notes?: readonly string[];
}

/**
 * Reads from a backup, or from a plain Krill's data, which cluster can take it.
 * @param work an empty directory
 * @throws UserError if it is damaged, or something else
 */
export async function readOrigin(
  file: string,
  work: string,
  machine: Pick<CommandMachine, 'files' | 'rehearseData' | 'tryKrillOffline'>,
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
  const { conf, ...origin } = found;
  const secrets = conf?.secrets ?? (await read(onVolume.krillSecrets));
  const wanted = { ...serviceSettings(origin.configuration), release: '', nodes: [] };
  if (conf !== null) await checkKrillConf(conf, wanted, null, machine);
  const { others } = await machine.rehearseData(backup, work, wanted);
  return {
    ...origin,
    file,
    notes: describeKrillConf(conf),
    madeAtMs: backup.madeAtMs,
    isLive: others.withParents.length > 0 || origin.configuration.krill.mode === 'third-party',
    ...(secrets !== null && { krillSecrets: new Secret(secrets) }),
  };
}

type Found = Pick<BackupOrigin, 'configuration' | 'text' | 'cas'> & {
  readonly conf: KrillConf | null;
};

function ownOrigin(file: string, text: string): Found {
  const { krill, ...others } = parseConfiguration({ file: { name: file, text } });
  // The file with the token may be lost. The backup has the token itself.
  const { adminTokenFile: _, ...withoutFile } = krill;
  return { configuration: { ...others, krill: withoutFile }, text, cas: [], conf: null };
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
  const isAlone = found !== null && cas.length === 0;
  const plain = isAlone ? ({ mode: 'repository' } as const) : ({ mode, ca } as const);
  const krill = withKrillConf((await isTestBed(backup.data)) ? testBed : plain, conf);
  const defaults = { ...found, domains, krill, tls: { mode: 'private' } };
  const configuration = parseConfiguration({ file: null, defaults });
  return { configuration, text: null, cas, conf };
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
