import { dirname } from 'node:path';
import { fault, messageOf, openDirectory, paths } from '@krillmanager/core';
import { syncGlusterdWrites, tuneGlusterd } from '@krillmanager/host';
import type { Logger } from 'pino';
import type { Machine } from '../machine.ts';
import { watch } from '../node/periodic.ts';

const againAfterMs = 60_000;

/**
 * Prepares this machine for GlusterFS, and retries until it succeeds. It never fails: an agent that
 * a broken disk prevents from starting could neither report it nor continue to serve.
 */
export function storagePreparation(
  { local, units, clock, storageTls }: Pick<Machine, 'local' | 'units' | 'clock' | 'storageTls'>,
  log: Pick<Logger, 'warn'>,
  syncWrites: () => Promise<void> = syncGlusterdWrites,
) {
  let isDone = false;
  let told: string | null = null;
  return watch(againAfterMs, clock.now, async () => {
    if (isDone) return [];
    const failures: string[] = [];
    const note = (error: unknown) => void failures.push(messageOf(error));
    // glusterd creates a brick's directory, but not the parent directory.
    await local.directory(dirname(paths.brick), openDirectory).catch(note);
    await syncWrites().catch(note);
    await storageTls
      .facts()
      .then((ours) => ours && storageTls.prepare())
      .catch(note);
    await tuneGlusterd(local, units).catch(note);
    isDone = failures.length === 0;
    if (isDone) return [];
    const problem = `GlusterFS is not prepared: ${failures.join('; ')}`;
    if (problem !== told) log.warn(problem);
    told = problem;
    return [
      fault('gluster-unprepared', problem, 'remove the cause: the agent tries again every minute'),
    ];
  });
}
