import {
  type ClusterSettings,
  field,
  type HeldUpdate,
  type HostFiles,
  loadRecord,
  onVolume,
  paths,
  type RecordOf,
  recordOf,
  rootOnly,
  serialSeconds,
  usualObjectBytes,
  type VolumeFiles,
} from '@krillmanager/core';
import type { ServedFiles } from '@krillmanager/host';
import { backupsIn } from './list-backups.ts';

// Chooses the backups that rotation must not delete: the last one known to be good, and the last one from before a held
// update (a large removal of objects that krillsync does not publish yet).

/** The last backup that is known to be good. */
type KeptBackup = RecordOf<typeof keptSchema>;
const keptSchema = recordOf(() => ({
  name: field.text,
  /** Krill's CAs after it was made. */
  cas: field.texts,
}));

const file = `${paths.local}/kept-backup.json`;

const readKeptBackup = (local: Pick<HostFiles, 'read'>): Promise<KeptBackup | null> =>
  loadRecord(local, file, keptSchema);

/**
 * Keeps this backup in place of the former one, unless a CA in the former backup has lost its
 * directory. In the mode `repository`, Krill needs no CA, but must still have its repository.
 * @returns a note for `status` if a CA is lost
 */
export async function keepBackup(
  name: string,
  { krill }: ClusterSettings,
  { local, files }: { readonly local: HostFiles; readonly files: Pick<VolumeFiles, 'list'> },
): Promise<readonly string[]> {
  const formerBackup = await readKeptBackup(local);
  if (formerBackup?.name === name) return [];
  const { cas, lostCa } = await compareCas(formerBackup, files);
  if (lostCa !== undefined) return [`the last backup with CA ${lostCa} is ${formerBackup?.name}`];
  const isGood = krill.mode === 'repository' ? await hasRepository(files) : cas.size > 0;
  if (isGood) await local.write(file, JSON.stringify({ name, cas: [...cas] }), rootOnly);
  return [];
}

/** A CA is lost, not deleted, if its directory is gone but the file with its objects is still there. */
async function compareCas(backup: KeptBackup | null, files: Pick<VolumeFiles, 'list'>) {
  const cas = new Set(await files.list(onVolume.krillCas));
  const objects = new Set(await files.list(onVolume.krillObjects));
  return { cas, lostCa: backup?.cas.find((ca) => !cas.has(ca) && objects.has(`${ca}.json`)) };
}

async function hasRepository(files: Pick<VolumeFiles, 'list'>): Promise<boolean> {
  const stores = [onVolume.krillPublishers, onVolume.krillRepository].map((store) =>
    files.list(store),
  );
  return (await Promise.all(stores)).every((names) => names.length > 0);
}

type ListPorts = Parameters<typeof backupsIn>[0];

/** The time from a change in Krill until krillsync holds it back. */
const holdDetectionMs = 10_000;

/** The name of this node's last backup that still has what a held update removes. */
export async function backupBefore(
  { since, of: objects }: HeldUpdate,
  settings: ClusterSettings,
  ports: ListPorts,
): Promise<string | undefined> {
  const serialMs = 1000 * serialSeconds(settings, objects * usualObjectBytes);
  const beforeMs = Date.parse(since ?? '') - holdDetectionMs - serialMs;
  const backups = await backupsIn(ports, settings.backup.directory);
  return backups.findLast(({ at }) => Date.parse(at) < beforeMs)?.name;
}

type KeepPorts = ListPorts & {
  readonly local: HostFiles;
  readonly served: Pick<ServedFiles, 'held'>;
};

async function backupBeforeHold(ports: KeepPorts, settings: ClusterSettings) {
  const held = await ports.served.held({ orParked: true });
  return held ? backupBefore(held, settings, ports) : undefined;
}

/** The names of the backups that no rotation deletes, here or off site. */
export async function keptBackups(
  ports: KeepPorts,
  settings: ClusterSettings,
): Promise<readonly string[]> {
  const goodBackup = await readKeptBackup(ports.local);
  return [goodBackup?.name, await backupBeforeHold(ports, settings)].filter(
    (name) => name !== undefined,
  );
}

/** The kept backups that a new backup cannot replace, because Krill's data lacks a CA or held objects. */
export async function irreplaceableBackups(
  ports: KeepPorts & { readonly files: Pick<VolumeFiles, 'list'> },
  settings: ClusterSettings,
): Promise<readonly string[]> {
  const goodBackup = await readKeptBackup(ports.local);
  const { lostCa } = await compareCas(goodBackup, ports.files);
  return [lostCa && goodBackup?.name, await backupBeforeHold(ports, settings)].filter(
    (name) => name !== undefined,
  );
}
