/**
 * Makes the running bricks equal while a brick is absent. GlusterFS heals only with all bricks, and
 * refuses each name that too few of them have.
 *
 * It surveys the bricks, plans, changes them, and surveys again, until the plan is empty.
 *
 * Invariant: Krill's area is changed only while this process holds Krill's locks, and by a survey
 * that began under them. The exception is the lock files themselves: if the volume refuses them, no Krill runs.
 */
import { randomUUID } from 'node:crypto';
import {
  type Agents,
  type Clock,
  count,
  type HostFiles,
  type Ip,
  isPaused,
  type KrillLocks,
  krillGraceSeconds,
  onVolume,
  orderReissue,
  repairOfBricks,
  UserError,
  type VolumeFiles,
} from '@krillmanager/core';
import { leaveEvent, readPause, recallMembership } from '@krillmanager/host';
import type { JobContext } from '@krillmanager/tasks';
import { settleMs } from '../brick/run-listing.ts';
import { recordComparison } from '../compare/comparison-record.ts';
import { type Bricks, clearOutdatedMarks, repairArea } from './change-survivors.ts';
import type { Survivor } from './find-differences.ts';
import {
  type AreaRepair,
  type Doubt,
  isScratch,
  planRepair,
  type RepairPlan,
} from './plan-repair.ts';
import { isClusterLockRefused, repairOfKrillLocks } from './refused-locks.ts';
import { hasSurvivors, type RunningBricks, type SurvivorPorts } from './running-bricks.ts';

interface Machine {
  readonly agents: Pick<Agents, 'status'>;
  readonly clock: Clock;
  readonly files: Pick<VolumeFiles, 'write'>;
  readonly local: HostFiles;
  readonly survivors: SurvivorPorts;
  readonly holdKrill: (timeoutMs: number) => Promise<KrillLocks>;
}

export interface SurvivorContext extends JobContext<Machine> {
  readonly lockCluster: (lock: {
    readonly holder: string;
    readonly isLocal: boolean;
  }) => Promise<{ readonly release: () => Promise<void> }>;
}

export interface SurvivorResult {
  /** The entries that were replaced, with the nodes of their bricks. */
  readonly repaired: readonly { readonly node: Ip; readonly path: string }[];
  /** The same for those that are still due. */
  readonly due: readonly { readonly node: Ip; readonly path: string }[];
  readonly doubts: readonly Doubt[];
  /** The source of a repair lacks accepted changes. */
  readonly losesChanges: boolean;
  /** Nothing is left to do. */
  readonly isSettled: boolean;
}

interface Options {
  readonly mayRepair: boolean;
  /** The operator's choice of a source. Without it, the repair is an automatic action. */
  readonly from?: Ip;
}

/** A repair takes six: to confirm, to stop Krill, to copy, to verify, to clear the marks, and to see that. */
const maxRounds = 9;

const nothingToDo: SurvivorResult = {
  repaired: [],
  due: [],
  doubts: [],
  losesChanges: false,
  isSettled: true,
};

/** @returns null if no brick is absent for all nodes, the others have no quorum, or one has an earlier release */
export async function repairSurvivors(
  context: SurvivorContext,
  { mayRepair, from }: Options,
): Promise<SurvivorResult | null> {
  const { machine, say } = context;
  const bricks = await machine.survivors.find();
  if (!hasSurvivors(bricks)) return null;
  say(`Reading the bricks on ${[...bricks.running.keys()].join(', ')} …`);
  let survivors = await survey(machine, bricks);
  if (survivors === null) return null;
  if (isEmpty(planRepair(survivors, survivors, from))) return nothingToDo;

  const { absentIds } = bricks;
  const guard = repairGuard(context);
  const change = guard.whileHeld(machine.survivors.change);
  // A repair refers to its whole survey, so only its summary is kept.
  const done: RepairSummary[] = [];
  let repairedInRound = Number.NaN;
  try {
    for (let round = 1; ; round += 1) {
      await machine.clock.sleep(settleMs);
      const earlier: readonly Survivor[] = survivors;
      survivors = await survey(machine, bricks);
      if (survivors === null) return null;
      const { repairs, doubts, outdatedPaths, isKrillEqual } = planRepair(earlier, survivors, from);
      const isSettled = repairs.length === 0 && outdatedPaths.length === 0;
      if (isKrillEqual) await guard.releaseKrill();
      // A repair's own marks count as outdated only in the second survey after it.
      const isFinished = isSettled && !guard.holdsKrill() && round !== repairedInRound + 1;
      if (isFinished || !mayRepair || round === maxRounds)
        return { ...resultOf(done, repairs.map(summarise)), doubts, isSettled };
      const dueRepairs = await guard.prepare({ survivors, absentIds }, repairs);
      if (dueRepairs === null) continue;
      await requireSameBricks(machine, bricks);
      if (done.length === 0 && dueRepairs.length > 0) await announce(machine, dueRepairs, from);
      for (const repair of dueRepairs) {
        say(`Repairing ${describe(repair)} …`);
        await repairArea({ survivors, absentIds }, repair, change);
        done.push(summarise(repair));
        repairedInRound = round;
        // Krill's data has gone back, as after a revert (docs/adr/0035).
        if (repair.area === onVolume.krill && dropsChanges(repair))
          await orderReissue({ id: randomUUID(), atMs: machine.clock.now() }, machine.files);
      }
      if (outdatedPaths.length > 0)
        await clearOutdatedMarks({ survivors: earlier, absentIds }, outdatedPaths, change);
    }
  } finally {
    await guard.release();
  }
}

