import { until } from '../../execute/until.ts';
import { count } from '../../model/count.ts';
import { type Ip, isIp } from '../../model/ip.ts';
import type { NodeStatus } from '../../model/node-status.ts';
import { onVolume, paths } from '../../paths.ts';
import { healOptions, timeoutsMs } from '../../policy.ts';
import { readableToAll } from '../../ports/files.ts';
import type { Ports } from '../../ports/ports.ts';
import { type Brick, formatBrick, type VolumeSpec } from '../../ports/storage-pool.ts';
import type { Handlers, StepContext } from '../step.ts';
import { refuseStaleSeed, seedBrick } from './seed-brick.ts';

export type VolumeStep = Readonly<
  | { kind: 'brick.repair'; node: Ip; path: string; right: string }
  | { kind: 'volume.create'; volume: VolumeSpec }
  | { kind: 'volume.set'; volume: string; options: Readonly<Record<string, string>> }
  | { kind: 'volume.start'; volume: string; bricks: number }
  | { kind: 'volume.restartBricks'; volume: string; bricks: readonly Brick[] }
  /**
   * If the old disk is intact and only unmounted, its copy becomes outdated permanently. For a new
   * server, the operator confirms its arrival instead.
   */
  | { kind: 'volume.resetBrick'; volume: string; brick: Brick; destructive?: true }
  | { kind: 'volume.replaceBrick'; volume: string; lost: Brick; brick: Brick }
  | { kind: 'volume.mount'; volume: string }
  /** `replica` is the number of copies after this step. */
  | { kind: 'volume.addBrick'; volume: string; brick: Brick; replica: number }
  /** For all nodes that answer. Their volume clients must know every copy. */
  | { kind: 'volume.heal'; volume: string; bricks: number; nodes: readonly Ip[] }
  /** Destructive if the node stays: the cluster has fewer copies then, or has them elsewhere. */
  | {
      kind: 'volume.removeBrick';
      volume: string;
      brick: Brick;
      replica: number;
      destructive?: true;
    }
>;

export const volumeHandlers: Handlers<VolumeStep> = {
  'brick.repair': {
    describe: ({ node, path }) =>
      `replace ${path} on ${node} from the other bricks, and keep the corrupt file`,
    apply: ({ node, path, right }, { ports }) => ports.bricks.replaceFile(node, path, right),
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
    describe: ({ volume, options }) =>
      `set ${count(Object.keys(options).length, 'option')} of volume ${volume}`,
    apply: async ({ volume, options }, { ports }) => {
      await admit(options['auth.allow'], ports);
      await ports.pool.setOptions(volume, options);
    },
  },
  'volume.start': {
    describe: ({ volume }) => `start volume ${volume}`,
    beside: ['swarm.init'],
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
      `start the bricks of volume ${volume} that do not run: ${bricks.map(formatBrick).join(', ')}`,
    apply: async ({ volume, bricks }, context) => {
      await context.ports.pool.restartBricks(volume);
      await allRun(volume, bricks, context);
    },
  },
  'volume.resetBrick': {
    describe: ({ volume, brick }) =>
      `fill the brick of volume ${volume} on ${formatBrick(brick)} again, because it is empty. If the old disk is intact but not mounted, mount it instead`,
    ask: () => ({ title: 'Filling empty bricks', word: 'fill copies' }),
    apply: async ({ volume, brick }, context) => {
      const { pool } = context.ports;
      await seedBrick({ volume, lost: brick, brick }, context);
      await pool.resetBrick(volume, brick).catch(async (error: unknown) => {
        // glusterd finishes the command of a killed run. So the copy may have started meanwhile.
        const online = await pool.onlineBricks(volume).catch(() => []);
        if (!online.map(formatBrick).includes(formatBrick(brick))) throw error;
      });
      await allRun(volume, [brick], context);
    },
  },
  'volume.replaceBrick': {
    describe: ({ volume, lost, brick }) =>
      `create a brick of volume ${volume} on ${formatBrick(brick)} instead of the lost one on ${formatBrick(lost)}`,
    apply: async ({ volume, lost, brick }, context) => {
      await seedBrick({ volume, lost, brick }, context);
      await context.ports.pool.replaceBrick(volume, lost, brick);
      await allRun(volume, [brick], context);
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
      await refuseStaleSeed(brick, context);
      await context.ports.pool.addBricks(volume, replica, [brick]);
    },
  },
  // A copy counts once it is complete and every client writes to it. Then another one may go.
  'volume.heal': {
    describe: ({ volume }) => `wait until every brick of volume ${volume} is in use and healed`,
    apply: async ({ volume, bricks, nodes }, context) => {
      await allConnected(volume, nodes, context);
      await allWhole(volume, bricks, context);
    },
  },
  'volume.removeBrick': {
    describe: ({ volume, brick, replica }) =>
      `reduce volume ${volume} to ${replica === 1 ? 'one replica' : `${replica} replicas`}: remove the one on ${formatBrick(brick)}`,
    ask: () => ({ title: 'Removing bricks', word: 'drop copies' }),
    apply: ({ volume, brick, replica }, { ports: { pool } }) =>
      pool.removeBricks(volume, replica, [brick]),
  },
};

