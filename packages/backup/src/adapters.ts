import { join } from 'node:path';
import { type Ip, onVolume, paths } from '@krillmanager/core';
import { checkData, exportAtQuietMoment } from '@krillmanager/krill-data';
import type { AskingMachine } from '@krillmanager/peers/cluster-port/ask-agent';
import { makeBackup } from './archive/make-backup.ts';
import { fetchExport } from './source/fetch-export.ts';

/** What a backup reads and writes on a real server. */
export const backupAdapters = (machine: AskingMachine) => ({
  /** What a backup is made of. @param krill the node on which Krill runs; null if on none */
  backupSource: async (krill: Ip | null) => ({
    krill: await fetchExport(machine, krill),
    volume: paths.volume as string,
  }),
  /** The same, from this server's brick. */
  localBackupSource: async () => ({
    krill: exportAtQuietMoment(join(paths.brick, onVolume.krillData)),
    volume: paths.brick as string,
  }),
  checkData,
  makeBackup,
});

export type BackupAdapters = ReturnType<typeof backupAdapters>;
