import { setTimeout as pause } from 'node:timers/promises';
import { UserError, volumeLockFiles } from '@krillmanager/core';
import type { HeldLock, LockHolder, RefusedLock } from '@krillmanager/host';
import { startVolumeChild, type VolumeChild, volumeError } from './volume-child.ts';
import type { VolumeFilesOptions } from './volume-files.ts';

const lockTimeoutMs = 15_000;
const retryEveryMs = 100;
/** Taking both files again costs calls on the volume. No brick restarts twice within this time. */
const defaultFreshMs = 5000;

export interface HeldVolumeLock extends HeldLock {
  /** Takes the lock again. @throws UserError if it was lost, or cannot be taken any more */
  renew(): Promise<void>;
}

export interface VolumeLock {
  tryLock(): Promise<HeldVolumeLock | RefusedLock>;
}

/**
 * A lock between the hosts of the cluster. It consists of two files on the volume, held by a child
 * process that exits with this one. GlusterFS frees the lock of a host that is cut off after some
 * seconds, and a restarted brick forgets its locks. So the holder takes one file again while it holds
 * the other (docs/adr/0003).
 * @param freshMs how long a lock need not be taken again
 */
export const volumeLock = (
  options: VolumeFilesOptions,
  path: string,
  holder: LockHolder,
  freshMs: number = defaultFreshMs,
): VolumeLock => ({
  tryLock: async () => {
    const child = startVolumeChild(options.child);
    const files = volumeLockFiles(path);
    const takeLock = lockTaker(child, options, holder);
    try {
      for (const file of files) {
        const refusal = await takeLock(file);
        if (refusal === null) continue;
        child.kill('not needed any more');
        return refusal;
      }
    } catch (error) {
      child.kill('it failed');
      throw error;
    }
    return {
      held: true,
      renew: renewer(child, takeLock, files, { ...options, freshMs }),
      release: async () => child.kill('released'),
    };
  },
});

type TakeLock = (file: string) => Promise<RefusedLock | null>;

/** Null if this process now holds the file. */
function lockTaker(
  child: VolumeChild,
  { root, timeoutMs = lockTimeoutMs }: VolumeFilesOptions,
  holder: LockHolder,
): TakeLock {
  return async (path) => {
    const request = { op: 'lock', args: [path, holder] } as const;
    const reply = await child.ask(request, timeoutMs);
    if (reply === null) throw volumeError(root, request, `no answer within ${timeoutMs / 1000} s`);
    if ('failed' in reply) throw volumeError(root, request, reply.failed);
    return reply.value as RefusedLock | null;
  };
}

function renewer(
  child: VolumeChild,
  takeLock: TakeLock,
  files: readonly string[],
  { timeoutMs = lockTimeoutMs, freshMs }: VolumeFilesOptions & { readonly freshMs: number },
): () => Promise<void> {
  let renewedAt = performance.now();
  return async () => {
    if (!child.isAlive()) throw lockLostError('the process that held it exited');
    const startedAt = performance.now();
    if (startedAt - renewedAt < freshMs) return;
    for (const file of files) {
      // A contender may hold one file for a moment, until it fails at the other one.
      for (let refusal = await takeLock(file); refusal !== null; refusal = await takeLock(file)) {
        const who = refusal.holder === null ? 'another' : `"${refusal.holder.command}"`;
        if (performance.now() - startedAt > timeoutMs) throw lockLostError(`${who} has taken it`);
        await pause(retryEveryMs);
      }
    }
    renewedAt = performance.now();
  };
}

const lockLostError = (why: string): UserError =>
  new UserError(`the lock on the volume was lost: ${why}`, {
    hint: 'run the same command again: it checks the cluster and does what is left',
  });
