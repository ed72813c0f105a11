import { fetchEnrolmentFacts } from '../../execute/enrolment-facts.ts';
import { until } from '../../execute/until.ts';
import { answersOf } from '../../model/answers-of.ts';
import { statusOfAll } from '../../model/cluster-status.ts';
import { copyState } from '../../model/copy-state.ts';
import { type Ip, ipOfHost } from '../../model/ip.ts';
import type { NodeFacts } from '../../model/node-facts.ts';
import { messageOf, UserError } from '../../model/user-error.ts';
import { onVolume } from '../../paths.ts';
import { timeoutsMs } from '../../policy.ts';
import { rootOnly } from '../../ports/files.ts';
import type { Brick } from '../../ports/storage-pool.ts';
import { readRecord } from '../../records/read-record.ts';
import type { SeedProgress } from '../../records/seed-records.ts';
import { type SeedOrder, seedProgressSchema } from '../../records/seed-records.ts';
import { isArbiter } from '../bricks.ts';
import type { StepContext } from '../step.ts';

/**
 * Copies Krill's files to a brick before it takes the place of a lost one, because GlusterFS would heal
 * them one by one. The other bricks have recorded each change since that loss, so the heal adds what
 * the seed lacks (docs/adr/0038). If seeding fails, the heal does all the work.
 * @throws UserError if a failure has left a seed
 */
export async function seedBrick(
  { volume, lost, brick }: { readonly volume: string; readonly lost: Brick; readonly brick: Brick },
  context: StepContext,
): Promise<void> {
  try {
    if (await orderSeed(volume, lost, brick, context)) return;
  } catch (error) {
    const { progress, warn = progress } = context;
    warn(`the new brick is not seeded, so its heal takes longer: ${messageOf(error)}`);
  }
  await refuseStaleSeed(brick, context);
}

/** GlusterFS would take a seed that is outdated or incomplete for healed data. */
export async function refuseStaleSeed({ host }: Brick, { ports }: StepContext): Promise<void> {
  const node = ipOfHost(host);
  if (node === null) return;
  let facts = null as NodeFacts | null;
  const answers = async (): Promise<boolean> => {
    facts = await fetchEnrolmentFacts(ports.agents, node);
    return facts !== null;
  };
  await until(answers, {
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

/** @returns false if such a brick is not seeded */
async function orderSeed(
  volume: string,
  lost: Brick,
  brick: Brick,
  context: StepContext,
): Promise<boolean> {
  const { files, pool, agents, clock } = context.ports;
  const { nodes, settings } = context.desired;
  const [to, former] = [ipOfHost(brick.host), ipOfHost(lost.host)];
  const found = await pool.volume(volume);
  if (to === null || former === null || found === null || isArbiter(found, lost)) return false;
  const answers = await statusOfAll(nodes, agents);
  const from = nodes.find(
    (ip) => ip !== to && ip !== settings.storage.arbiter && copyState(ip, answers) === 'good',
  );
  if (from === undefined) throw new Error('no other brick is known to be complete');
  const order: SeedOrder = { id: String(clock.now()), from, to, lost: former };
  try {
    await files.remove(onVolume.seed);
    await files.directory(onVolume.seed, { ...rootOnly, mode: 0o700 });
    await files.write(onVolume.seedOrder, JSON.stringify(order), rootOnly);
    context.progress(`${from} packs Krill's files`);
    await awaitAgent(order, from, 'packed', context);
    context.progress(`${to} unpacks them`);
    await awaitAgent(order, to, 'done', context);
    await awaitAgent(order, from, 'done', context);
    return true;
  } finally {
    // A leftover only takes space, until the next seed.
    await files.remove(onVolume.seed).catch(() => undefined);
  }
}

async function awaitAgent(
  { id }: SeedOrder,
  node: Ip,
  wanted: SeedProgress['state'],
  { ports: { files, agents, clock }, desired }: StepContext,
): Promise<void> {
  const endMs = clock.now() + timeoutsMs.seeded;
  let signs = 0;
  const isDone = async (): Promise<boolean> => {
    // The question lets all agents look at once. An answer only prolongs the wait.
    const answers = await answersOf(desired.nodes, agents.plainStatus);
    const told = await readRecord(files, onVolume.seedProgress(node), seedProgressSchema);
    if (told?.id !== id) return false;
    if (told.state === 'failed') throw new Error(`${node}: ${told.why}`);
    if (answers.has(node) && clock.now() < endMs) signs += 1;
    return told.state === wanted || told.state === 'done';
  };
  await until(isDone, {
    clock,
    timeoutMs: timeoutsMs.seedBegun,
    progress: () => signs,
    everyMs: 500,
    what: `the agent on ${node}`,
  });
}
