/**
 * Learns from the kernel (inotify) which directories of this node's brick change. That costs GlusterFS
 * nothing, and shows the changes of every program on every node. It reads no content: an event only
 * says when the volume is worth asking.
 *
 * Invariant: a directory is watched only with all directories above it. So a watch ends when its path
 * comes to mean another directory, as at a restore.
 */
import { type FSWatcher, watch } from 'node:fs';
import { lstat } from 'node:fs/promises';
import { join } from 'node:path';
import { oneAtATime } from '@krillmanager/core';
import { segmentsOf } from '@krillmanager/host';

interface DirectoryWatch {
  readonly watcher: FSWatcher;
  readonly identity: string;
  changedAtMs: number;
  /** Whether its identity is being checked, and whether that has to be repeated afterwards. */
  check: 'none' | 'open' | 'outdated';
}

/** A directory's identity; null for anything else. It has the birth time, because inode numbers are reused. */
async function identityOf(path: string): Promise<string | null> {
  const stats = await lstat(path, { bigint: true }).catch(() => null);
  return stats?.isDirectory() ? `${stats.dev} ${stats.ino} ${stats.birthtimeNs}` : null;
}

/**
 * Directories are named by their path below the brick.
 * @param onName is called for each name that is created, replaced or removed in a watched directory
 */
export function brickWatch(
  brick: string,
  monotonicMs: () => number,
  onName: (directory: string, name: string) => void,
) {
  const watches = new Map<string, DirectoryWatch>();
  // One after the other, because each may wait for the disk in one of Node's four file threads.
  const enqueue = oneAtATime();
  const pendingDirectories = new Set<string>();

  const drop = (directory: string): void => {
    for (const [path, { watcher }] of watches) {
      if (directory !== '' && path !== directory && !path.startsWith(`${directory}/`)) continue;
      watcher.close();
      watches.delete(path);
    }
  };

  /** Node reports a change of a directory's attributes in the same way as its replacement, so the identity decides. */
  const dropIfReplaced = async (directory: string): Promise<void> => {
    const entry = watches.get(directory);
    if (entry === undefined) return;
    const isOpen = entry.check !== 'none';
    entry.check = 'outdated';
    if (isOpen) return;
    while (entry.check === 'outdated') {
      entry.check = 'open';
      const identity = await enqueue(() => identityOf(join(brick, directory)));
      if (identity !== entry.identity) drop(directory);
    }
    entry.check = 'none';
  };

  const open = (directory: string, identity: string): DirectoryWatch => {
    const watcher = watch(join(brick, directory), { persistent: false }, (event, name) => {
      entry.changedAtMs = monotonicMs();
      if (event !== 'rename' || name === null) return;
      void dropIfReplaced(join(directory, name));
      onName(directory, name);
    });
    const entry: DirectoryWatch = { watcher, identity, changedAtMs: monotonicMs(), check: 'none' };
    watcher.on('error', () => drop(directory));
    return entry;
  };

  const begin = async (directory: string): Promise<void> => {
    const segments = segmentsOf(directory);
    let parent: string | null = null;
    for (const path of [
      '',
      ...segments.map((_, index) => segments.slice(0, index + 1).join('/')),
    ]) {
      // After this call the kernel has the name cached, so a stalled disk cannot block `watch`.
      const identity = watches.get(path)?.identity ?? (await identityOf(join(brick, path)));
      if (identity === null || (parent !== null && !watches.has(parent))) return;
      if (!watches.has(path)) watches.set(path, open(path, identity));
      parent = path;
    }
  };

  return {
    /**
     * The time of the directory's last change, or of the watch's start.
     * @returns null if it is not watched. The watch then begins, if the directory exists
     */
    changedAt: (directory: string): number | null => {
      const entry = watches.get(directory);
      if (entry !== undefined) return entry.changedAtMs;
      if (pendingDirectories.has(directory)) return null;
      pendingDirectories.add(directory);
      // Without a watch, the caller asks the volume.
      void enqueue(() => begin(directory))
        .catch(() => undefined)
        .finally(() => pendingDirectories.delete(directory));
      return null;
    },
    /** Ends all watches. */
    reset: (): void => drop(''),
  };
}
