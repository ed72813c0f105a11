import { join } from 'node:path';
import { type Ip, onVolume, paths } from '@krillmanager/core';
import { viewWithoutLinks } from '@krillmanager/host';
import { checkData, exportAtQuietMoment } from '@krillmanager/krill-data';
import type { AskingMachine } from '@krillmanager/peers/cluster-port/ask-agent';
import { type BackupSource, makeBackup } from './archive/make-backup.ts';
import { openPackedHistory } from './archive/packed-history.ts';
import { findBackupsOn } from './inventory/node-backups.ts';
import { fetchCommandArchive } from './source/command-archive.ts';
import { fetchExport } from './source/fetch-export.ts';

export type KrillSource = Pick<
  BackupSource,
  'krill' | 'history' | 'commands' | 'volume' | 'allowsGaps'
>;

/** What a backup reads and writes on a real server. */
export const backupAdapters = (
  machine: AskingMachine,
  directories: Record<'brick' | 'local', string> = paths,
) => ({
  /**
   * What a backup is made of.
   * @param krill the node on which Krill runs; null if on none
   * @param goodBrick another node whose brick has all changes
   */
  backupSource: async (krill: Ip | null, goodBrick?: Ip): Promise<KrillSource> => ({
    commands: goodBrick && (await fetchCommandArchive(machine, goodBrick)),
    volume: await viewWithoutLinks(paths.volume),
    krill: await fetchExport(machine, krill),
  }),
  /** The same, from this server's brick. */
  localBackupSource: async (): Promise<KrillSource> => {
    const brick = await viewWithoutLinks(directories.brick);
    const data = join(brick, onVolume.krillData);
    const history = await openPackedHistory(join(directories.local, 'backup-history'), data);
    return { krill: exportAtQuietMoment(data, history.packed), history, volume: brick };
  },
  checkData,
  makeBackup: (file: string, source: BackupSource) =>
    makeBackup(file, { ...source, spareDirectory: paths.state }),
  findBackupsOn: (node: Ip | null) => findBackupsOn(machine, node),
});

export type BackupAdapters = ReturnType<typeof backupAdapters>;
