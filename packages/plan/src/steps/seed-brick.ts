/**
 * Seeds a new brick (a server's replica of the GlusterFS volume) before it replaces a lost one.
 *
 * GlusterFS would heal an empty brick file by file, which is slow. A seed is a bulk copy of Krill's files from a
 * complete brick. The command writes an order to the shared volume. The source node's agent packs the files, the
 * target's agent unpacks them, and both record their progress there. The other bricks have tracked every change since
 * the loss, so the heal adds what the seed lacks (docs/adr/0038).
 *
 * Invariant: a brick joins either empty, or with a complete seed from this run. GlusterFS would
 * take an outdated or partial seed for healed data.
 */

import {
  answersOf,
  type Brick,
  type Ip,
  ipOfHost,
  messageOf,
  type NodeFacts,
  onVolume,
  readRecord,
  replicaState,
  rootOnly,
  type SeedOrder,
  type SeedProgress,
  seedProgressSchema,
  statusOfAll,
  timeoutsMs,
  UserError,
  until,
} from '@krillmanager/core';
import { fetchEnrolmentFacts } from '../observe/enrolment-facts.ts';
import { isArbiter } from '../state/layout.ts';
import type { StepContext } from './handler.ts';

/**
 * Tries to seed the brick. A failure is only a warning, because the heal then does all the work.
 * @throws UserError if an unusable seed is left in the brick
 */
export async function seedBrick(
  { volume, lost, brick }: { readonly volume: string; readonly lost: Brick; readonly brick: Brick },
  context: StepContext,
): Promise<void> {
  try {
    const isSeeded = await orderSeed(volume, lost, brick, context);
    if (isSeeded) return;
  } catch (error) {
    const { progress, warn = progress } = context;
    warn(`the new brick is not seeded, so its heal takes longer: ${messageOf(error)}`);
  }
  await refuseStaleSeed(brick, context);
}

/** Throws unless the brick's agent confirms that the brick has no seed. */
export async function refuseStaleSeed({ host }: Brick, { ports }: StepContext): Promise<void> {
  const node = ipOfHost(host);
  // A brick whose host name encodes no address is never seeded.
  if (node === null) return;
  let facts = null as NodeFacts | null;
  const hasAnswered = async (): Promise<boolean> => {
    facts = await fetchEnrolmentFacts(ports.agents, node);
    return facts !== null;
  };
  await until(hasAnswered, {
    clock: ports.clock,
    timeoutMs: timeoutsMs.seedBegun,
    what: `the agent on ${node} to say whether its brick has a seed`,
    hint: 'see "systemctl status krillmanager-agent" there, then run this command again',
  });
  if (!facts?.hasSeed) return;
  throw new UserError(`the brick on ${node} has a seed that cannot be used`, {
    hint: 'its agent deletes it within ten minutes: run this command again then',
  });
}

/** @returns false if seeding does not apply, e.g. to an arbiter, which stores no file contents */
async function orderSeed(
  volume: string,
  lost: Brick,
  brick: Brick,
  context: StepContext,
): Promise<boolean> {
  const { files, pool, agents, clock } = context.ports;
  const { nodes, settings } = context.desired;
  const [target, lostNode] = [ipOfHost(brick.host), ipOfHost(lost.host)];
  const volumeState = await pool.volume(volume);
  if (target === null || lostNode === null || volumeState === null || isArbiter(volumeState, lost))
    return false;
  const statusByNode = await statusOfAll(nodes, agents);
  const hasCompleteBrick = (ip: Ip): boolean =>
    ip !== settings.storage.arbiter && replicaState(ip, statusByNode) === 'good';
  const source = nodes.find((ip) => ip !== target && hasCompleteBrick(ip));
  if (source === undefined) throw new Error('no other brick is known to be complete');
  const order: SeedOrder = { id: String(clock.now()), from: source, to: target, lost: lostNode };
  try {
    await files.remove(onVolume.seed);
    await files.directory(onVolume.seed, { ...rootOnly, mode: 0o700 });
    await files.write(onVolume.seedOrder, JSON.stringify(order), rootOnly);
    context.progress(`${source} packs Krill's files`);
    await awaitSeedState(order, source, 'packed', context);
    context.progress(`${target} unpacks them`);
    await awaitSeedState(order, target, 'done', context);
    await awaitSeedState(order, source, 'done', context);
    return true;
  } finally {
    // A leftover only takes space, until the next seed.
    await files.remove(onVolume.seed).catch(() => undefined);
  }
}

/**
 * Waits until the node reports this state. The agent has `seedBegun` to begin. After that, each of
 * its replies restarts this timeout, until the overall limit `seeded` has passed.
 */
async function awaitSeedState(
  { id }: SeedOrder,
  node: Ip,
  wantedState: SeedProgress['state'],
  { ports: { files, agents, clock }, desired }: StepContext,
): Promise<void> {
  const deadline = clock.now() + timeoutsMs.seeded;
  let signsOfLife = 0;
  const isDone = async (): Promise<boolean> => {
    // A status request wakes the agents, so that they see the order at once. The replies are not
    // authenticated, which is safe because they can only prolong the wait.
    const statusByNode = await answersOf(desired.nodes, agents.plainStatus);
    const report = await readRecord(files, onVolume.seedProgress(node), seedProgressSchema);
    if (report?.id !== id) return false;
    if (report.state === 'failed') throw new Error(`${node}: ${report.why}`);
    if (statusByNode.has(node) && clock.now() < deadline) signsOfLife += 1;
    return report.state === wantedState || report.state === 'done';
  };
  await until(isDone, {
    clock,
    timeoutMs: timeoutsMs.seedBegun,
    progress: () => signsOfLife,
    everyMs: 500,
    what: `the agent on ${node}`,
  });
}