function allRun(
  volume: string,
  bricks: readonly Brick[],
  { ports: { pool, clock }, progress }: StepContext,
): Promise<void> {
  const run = async (): Promise<boolean> => {
    const online = (await pool.onlineBricks(volume)).map(formatBrick);
    return bricks.every((brick) => online.includes(formatBrick(brick)));
  };
  return until(run, {
    clock,
    timeoutMs: timeoutsMs.brickOnline,
    what: `the brick of volume ${volume} on ${bricks.map(({ host }) => host).join(', ')} to run`,
    hint: 'see /var/log/glusterfs/bricks there; a disk that fails has to be replaced first',
    failing: progress,
  });
}

/** Opens the nodes' firewalls to the servers that may mount the volume, before these try. */
async function admit(allowed: string | undefined, { files, mount }: Ports): Promise<void> {
  if (allowed === undefined || !(await mount.state()).answering) return;
  const admitted = JSON.stringify(allowed.split(',').filter(isIp));
  await files.write(onVolume.admitted, admitted, readableToAll);
}

/**
 * A client that does not know a copy continues to write without it, and no heal counts the missing
 * entries (docs/adr/0018). Therefore all clients are asked. A client that mounts the volume later
 * knows all copies.
 */
async function allConnected(
  volume: string,
  nodes: readonly Ip[],
  { ports: { pool, agents, files, clock }, progress }: StepContext,
): Promise<void> {
  // A new server has no certificate yet. Nor does it write to the volume, so its answer risks no data.
  const statusOf = async (ip: Ip): Promise<NodeStatus | null> => {
    const status = await agents.status(ip);
    if (status !== null || (await files.read(onVolume.member(ip))) !== null) return status;
    const claim = (await agents.plainStatus(ip))?.unverified;
    return claim?.cluster === null ? claim : null;
  };
  const connected = async (): Promise<boolean> => {
    const copies = ((await pool.volume(volume))?.bricks ?? []).map(formatBrick);
    const lacking = await Promise.all(
      nodes.map(async (ip) => whatLacks(ip, await statusOf(ip), copies)),
    );
    const [first] = lacking.filter((lack) => lack !== null);
    if (first !== undefined) throw new Error(first);
    return true;
  };
  await until(connected, {
    clock,
    timeoutMs: timeoutsMs.copyConnected,
    everyMs: 1000,
    what: `every node to use all bricks of volume ${volume}`,
    hint: `no brick was removed; run this command again. If a node still uses too few bricks, kill the process "glusterfs" that serves ${paths.volume} there: its agent mounts the volume again`,
    failing: progress,
  });
}

/** Why a node may not use all copies; null if it uses all, or has no mount. */
function whatLacks(ip: Ip, status: NodeStatus | null, copies: readonly string[]): string | null {
  if (status === null) return `the agent on ${ip} does not answer`;
  const { copies: used = copies } = status;
  // An empty list means that the client does not answer, not that it has no copies. A frozen volume
  // cannot report about itself either.
  if (used.length === 0) return `the volume on ${ip} does not say which bricks it uses`;
  const missing = copies.find((copy) => !used.includes(copy));
  return missing === undefined ? null : `${ip} has not connected to ${missing}`;
}

async function allWhole(
  volume: string,
  bricks: number,
  { ports: { pool, clock }, progress }: StepContext,
): Promise<void> {
  // Without a seed, years of history take hours. Krill's writes make the count flicker, so only a new one is progress.
  const counts = new Set<number>();
  const whole = async (): Promise<boolean> => {
    const online = (await pool.onlineBricks(volume)).length;
    if (online < bricks) throw new Error(`only ${online} of ${bricks} bricks run`);
    const pending = await pool.healPending(volume);
    if (pending === null) throw new Error('a brick does not say what it lacks');
    counts.add(pending);
    progress(pending === 0 ? undefined : `${pending} entries to heal`);
    return pending === 0;
  };
  await until(whole, {
    clock,
    timeoutMs: timeoutsMs.heal,
    progress: () => counts.size,
    everyMs: 1000,
    longestPauseMs: 8000,
    what: `the bricks of volume ${volume} to heal`,
    hint: `see "gluster volume status ${volume}" and "gluster volume heal ${volume} info"`,
    failing: progress,
  });
}
