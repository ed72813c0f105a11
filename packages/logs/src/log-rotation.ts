import { open, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import {
  accessLogOf,
  accessOf,
  allEnded,
  type Clock,
  type ContainerState,
  dayMs,
  type HostFiles,
  type LogSettings,
  mebibyte,
  paths,
} from '@krillmanager/core';
import { orWhenMissing } from '@krillmanager/host';
import { lineTime } from './log-entry.ts';

interface RotationPorts {
  readonly local: Pick<HostFiles, 'directory' | 'list' | 'write'>;
  readonly clock: Pick<Clock, 'now'>;
}

/** Starts a new access log if the current one is large or of an earlier day. Removes the oldest. */
export function logRotation({ local, clock }: RotationPorts, directory: string = paths.accessLogs) {
  const rotate = async (service: string, { keepMiB }: LogSettings): Promise<void> => {
    const name = accessLogOf(service);
    if (name === null) return;
    const path = join(directory, name);
    const now = new Date(clock.now()).toISOString();
    const logHead = await beginningOf(path);
    if (logHead !== null) {
      const isLarge = logHead.size > rotateAtBytes(keepMiB);
      const isOld = logHead.at !== null && logHead.at.slice(0, 10) < now.slice(0, 10);
      // Up to 1.6.0, the file belonged to NGINX's workers.
      if (!isLarge && !isOld && logHead.uid === accessOfLog(name).uid) return;
      await rename(path, `${path}-${now.replace(/[-:.]/g, '')}`);
    }
    await makeAccessLog(local, service, directory);
  };

  /** All logs together stay within the limit, including what is written until the next check. */
  const removeOldest = async ({ keepDays, keepMiB }: LogSettings): Promise<void> => {
    const files = await Promise.all(
      (await local.list(directory)).map(async (name) => {
        const path = join(directory, name);
        return { path, stats: await stat(path) };
      }),
    );
    files.sort((a, b) => b.stats.mtimeMs - a.stats.mtimeMs);
    let freeBytes = keepMiB * mebibyte - rotateAtBytes(keepMiB);
    for (const { path, stats } of files) {
      freeBytes -= stats.size;
      const isOld = clock.now() - stats.mtimeMs > keepDays * dayMs;
      if (path.includes('.log-') && (isOld || freeBytes < 0)) await rm(path);
    }
  };

  return async (log: LogSettings, containers: readonly ContainerState[]): Promise<void> => {
    // Also after a failure, because a full disk may be its cause.
    await allEnded(containers.map(({ name }) => rotate(name, log))).finally(() =>
      removeOldest(log),
    );
  };
}

/** Creates an empty log for a service that has one, if the file is missing. */
export async function makeAccessLog(
  local: RotationPorts['local'],
  service: string,
  directory: string = paths.accessLogs,
): Promise<void> {
  const name = accessLogOf(service);
  if (name === null) return;
  await local.directory(directory, accessOf(paths.accessLogs));
  if ((await local.list(directory)).includes(name)) return;
  await local.write(join(directory, name), '', accessOfLog(name));
}

const accessOfLog = (name: string) => accessOf(join(paths.accessLogs, name));

/** Null if there is no such file. */
async function beginningOf(path: string) {
  await using file = await orWhenMissing(null, open(path));
  if (file === null) return null;
  const { uid, size } = await file.stat();
  const { buffer, bytesRead } = await file.read(Buffer.alloc(128), 0, 128, 0);
  return { uid, size, at: lineTime(buffer.toString('latin1', 0, bytesRead)) };
}

/** Larger files are rotated. */
const rotateAtBytes = (keepMiB: number): number => (keepMiB * mebibyte) / 32;
