import { spawnSync } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { KrillsyncError } from '../krillsync-error.ts';

/** krill-sync's cron job may still exist, so its lock is taken too. */
const locks = [
  { file: 'lock', holder: 'another krillsync' },
  { file: 'krill-sync.lock', holder: 'krill-sync' },
];

/**
 * Locks a state directory until `release` or the end of this process.
 *
 * Node has no flock. A lock by flock(2) belongs to the open file and not to the process. So the `flock`
 * program gets our open file as descriptor 3, locks it and exits.
 *
 * @throws KrillsyncError if another krillsync or krill-sync holds a lock.
 */
export function lockStateDirectory(stateDir: string): { readonly release: () => void } {
  const descriptors: number[] = [];
  const release = () => descriptors.splice(0).forEach(closeSync);
  for (const { file, holder } of locks) {
    const path = join(stateDir, file);
    const fd = openSync(path, 'a', 0o644);
    descriptors.push(fd);
    const { status, error } = spawnSync('flock', ['-n', '3'], {
      stdio: ['ignore', 'ignore', 'ignore', fd],
    });
    if (status === 0) continue;
    release();
    const inUseMessage = `${holder} uses the state directory ${stateDir} (lock held: ${path})`;
    throw new KrillsyncError('local', error ? `cannot run flock: ${error.message}` : inUseMessage);
  }
  return { release };
}
