import { until } from '../../execute/until.ts';
import { statusOfAll } from '../../model/cluster-status.ts';
import { copyState } from '../../model/copy-state.ts';
import { type Ip, ipOfHost } from '../../model/ip.ts';
import { messageOf, UserError } from '../../model/user-error.ts';
import { onVolume } from '../../paths.ts';
import { patienceMs } from '../../policy.ts';
import { rootOnly } from '../../ports/files.ts';
import { type Brick, formatBrick } from '../../ports/storage-pool.ts';
import { readRecord } from '../../records/read-record.ts';
import { type SeedOrder, seedProgressSchema } from '../../records/seed-records.ts';
import { isArbiter } from '../copies.ts';
import type { StepContext } from '../step.ts';

/**
 * Copies Krill's files to a brick before it takes the place of a lost one, because GlusterFS would heal
 * them one by one. The other bricks have recorded each change since that loss, so the heal adds what
 * the seed lacks (docs/adr/0038). If seeding fails, the heal does all the work.
 * @throws UserError if the lost brick has come back, because its heal has deleted those records
 */
export async function seedBrick(
  { volume, lost, brick }: { readonly volume: string; readonly lost: Brick; readonly brick: Brick },
  context: StepContext,
): Promise<void> {
  const { ports, progress, warn = progress } = context;
  await orderSeed(volume, lost, brick, context).catch((error: unknown) =>
    warn(`the new brick is not seeded, so its heal takes longer: ${messageOf(error)}`),
  );
  if (formatBrick(lost) === formatBrick(brick)) return;
  if ((await ports.pool.onlineBricks(volume)).map(formatBrick).includes(formatBrick(lost)))
    throw new UserError(`the brick on ${lost.host} runs again`, { hint: 'run this command again' });
}

async function orderSeed(
  volume: string,
  lost: Brick,
  brick: Brick,
  context: StepContext,
): Promise<void> {
  const { files, pool, agents, clock } = context.ports;
  const { nodes, settings } = context.desired;
  const [to, found] = [ipOfHost(brick.host), await pool.volume(volume)];
  if (to === null || found === null || isArbiter(found, lost)) return;
  const answers = await statusOfAll(nodes, agents);
  const from = nodes.find(
    (ip) => ip !== to && ip !== settings.storage.arbiter && copyState(ip, answers) === 'good',
  );
  if (from === undefined) throw new Error('no other brick is known to be complete');
  const order: SeedOrder = { id: String(clock.now()), from, to };
  try {
    await files.remove(onVolume.seed);
    await files.directory(onVolume.seed, { ...rootOnly, mode: 0o700 });
    await files.write(onVolume.seedOrder, JSON.stringify(order), rootOnly);
    await awaitAgent(order, from, `${from} packs Krill's files`, context);
    await awaitAgent(order, to, `${to} unpacks them`, context);
  } finally {
    // A leftover only takes space, until the next seed.
    await files.remove(onVolume.seed).catch(() => undefined);
  }
}

async function awaitAgent(
  { id }: SeedOrder,
  node: Ip,
  what: string,
  { ports: { files, agents, clock }, progress }: StepContext,
): Promise<void> {
  progress(what);
  let signs = 0;
  const isDone = async (): Promise<boolean> => {
    // The question also lets the agent look at once.
    const status = await agents.status(node);
    const told = await readRecord(files, onVolume.seedProgress(node), seedProgressSchema);
    if (told?.id !== id) return false;
    if (told.state === 'failed') throw new Error(`${node}: ${told.why}`);
    if (status !== null) signs += 1;
    return told.state === 'done';
  };
  await until(isDone, {
    clock,
    withinMs: patienceMs.seedBegun,
    progress: () => signs,
    everyMs: 1000,
    what: `the agent on ${node}`,
  });
}
