/**
 * While a brick is away, GlusterFS's client leaks memory at each rename. At its limit the kernel kills
 * it, and a Krill on this node crashes. So the agent mounts the volume again before that.
 *
 * Invariant: it holds the cluster's lock until this node and Krill are back. So no two nodes remount at
 * once, and none during a command that changes the cluster.
 */
import {
  type ClusterSettings,
  hasComponent,
  mebibyte,
  minuteMs,
  restartObstacle,
  statusOfAll,
  timeoutsMs,
  volumeName,
  waitAWhile,
} from '@krillmanager/core';
import { hasSettings, settingsOf, type Task } from '@krillmanager/tasks';
import type { StorageTaskPorts } from './ports.ts';

/**
 * The share of the memory limit that triggers a remount. The rest lasts for a day under an RIR's load,
 * and leaves room for the new client beside the former one.
 */
const remountShare = 0.7;

export const watchVolumeClient = (ports: StorageTaskPorts): Task => ({
  name: 'volume-client',
  everyMs: minuteMs,
  retryMs: minuteMs,
  timeoutMs: 15 * minuteMs,
  isNeeded: hasSettings,
  run: async (view) => {
    const memory = await ports.storage.readClientMemory();
    const { bytes, limitBytes } = memory;
    const status = { volumeClient: memory };
    if (bytes === null || limitBytes === null || bytes < remountShare * limitBytes)
      return { status };
    const toMiB = (each: number): number => Math.round(each / mebibyte);
    const usage = `GlusterFS's client uses ${toMiB(bytes)} of its ${toMiB(limitBytes)} MiB`;
    const obstacle = await remountUnderLock(ports, settingsOf(view), usage);
    if (obstacle === null)
      return { status: { volumeClient: await ports.storage.readClientMemory() } };
    const note = `${usage}, and is killed if it needs more. Its remount waits, because ${obstacle}`;
    return { status, notes: [note] };
  },
});

/** @returns why the remount has to wait; null if it is done */
async function remountUnderLock(ports: StorageTaskPorts, settings: ClusterSettings, usage: string) {
  const { actions, volumeLock } = ports;
  if (!actions.permits('volume-remount')) return 'that action is paused, or over its budget';
  const lock = await volumeLock('remount of the volume').tryLock();
  if (!lock.held) return `"${lock.holder?.command ?? 'another run'}" is changing the cluster`;
  try {
    const obstacle = await findObstacle(ports, settings);
    if (obstacle !== null) return obstacle;
    actions.record('volume-remount', `mounting the volume again: ${usage}`);
    await remount(ports, settings);
    return null;
  } finally {
    await lock.release();
  }
}

async function findObstacle({ agents, pool }: StorageTaskPorts, { nodes }: ClusterSettings) {
  const obstacle = restartObstacle(await statusOfAll(nodes, agents));
  if (obstacle !== null) return obstacle;
  const volume = await pool.volume(volumeName).catch(() => null);
  return volume === null ? 'glusterd does not answer here' : null;
}

async function remount(ports: StorageTaskPorts, { nodes }: ClusterSettings): Promise<void> {
  const { mount, containers, agents, clock, krill } = ports;
  const stoppedIds: string[] = [];
  const stopKrillsBefore = async (atMs: number): Promise<void> => {
    for (const { name, id, running, startedAtMs } of await containers.singletons()) {
      if (name !== 'krill' || !running || startedAtMs >= atMs) continue;
      await krill.stop(id);
      stoppedIds.push(id);
    }
  };
  await stopKrillsBefore(Number.POSITIVE_INFINITY);
  await mount.unmount();
  const unmountedAtMs = clock.now();
  await mount.mount(volumeName);
  // The Swarm may have been quicker than the unmount. That Krill would keep the former client alive.
  await stopKrillsBefore(unmountedAtMs);

  const isBack = async (): Promise<boolean> => {
    // The agent's loop restarts a krillsync that uses a former mount.
    const krillsync = (await containers.list()).find(({ name }) => name === 'krillsync');
    if (krillsync !== undefined && krillsync.startedAtMs < unmountedAtMs) return false;
    if (stoppedIds.length === 0) return true;
    return [...(await statusOfAll(nodes, agents)).values()].some(
      (status) =>
        hasComponent(status, 'krill') && !status.parts.some(({ id }) => stoppedIds.includes(id)),
    );
  };
  await waitAWhile(isBack, { clock, timeoutMs: timeoutsMs.krillRunning, everyMs: 2000 });
}
