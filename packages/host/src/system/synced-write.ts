import { constants } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { paths } from '@krillmanager/core';
import { within } from '../run.ts';
import { monotonicMs } from './clock.ts';

const name = 'krillmanager-probe';
const block = Buffer.alloc(4096);
/** Each write overwrites the same block in place. So it needs no free space, and adds nothing to the journal. */
const flag = constants.O_WRONLY | constants.O_CREAT | constants.O_DSYNC | constants.O_NOFOLLOW;

async function timeWrite(directory: string): Promise<number> {
  const beganMs = monotonicMs();
  await writeFile(join(directory, name), block, { flag, mode: 0o600 });
  return monotonicMs() - beganMs;
}

/**
 * The milliseconds that a disk takes for a synced write. The same write to memory is subtracted,
 * because busy processors delay both. It waits without a limit.
 * @param sent called once the write to memory has ended
 */
export async function timeSyncedWrite(directory: string, sent: () => void) {
  const [onDisk, inMemory] = await Promise.all([
    timeWrite(directory),
    timeWrite(paths.run).finally(sent),
  ]);
  return Math.max(0, onDisk - inMemory);
}

/** Removes the files of these writes, as far as the disks allow it at once. */
export async function removeSyncedWrites(directories: readonly string[]): Promise<void> {
  const files = [...directories, paths.run].map((directory) => join(directory, name));
  await within(1000, Promise.allSettled(files.map((file) => rm(file))));
}
