import { join } from 'node:path';
import {
  describeLostChanges,
  type OpenedBackup,
  openBackup,
} from '@krillmanager/backup/archive/open-backup';
import {
  type ClusterSettings,
  type Ip,
  onVolume,
  openSettings,
  parseConfiguration,
  printable,
  Secret,
  serviceSettings,
  settingsOfUris,
  UserError,
} from '@krillmanager/core';
import { orWhenMissing, readText } from '@krillmanager/host';
import {
  isTestBed,
  type KrillConf,
  listCas,
  type OtherParties,
  readRepository,
  readRepositoryUris,
} from '@krillmanager/krill-data';
import {
  checkKrillConf,
  checkUsers,
  describeKrillConf,
  openKrillConf,
  secretsFile,
  withKrillConf,
} from '@krillmanager/restore/bring-settings';
import {
  findMissingKrillFiles,
  findServerFiles,
  type ServerFiles,
} from '@krillmanager/restore/server-files';
import { readRoas } from '@krillmanager/roas/read-roas';
import { appliedText } from '../configuration/applied-text.ts';
import { isPublicName } from '../configuration/read-configuration.ts';
import type { CommandMachine } from '../run/machine.ts';

/** Where a backup comes from, so that a new cluster can take it. */
export interface BackupOrigin extends ServerFiles {
  readonly file: string;
  /** The configuration file of its cluster; null if the data is from a plain Krill. */
  readonly text: string | null;
  /** The nodes of its cluster. */
  readonly nodes: readonly Ip[];
  /** All CAs of a plain Krill. */
  readonly cas: readonly string[];
  readonly madeAtMs: number;
  /** The CAs, and the ROAs that they are configured with. Null if some CA's cannot be read. */
  readonly counts: { readonly cas: number; readonly roas: number | null };
  /** Objects in Krill's own repository. */
  readonly objects: number;
  /** Its Krill talks to a parent or a repository elsewhere. */
  readonly isLive: boolean;
  readonly others: OtherParties;
}

/**
 * Reads from a backup, or from a plain Krill's data, which cluster can take it.
 * @param work an empty directory
 * @param krillConf the file that the operator has named
 * @throws UserError if it is damaged, or something else
 */
export async function readOrigin(
  file: string,
  work: string,
  machine: Pick<CommandMachine, 'files' | 'dryRunData' | 'tryKrillOffline'>,
  krillConf?: string,
): Promise<BackupOrigin> {
  const backup = await openBackup(file, work);
  const read = (path: string) => orWhenMissing(null, readText(join(backup.secrets, path)));
  const settings = await read(onVolume.settings);
  const { conf, ...origin } =
    settings === null
      ? await plainOrigin(backup, krillConf)
      : await ownOrigin(file, openSettings(JSON.parse(settings)), read);
  const trialSettings = { ...serviceSettings(origin.configuration), release: '', nodes: [] };
  if (conf !== null) await checkKrillConf(conf, trialSettings, null, machine);
  await checkUsers(backup, trialSettings, (await read(onVolume.krillSecrets)) ?? '', machine);
  const { others, warnings } = await machine.dryRunData(backup, work, trialSettings);
  return {
    ...origin,
    file,
    notes: [...describeLostChanges(backup), ...warnings, ...origin.notes].map(printable),
    madeAtMs: backup.madeAtMs,
    counts: await countRoas(backup.data),
    objects: (await readRepository(backup.data))?.objects.size ?? 0,
    isLive: others.withParents.length > 0 || origin.configuration.krill.mode === 'third-party',
    others,
  };
}

async function countRoas(data: string): Promise<BackupOrigin['counts']> {
  const cas = await listCas(data);
  let roas: number | null = 0;
  try {
    for (const ca of cas) roas += (await readRoas({ data }, ca)).length;
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    roas = null;
  }
  return { cas: cas.length, roas };
}

type OriginDetails = ServerFiles &
  Pick<BackupOrigin, 'text' | 'nodes' | 'cas'> & { readonly conf: KrillConf | null };

async function ownOrigin(
  file: string,
  settings: ClusterSettings,
  read: (path: string) => Promise<string | null>,
): Promise<OriginDetails> {
  const text = appliedText(settings, await read(onVolume.configuration));
  const found = await findServerFiles(parseConfiguration({ file: { name: file, text } }), read);
  return { ...found, text, nodes: settings.nodes, cas: [], conf: null };
}

const withoutKrillConf = 'it has no krill.conf, so no user, token or signer is migrated';

async function plainOrigin(backup: OpenedBackup, krillConf?: string): Promise<OriginDetails> {
  const cas = await listCas(backup.data);
  const [ca = 'ca'] = cas;
  const found = await repositorySettings(backup.data);
  const conf = await openKrillConf(backup, krillConf);
  const mode = found === null ? 'third-party' : 'own';
  const name = conf?.name && isPublicName(conf.name) ? conf.name : found?.domains.rrdp;
  const domains = found === null ? (name ?? 'example.net') : { ...found.domains, krill: name };
  // Only a test bed serves its trust anchor. Krill makes no CAs if it has some.
  const testBed = { mode: 'testbed', cas: 1, roas: 1 } as const;
  const isRepositoryOnly = found !== null && cas.length === 0;
  const plain = isRepositoryOnly ? ({ mode: 'repository' } as const) : ({ mode, ca } as const);
  const krill = withKrillConf((await isTestBed(backup.data)) ? testBed : plain, conf);
  const defaults = { ...found, domains, krill, tls: { mode: 'private' } };
  const configuration = parseConfiguration({ file: null, defaults });
  return {
    configuration,
    files: new Map(conf?.secrets ? [[secretsFile, new Secret(conf.secrets)]] : []),
    missing: await findMissingKrillFiles(configuration),
    missingDnsHook: null,
    notes: conf === null ? [withoutKrillConf] : describeKrillConf(conf),
    text: null,
    nodes: [],
    cas,
    conf,
  };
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
