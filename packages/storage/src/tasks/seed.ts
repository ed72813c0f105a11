import {
  hourMs,
  type Ip,
  messageOf,
  minuteMs,
  onVolume,
  readRecord,
  rootOnly,
  type SeedOrder,
  type SeedProgress,
  seedOrderSchema,
  seedProgressSchema,
  waitAWhile,
} from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import { recordComparison } from '../compare/comparison-record.ts';
import { unpackSeedJob } from '../jobs.ts';
import type { StorageTaskPorts } from './ports.ts';

/** `init` uses a seed within seconds. */
const discardAfterMs = 10 * minuteMs;
/** A client marks a file a second after its last write. */
const markTimeoutMs = 5000;

/**
 * A seed is an archive of another brick that fills a new one faster than a heal. This carries out
 * `init`'s order to pack or unpack one, and deletes a seed that is left over.
 */
export function seedBrick(ports: StorageTaskPorts): Task {
  const { files, local, clock, monotonicMs, brickSeed, jobs, log, state } = ports;
  let lastOrderId = '';
  let workedAtMs = monotonicMs();

  const stateOf = async ({ id }: SeedOrder, node: Ip) => {
    const progress = await readRecord(files, onVolume.seedProgress(node), seedProgressSchema);
    return progress?.id === id ? progress.state : 'working';
  };

  const runStage = async (
    order: SeedOrder,
    self: Ip,
    result: SeedProgress['state'],
    action: () => Promise<unknown>,
  ): Promise<void> => {
    const writeProgress = (progress: Omit<SeedProgress, 'id'>) =>
      files.write(
        onVolume.seedProgress(self),
        JSON.stringify({ id: order.id, ...progress }),
        rootOnly,
      );
    if (result === 'packed' || self === order.to) await writeProgress({ state: 'working' });
    const why = await action().then(() => null, messageOf);
    workedAtMs = monotonicMs();
    await writeProgress(why === null ? { state: result } : { state: 'failed', why });
  };

  /** The order's file predates the seed. While it is marked for a heal of the lost brick, so is each later change. */
  const requireMarks = async ({ lost }: SeedOrder): Promise<void> => {
    const isMarked = () => brickSeed.isMarked(onVolume.seedOrder, lost);
    await waitAWhile(isMarked, { clock, timeoutMs: markTimeoutMs });
    if (!(await isMarked())) throw new Error(`the former brick on ${lost} still gets changes`);
  };

  const follow = async (order: SeedOrder, addresses: readonly Ip[]): Promise<void> => {
    const { id, from, to } = order;
    if (lastOrderId !== id) {
      log(`seeding the brick on ${to} from the one on ${from}`);
      // A comparison proves the result once the heal is over.
      await recordComparison(local, { atMs: 0, awaitsHeal: true });
      lastOrderId = id;
    }
    // The stages: the source packs, the target unpacks, and the source confirms that its marks still hold.
    const [source, target] = [await stateOf(order, from), await stateOf(order, to)];
    if (addresses.includes(to) && source === 'packed' && target === 'working')
      await runStage(order, to, 'done', () => jobs.run(unpackSeedJob, { id }));
    if (!addresses.includes(from)) return;
    if (source === 'working')
      await runStage(order, from, 'packed', () =>
        requireMarks(order).then(() => brickSeed.pack(id, order.lost)),
      );
    if (source === 'packed' && target === 'done')
      await runStage(order, from, 'done', () => requireMarks(order));
  };

  return {
    name: 'seed',
    everyMs: 0,
    timeoutMs: 2 * hourMs,
    isNeeded: async ({ volume }) =>
      (volume !== null && !state.storage.allRun) || brickSeed.exists(),
    run: async ({ volume, addresses }) => {
      // Without a quorum the volume gives no file. That is a fault of its own.
      const order =
        volume && (await readRecord(files, onVolume.seedOrder, seedOrderSchema).catch(() => null));
      if (order !== null) await follow(order, addresses);
      if (monotonicMs() - workedAtMs >= discardAfterMs && (await brickSeed.exists()))
        await brickSeed.discard();
    },
  };
}