async function survey(
  { agents, local, survivors }: Machine,
  { running }: RunningBricks,
): Promise<readonly Survivor[] | null> {
  const { settings } = await recallMembership(local);
  const statuses = await Promise.all([...running.keys()].map((node) => agents.status(node)));
  // Only a link has failed. The node that reaches all bricks heals them.
  if (statuses.some((status) => (status?.copies?.length ?? 0) > running.size)) return null;
  const bricks = await Promise.all(
    [...running].map(async ([node, id], at) => {
      const report = statuses[at]?.brick;
      if (!report) throw new UserError(`the agent on ${node} does not report on its brick`);
      const tree = await survivors.list(node, false);
      const isArbiter = node === settings.storage.arbiter;
      return tree && { ...tree, node, id, isArbiter, isComplete: report.complete };
    }),
  );
  return bricks.every((brick) => brick !== null) ? bricks : null;
}

/** The cluster's lock, and Krill's. Each is taken when a repair first needs it. */
function repairGuard({ machine, lockCluster, say }: SurvivorContext) {
  let clusterLock: Awaited<ReturnType<typeof lockCluster>> | null = null;
  let krillLocks: KrillLocks | null = null;
  const releaseKrill = async (): Promise<void> => {
    await krillLocks?.release();
    krillLocks = null;
  };
  return {
    /** @returns the repairs that may run now; null if a lock is new, so that the survey is outdated */
    prepare: async (
      bricks: Bricks,
      repairs: readonly AreaRepair[],
    ): Promise<readonly AreaRepair[] | null> => {
      if (clusterLock === null) {
        const isLocal = isClusterLockRefused(bricks, repairs);
        clusterLock = await lockCluster({ holder: repairOfBricks, isLocal });
        return null;
      }
      const ofKrill = repairs.find(({ area }) => area === onVolume.krill);
      if (ofKrill === undefined || krillLocks !== null) return repairs;
      const ofLocks = repairOfKrillLocks(bricks, ofKrill);
      if (ofLocks !== null) return [ofLocks];
      say('Stopping Krill …');
      // The Swarm starts the next Krill, which waits for the locks.
      await machine.survivors.stopKrill();
      krillLocks = await machine.holdKrill(1000 * krillGraceSeconds);
      return null;
    },
    whileHeld:
      (change: SurvivorPorts['change']): SurvivorPorts['change'] =>
      (node, brickChange) => {
        krillLocks?.requireHeld();
        return change(node, brickChange);
      },
    holdsKrill: (): boolean => krillLocks !== null,
    releaseKrill,
    release: async (): Promise<void> => {
      await releaseKrill().finally(() => clusterLock?.release());
    },
  };
}

/** A brick that has returned may know more, and GlusterFS's own heal has begun. */
async function requireSameBricks({ survivors }: Machine, bricks: RunningBricks): Promise<void> {
  if ([...(await survivors.find()).running.keys()].join() !== [...bricks.running.keys()].join())
    throw new UserError('a brick has started or stopped during the repair', {
      hint: 'see "krillmanager status"',
    });
}

/** A pause may have begun while the bricks were read. */
async function announce(
  { local, clock }: Machine,
  repairs: readonly AreaRepair[],
  from: Ip | undefined,
): Promise<void> {
  if (from === undefined) {
    if (isPaused('survivor-repair', await readPause(local), clock.now()))
      throw new UserError('the bricks are not repaired, because automatic actions are paused');
    const text = `a brick is absent: repairing ${repairs.map(describe).join('; ')}`;
    await leaveEvent(local, { atMs: clock.now(), kind: 'action', code: 'survivor-repair', text });
  }
  await recordComparison(local, { atMs: 0, awaitsHeal: true });
}

const dropsChanges = ({ area, overruledPaths }: AreaRepair): boolean =>
  overruledPaths.length > 0 && !isScratch(area);

const isEmpty = ({ repairs, doubts, outdatedPaths }: RepairPlan): boolean =>
  [repairs, doubts, outdatedPaths].every(({ length }) => length === 0);

interface RepairSummary {
  readonly entries: SurvivorResult['repaired'];
  readonly losesChanges: boolean;
}

const summarise = (repair: AreaRepair): RepairSummary => ({
  entries: repair.differences.map(({ sink, path }) => ({ node: sink.node, path })),
  losesChanges: dropsChanges(repair),
});

const resultOf = (done: readonly RepairSummary[], due: readonly RepairSummary[]) => ({
  repaired: done.flatMap(({ entries }) => entries),
  due: due.flatMap(({ entries }) => entries),
  losesChanges: [...done, ...due].some(({ losesChanges }) => losesChanges),
});

function describe({ source, differences, overruledPaths }: AreaRepair): string {
  if (differences.length === 0) return `the marks of ${overruledPaths[0]} from ${source.node}`;
  const sinks = [...new Set(differences.map(({ sink }) => sink.node))].join(', ');
  return `${count(differences.length, 'name')} on ${sinks} from ${source.node}, such as ${differences[0]?.path}`;
}
