import {
  hourMs,
  type Ip,
  membersOnly,
  messageOf,
  minuteMs,
  onVolume,
  readRecord,
  rootOnly,
  type SeedOrder,
  type SeedProgress,
  seedOrderSchema,
  seedProgressSchema,
} from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import { recordComparison } from '../compare/comparison-record.ts';
import { unpackSeedJob } from '../jobs.ts';
import type { StorageTaskPorts } from './ports.ts';

type SeedPorts = Pick<
  StorageTaskPorts,
  'files' | 'local' | 'brickSeed' | 'jobs' | 'shared' | 'say'
>;

/** `init` uses a seed within seconds. */
const unusedMs = 10 * minuteMs;

/** Follows the order of an `init` that seeds a new brick. */
export function seedTasks({
  files,
  local,
  brickSeed,
  jobs,
  shared,
  say,
}: SeedPorts): readonly Task[] {
  let seen = '';
  let isWorking = false;

  const progressOf = async ({ id }: SeedOrder, node: Ip) => {
    const told = await readRecord(files, onVolume.seedProgress(node), seedProgressSchema);
    return told?.id === id ? told.state : null;
  };

  const work = async (order: SeedOrder, self: Ip, does: () => Promise<unknown>): Promise<void> => {
    if (['done', 'failed'].includes((await progressOf(order, self)) ?? '')) return;
    const tell = (told: Omit<SeedProgress, 'id'>) =>
      files.write(onVolume.seedProgress(self), JSON.stringify({ id: order.id, ...told }), rootOnly);
    await tell({ state: 'working' });
    say(`seeding the brick on ${order.to} from the one on ${order.from}`);
    isWorking = true;
    const why = await does().then(() => null, messageOf);
    isWorking = false;
    await tell(why === null ? { state: 'done' } : { state: 'failed', why });
  };

  const follow: Task = {
    name: 'seed',
    roles: membersOnly,
    everyMs: 0,
    deadlineMs: 2 * hourMs,
    isNeeded: ({ volume }) => volume !== null && !shared.storage.allRun,
    run: async ({ addresses }) => {
      const order = await readRecord(files, onVolume.seedOrder, seedOrderSchema);
      if (order === null) return;
      const { id, from, to } = order;
      // A comparison proves the result once the heal is over.
      if (seen !== id) await recordComparison(local, { atMs: 0, awaitsHeal: true });
      seen = id;
      if (addresses.includes(from)) await work(order, from, () => brickSeed.pack(id));
      if (addresses.includes(to) && (await progressOf(order, from)) === 'done')
        await work(order, to, () => jobs.run(unpackSeedJob, { id }));
    },
    // Without a quorum the volume gives no file. That is a fault of its own.
    explain: () => ({}),
  };

  const discard: Task = {
    name: 'seed-leftover',
    roles: membersOnly,
    everyMs: unusedMs,
    deadlineMs: hourMs,
    isNeeded: async () => !isWorking && (await brickSeed.exists()),
    firstAfterMs: unusedMs,
    run: async () => void (await brickSeed.discard()),
  };
  return [follow, discard];
}
