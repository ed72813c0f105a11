/**
 * The steps that create the GlusterFS volume and change its bricks.
 *
 * Terms:
 * - Brick: the directory with one server's replica of the volume.
 * - Client: a node's mount of the volume. It writes to all bricks itself.
 * - Heal: GlusterFS copies to a brick the files that it lacks.
 * - Seed: a bulk copy into a new brick before it joins, which shortens the heal.
 *
 * `until` polls a condition. With `failing: progress`, an error means "not yet", and its message is
 * shown to the operator.
 *
 * Invariant: `volume.heal` succeeds only when the clients of its nodes are connected to every brick, the expected
 * number of bricks run, and nothing is left to heal. Plans rely on that before they remove a running brick.
 */

import {
  type Brick,
  type FileRepair,
  formatBrick,
  healOptions,
  healProgress,
  type Ip,
  isIp,
  type NodeStatus,
  onVolume,
  type Ports,
  paths,
  readableToAll,
  timeoutsMs,
  until,
  type VolumeSpec,
} from '@krillmanager/core';
import { acceptFromOutsider } from '../observe/enrolment-facts.ts';
import type { Handlers, StepContext } from './handler.ts';
import { refuseStaleSeed, seedBrick } from './seed-brick.ts';

export type VolumeStep = Readonly<
  /** Replaces one corrupt file. `right` identifies the correct version, which the other bricks have. */
  | ({ kind: 'brick.repair' } & FileRepair)
  | { kind: 'volume.create'; volume: VolumeSpec }
  | { kind: 'volume.set'; volume: string; options: Readonly<Record<string, string>> }
  | { kind: 'volume.start'; volume: string; bricks: number }
  | { kind: 'volume.restartBricks'; volume: string; bricks: readonly Brick[] }
  /**
   * Refills a brick whose directory is empty. It is destructive on an existing node: if the old disk is just unmounted,
   * its data is outdated for good. For a new server, the operator confirms another step.
   */
  | { kind: 'volume.resetBrick'; volume: string; brick: Brick; destructive?: true }
  | { kind: 'volume.replaceBrick'; volume: string; lost: Brick; brick: Brick }
  | { kind: 'volume.mount'; volume: string }
  /** `replica` is the number of bricks after this step. */
  | { kind: 'volume.addBrick'; volume: string; brick: Brick; replica: number }
  /** `bricks` is how many bricks must run. `nodes` are those whose clients are checked. */
  | { kind: 'volume.heal'; volume: string; bricks: number; nodes: readonly Ip[] }
  | { kind: 'volume.enableGranularHeal'; volume: string; bricks: number; nodes: readonly Ip[] }
  /** Destructive if the node stays. For a leaving node, the operator confirms its removal instead. */
  | {
      kind: 'volume.removeBrick';
      volume: string;
      brick: Brick;
      replica: number;
      destructive?: true;
    }
>;

