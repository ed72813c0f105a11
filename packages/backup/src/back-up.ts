import { join } from 'node:path';
import { exitCodes, hardwareSigners, paths, rootOnly, UserError } from '@krillmanager/core';
import { loadMembership, rarely } from '@krillmanager/host';
import type { JobContext } from '@krillmanager/tasks';
import type { BackupAdapters } from './adapters.ts';
import { type ArchiveFile, outsideVolume } from './archive/archive-file.ts';
import { backupName } from './archive/make-backup.ts';
import { readKrill, type SourceMachine } from './source/read-krill.ts';
import type { SourceOptions } from './source/source-options.ts';

export type BackupContext = JobContext<
  SourceMachine & BackupAdapters & { readonly release: () => Promise<{ readonly release: string }> }
>;

/** Saves Krill's data, and all that this cluster cannot make again, in one archive. */
export async function backUp(
  { file, isNameGenerated }: ArchiveFile,
  now: Date,
  context: BackupContext,
  options?: SourceOptions,
) {
  const { machine, log } = context;
  const { cluster, settings } = await loadMembership(machine.local);
  const about = {
    configuration: await machine.local.read(paths.configuration),
    release: (await machine.release()).release,
    cluster: cluster.id,
    now,
    isNameGenerated,
    ...(options?.allowsGaps && { allowsGaps: true }),
    check: (data: string) => machine.checkData(data, hardwareSigners(settings).length > 0),
    progress: rarely((line) => log(`  ${line}`)),
  };
  return readKrill(
    context,
    settings,
    (source) => machine.makeBackup(file, { ...source, ...about }),
    options,
  );
}

/** The same under the usual name. */
export async function backUpIn(directory: string, context: BackupContext, options: SourceOptions) {
  const { local, clock } = context.machine;
  await local.directory(directory, { ...rootOnly, mode: 0o700 });
  const now = new Date(clock.now());
  try {
    const file = outsideVolume(join(directory, backupName(now)));
    await backUp({ file, isNameGenerated: true }, now, context, options);
    return 'made';
  } catch (error) {
    if (error instanceof UserError && error.exitCode === exitCodes.locked) return 'busy';
    throw error;
  }
}
