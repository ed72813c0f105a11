import { dirname } from 'node:path';
import { messageOf, minuteMs, openDirectory, paths } from '@krillmanager/core';
import type { SharedState, Task, Writes } from '@krillmanager/tasks';
import { failsAs, hasSettings } from '@krillmanager/tasks';
import { tuneGlusterd } from '../glusterd/glusterd-options.ts';
import type { StorageTaskPorts } from './ports.ts';

type PreparationPorts = StorageTaskPorts & Writes<SharedState, 'isGlusterPrepared'>;

/** Prepares this machine for GlusterFS. One step that fails does not stop the others. */
export async function prepareGluster(ports: PreparationPorts): Promise<void> {
  const { local, units, storageTls, storage } = ports;
  const failures: string[] = [];
  const noteFailure = (error: unknown) => void failures.push(messageOf(error));
  // glusterd creates a brick's directory, but not the parent directory.
  await local.directory(dirname(paths.brick), openDirectory).catch(noteFailure);
  await storage.syncGlusterdWrites().catch(noteFailure);
  await storageTls
    .facts()
    .then((facts) => facts && storageTls.prepare())
    .catch(noteFailure);
  await tuneGlusterd(local, units).catch(noteFailure);
  if (failures.length > 0) throw new Error(failures.join('; '));
  ports.state.isGlusterPrepared = true;
}

/**
 * Repeats a preparation that has failed at the agent's start. It also runs after a purge of GlusterFS's
 * packages, which removes our options, together with the volume.
 */
export const prepareStorage = (ports: PreparationPorts): Task => ({
  name: 'prepare-storage',
  everyMs: minuteMs,
  timeoutMs: 10 * minuteMs,
  isNeeded: (view) =>
    !ports.state.isGlusterPrepared ||
    (hasSettings(view) && !view.mount.answering && ports.state.storage.health === 'absent'),
  retryMs: minuteMs,
  run: async () => void (await prepareGluster(ports)),
  explain: failsAs(
    'gluster-unprepared',
    'GlusterFS is not prepared: ',
    'remove the cause: the agent tries again every minute',
  ),
});