export const volumeHandlers: Handlers<VolumeStep, 'swarm.init'> = {
  'brick.repair': {
    describe: ({ node, path }) =>
      `replace ${path} on ${node} from the other bricks, and keep the corrupt file`,
    apply: (repair, { ports }) => ports.bricks.replaceFile(repair),
  },
  'volume.create': {
    describe: ({ volume }) =>
      `create volume ${volume.name} with ${volume.replica === 1 ? 'one replica' : `${volume.replica} replicas`} on ${volume.bricks.map(formatBrick).join(', ')}`,
    apply: ({ volume }, { ports: { pool } }) => {
      const options = { ...volume.options, ...(volume.replica > 1 && healOptions) };
      return pool.createVolume({ ...volume, options });
    },
  },
  'volume.set': {
    describe: ({ volume, options }) => `set ${Object.keys(options).join(', ')} on volume ${volume}`,
    apply: async ({ volume, options }, { ports }) => {
      await admitToFirewalls(options['auth.allow'], ports);
      await ports.pool.setOptions(volume, options);
    },
  },
  'volume.start': {
    describe: ({ volume }) => `start volume ${volume}`,
    concurrentWith: ['swarm.init'],
    apply: async ({ volume, bricks }, { ports: { pool, clock }, progress }) => {
      await pool.startVolume(volume);
      await until(async () => (await pool.onlineBricks(volume)).length >= bricks, {
        clock,
        timeoutMs: timeoutsMs.brickOnline,
        what: `the ${bricks} bricks of ${volume} to come online`,
        hint: `see "gluster volume status ${volume}"`,
        failing: progress,
      });
    },
  },
  'volume.restartBricks': {
    describe: ({ volume, bricks }) =>
      `start the stopped bricks of volume ${volume}: ${bricks.map(formatBrick).join(', ')}`,
    apply: async ({ volume, bricks }, context) => {
      await context.ports.pool.restartBricks(volume);
      await awaitBricksOnline(volume, bricks, context);
    },
  },
  'volume.resetBrick': {
    describe: ({ volume, brick }) =>
      `rebuild the empty brick ${formatBrick(brick)} of volume ${volume} from the other bricks. If the old disk is intact but not mounted, mount it instead`,
    ask: () => ({ title: 'Filling empty bricks', word: 'fill copies' }),
    apply: async ({ volume, brick }, context) => {
      const { pool } = context.ports;
      await seedBrick({ volume, lost: brick, brick }, context);
      await pool.resetBrick(volume, brick).catch(async (error: unknown) => {
        // glusterd may have completed the reset of a killed run. If the brick runs, that is no error.
        const online = await pool.onlineBricks(volume).catch(() => []);
        if (!online.map(formatBrick).includes(formatBrick(brick))) throw error;
      });
      await awaitBricksOnline(volume, [brick], context);
    },
  },
  'volume.replaceBrick': {
    describe: ({ volume, lost, brick }) =>
      `replace the lost brick ${formatBrick(lost)} of volume ${volume} with ${formatBrick(brick)}`,
    apply: async ({ volume, lost, brick }, context) => {
      await seedBrick({ volume, lost, brick }, context);
      await context.ports.pool.replaceBrick(volume, lost, brick);
      await awaitBricksOnline(volume, [brick], context);
    },
  },
  'volume.mount': {
    describe: ({ volume }) => `mount volume ${volume}`,
    apply: ({ volume }, { ports: { mount } }) => mount.mount(volume),
  },
  'volume.addBrick': {
    describe: ({ volume, brick, replica }) =>
      `add brick ${replica} of volume ${volume} on ${formatBrick(brick)}`,
    apply: async ({ volume, brick, replica }, context) => {
      // GlusterFS would take a seed that an earlier run left in the brick for healed data.
      await refuseStaleSeed(brick, context);
      await context.ports.pool.addBricks(volume, replica, [brick]);
    },
  },
  'volume.heal': {
    describe: ({ volume }) => `wait until every brick of volume ${volume} is connected and healed`,
    apply: async ({ volume, bricks, nodes }, context) => {
      await awaitClientsConnected(volume, nodes, context);
      await awaitHealed(volume, bricks, context);
    },
  },
  'volume.enableGranularHeal': {
    describe: ({ volume }) =>
      `enable granular heal of volume ${volume}, once all bricks are healed`,
    apply: async ({ volume, bricks, nodes }, context) => {
      const { pool, clock } = context.ports;
      await awaitClientsConnected(volume, nodes, context);
      await awaitHealed(volume, bricks, context);
      // GlusterFS checks that again, and may take a write in progress for an unhealed file.
      await until(() => pool.enableGranularHeal(volume).then(() => true), {
        clock,
        timeoutMs: timeoutsMs.brickOnline,
        everyMs: 1000,
        what: 'GlusterFS to enable granular heal',
        hint: `see "gluster volume heal ${volume} info", then run this command again`,
        failing: context.progress,
      });
    },
  },
  'volume.removeBrick': {
    describe: ({ volume, brick, replica }) =>
      `reduce volume ${volume} to ${replica === 1 ? 'one replica' : `${replica} replicas`}: remove the brick ${formatBrick(brick)}`,
    ask: () => ({ title: 'Removing bricks', word: 'drop copies' }),
    apply: ({ volume, brick, replica }, { ports: { pool } }) =>
      pool.removeBricks(volume, replica, [brick]),
  },
};

function awaitBricksOnline(
  volume: string,
  bricks: readonly Brick[],
  { ports: { pool, clock }, progress }: StepContext,
): Promise<void> {
  const areOnline = async (): Promise<boolean> => {
    const online = (await pool.onlineBricks(volume)).map(formatBrick);
    return bricks.every((brick) => online.includes(formatBrick(brick)));
  };
  return until(areOnline, {
    clock,
    timeoutMs: timeoutsMs.brickOnline,
    what: `the brick of volume ${volume} on ${bricks.map(({ host }) => host).join(', ')} to run`,
    hint: 'see /var/log/glusterfs/bricks there; a disk that fails has to be replaced first',
    failing: progress,
  });
}

/** Lists the servers that may mount the volume in a file, by which the agents open their firewalls. */
async function admitToFirewalls(
  allowList: string | undefined,
  { files, mount }: Ports,
): Promise<void> {
  if (allowList === undefined || !(await mount.state()).answering) return;
  const addresses = JSON.stringify(allowList.split(',').filter(isIp));
  await files.write(onVolume.admitted, addresses, readableToAll);
}

/**
 * A client that does not know a brick keeps writing without it, and the heal count does not show
 * those writes (docs/adr/0018). So every client is checked. One that mounts later knows all bricks.
 */
async function awaitClientsConnected(
  volume: string,
  nodes: readonly Ip[],
  { ports, progress }: StepContext,
): Promise<void> {
  const { pool, clock } = ports;
  const areConnected = async (): Promise<boolean> => {
    const bricks = ((await pool.volume(volume))?.bricks ?? []).map(formatBrick);
    if (bricks.length === 0) throw new Error(`glusterd lists no bricks of volume ${volume}`);
    const problems = await Promise.all(
      nodes.map(async (ip) => findConnectionProblem(ip, await fetchStatus(ip, ports), bricks)),
    );
    const [firstProblem] = problems.filter((problem) => problem !== null);
    if (firstProblem !== undefined) throw new Error(firstProblem);
    return true;
  };
  await until(areConnected, {
    clock,
    timeoutMs: timeoutsMs.brickConnected,
    everyMs: 1000,
    what: `every node to use all bricks of volume ${volume}`,
    hint: `no brick was removed; run this command again. If a node still uses too few bricks, kill the process "glusterfs" that serves ${paths.volume} there: its agent mounts the volume again`,
    failing: progress,
  });
}

/**
 * A new server has no certificate yet, so its unauthenticated status is accepted. That risks no
 * data, because it does not write to the volume.
 */
async function fetchStatus(
  ip: Ip,
  { agents, files }: StepContext['ports'],
): Promise<NodeStatus | null> {
  const status = await agents.status(ip);
  if (status !== null) return status;
  const isNewServer = (await files.read(onVolume.member(ip))) === null;
  return isNewServer ? acceptFromOutsider(await agents.plainStatus(ip)) : null;
}

/** Returns null if the node's client is connected to all bricks, or if the node has no mount. */
function findConnectionProblem(
  ip: Ip,
  status: NodeStatus | null,
  bricks: readonly string[],
): string | null {
  if (status === null) return `the agent on ${ip} does not answer`;
  const { copies: connectedBricks } = status;
  const hasMount = connectedBricks !== undefined;
  if (!hasMount) return null;
  // An empty list means that the client does not answer, e.g. because the volume is frozen.
  if (connectedBricks.length === 0) return `the volume on ${ip} does not say which bricks it uses`;
  const missingBrick = bricks.find((brick) => !connectedBricks.includes(brick));
  return missingBrick === undefined ? null : `${ip} has not connected to ${missingBrick}`;
}

async function awaitHealed(
  volume: string,
  brickCount: number,
  { ports: { pool, clock }, progress }: StepContext,
): Promise<void> {
  // A heal may take hours, so progress restarts the timeout. Krill's writes make the count go up
  // and down, so only a count that was not seen before is progress.
  const seenCounts = new Set<number>();
  const describeHeal = healProgress(() => clock.now());
  const isHealed = async (): Promise<boolean> => {
    const onlineCount = (await pool.onlineBricks(volume)).length;
    if (onlineCount < brickCount)
      throw new Error(`only ${onlineCount} of ${brickCount} bricks run`);
    const pendingCount = await pool.healPending(volume);
    if (pendingCount === null) throw new Error('a brick does not say what it lacks');
    seenCounts.add(pendingCount);
    progress(pendingCount === 0 ? undefined : describeHeal(pendingCount));
    return pendingCount === 0;
  };
  await until(isHealed, {
    clock,
    timeoutMs: timeoutsMs.heal,
    progress: () => seenCounts.size,
    everyMs: 1000,
    longestPauseMs: 8000,
    what: `the bricks of volume ${volume} to heal`,
    hint: `see "gluster volume status ${volume}" and "gluster volume heal ${volume} info"`,
    failing: progress,
  });
}
