/**
 * Makes the running bricks equal while a brick is absent. GlusterFS heals only with all bricks, and
 * refuses each name that too few of them have.
 *
 * It surveys (lists) the bricks, plans, changes them, and surveys again, until the plan is empty. An area is a top
 * directory of the volume. If Krill's data may go back, Krill is ordered to reissue its manifests.
 *
 * Invariant: Krill's area is changed only while this process holds Krill's locks, and by a survey
 * that began under them. The exception is the lock files themselves: if the volume refuses them, no Krill runs.
 */
import { randomUUID } from 'node:crypto';
import {
  type Clock,
  count,
  type Ip,
  isPaused,
  UserError,
  type VolumeFiles,
} from '@krillmanager/core';
import { leaveEvent, readPause } from '@krillmanager/host';
import { orderReissue } from '@krillmanager/plan';
import type { JobContext } from '@krillmanager/tasks';
import { settleMs } from '../brick/find-differences.ts';
import { recordComparison } from '../compare/comparison-record.ts';
import { clearOutdatedMarks, repairArea } from './change-survivors.ts';
import { type AreaRepair, planRepair, type RepairPlan } from './plan-repair.ts';
import {
  isReissueDue,
  isUnfinished,
  recordOfProgress,
  recordRepairs,
  updateRecords,
} from './record-decisions.ts';
import { type LockContext, repairLocks } from './repair-locks.ts';
import { hasSurvivors, type RunningBricks } from './running-bricks.ts';
import { type SurveyPorts, surveyBricks } from './survey-bricks.ts';
import type { Bricks } from './survivor.ts';

type Machine = LockContext['machine'] &
  SurveyPorts & { readonly clock: Clock; readonly files: Pick<VolumeFiles, 'write'> };

export type SurvivorContext = JobContext<Machine> & Pick<LockContext, 'lockCluster'>;

export interface SurvivorResult extends Pick<RepairPlan, 'doubts' | 'holdings'> {
  /** The entries that were replaced, with the nodes of their bricks. */
  readonly repaired: readonly { readonly node: Ip; readonly path: string }[];
  /** The entries that still have to be replaced. */
  readonly due: readonly { readonly node: Ip; readonly path: string }[];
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

/**
 * A repair takes seven rounds: to confirm, to stop Krill, to restore, to copy, to verify, to clear the
 * marks, and to confirm that they are cleared. Refused locks take more.
 */
const maxRounds = 11;

const nothingToDo: SurvivorResult = {
  repaired: [],
  due: [],
  doubts: [],
  holdings: [],
  losesChanges: false,
  isSettled: true,
};

/** @returns null if no brick is absent for all nodes, the others have no quorum, or one is barred */
export async function repairSurvivors(
  context: SurvivorContext,
  { mayRepair, from }: Options,
): Promise<SurvivorResult | null> {
  const { machine, log } = context;
  const runningBricks = await machine.survivors.find();
  if (!hasSurvivors(runningBricks)) return null;
  log(`Reading the bricks on ${[...runningBricks.running.keys()].join(', ')} …`);
  const heldLocks = repairLocks(context);
  const change = heldLocks.whileHeld(machine.survivors.change);
  const survey = () => surveyBricks(machine, runningBricks, mayRepair ? change : null);
  const reissue = () =>
    orderReissue({ id: randomUUID(), atMs: machine.clock.now() }, machine.files);
  let bricks = await survey();
  if (bricks === null) return null;
  if (isEmpty(planRepair(bricks.survivors, bricks.survivors, from)) && !isUnfinished(bricks))
    return nothingToDo;

  // A repair refers to its whole survey, so only its summary is kept.
  const finishedRepairs: RepairSummary[] = [];
  let repairedInRound = Number.NaN;
  try {
    for (let round = 1; ; round += 1) {
      const [earlierSurvey, atMs]: readonly [Bricks, number] = [bricks, machine.clock.now()];
      await machine.clock.sleep(settleMs);
      bricks = await survey();
      if (bricks === null) return null;
      const plan = planRepair(earlierSurvey.survivors, bricks.survivors, from);
      const { repairs, doubts, holdings, outdatedPaths } = plan;
      const isSettled = repairs.length === 0 && outdatedPaths.length === 0;
      const update = mayRepair ? recordOfProgress(bricks, plan, atMs) : {};
      // Krill's area is repaired: order the reissue before the record of it is cleared.
      if (update.isReissueDue === false && isReissueDue(bricks)) await reissue();
      await updateRecords(bricks, update, change);
      if (plan.isKrillEqual) await heldLocks.releaseKrill();
      // A repair's own marks count as outdated only in the second survey after it.
      const isFinished = isSettled && !heldLocks.holdsKrill() && round !== repairedInRound + 1;
      if (isFinished || !mayRepair || round === maxRounds)
        return {
          ...resultOf(finishedRepairs, repairs.map(summarise)),
          doubts,
          holdings,
          isSettled,
        };
      const dueRepairs = await heldLocks.prepare(bricks, repairs);
      if (dueRepairs === null) continue;
      await requireSameBricks(machine, runningBricks);
      if (finishedRepairs.length === 0 && dueRepairs.length > 0)
        await announce(machine, dueRepairs, from);
      // The reissue is ordered now, in case the repair is interrupted. The volume may still refuse the order's file.
      if (await recordRepairs(bricks, dueRepairs, from, change))
        await reissue().catch(() => undefined);
      for (const repair of dueRepairs) {
        log(`Repairing ${describe(repair)} …`);
        await repairArea(bricks, repair, change);
        const isRestoration = repair.restorations.length > 0;
        finishedRepairs.push(summarise(isRestoration ? { ...repair, differences: [] } : repair));
        repairedInRound = round;
      }
      if (outdatedPaths.length > 0) await clearOutdatedMarks(earlierSurvey, outdatedPaths, change);
      // Beside the former survey, a restored name would look like a write under way. A sink with an
      // outdated version of it would then count as equal, and no longer be blamed.
      if (dueRepairs.some(({ restorations }) => restorations.length > 0)) bricks = await survey();
      if (bricks === null) return null;
    }
  } finally {
    await heldLocks.release();
  }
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

const isEmpty = ({ repairs, doubts, outdatedPaths }: RepairPlan): boolean =>
  [repairs, doubts, outdatedPaths].every(({ length }) => length === 0);

interface RepairSummary {
  readonly entries: SurvivorResult['repaired'];
  readonly losesChanges: boolean;
}

const summarise = (repair: AreaRepair): RepairSummary => ({
  entries: [
    ...repair.restorations.map(({ path }) => ({ node: repair.source.node, path })),
    ...repair.differences.map(({ sink, path }) => ({ node: sink.node, path })),
  ],
  losesChanges: repair.losesChanges,
});

const resultOf = (finishedRepairs: readonly RepairSummary[], due: readonly RepairSummary[]) => ({
  repaired: finishedRepairs.flatMap(({ entries }) => entries),
  due: due.flatMap(({ entries }) => entries),
  losesChanges: [...finishedRepairs, ...due].some(({ losesChanges }) => losesChanges),
});

function describe({ source, restorations, differences, overruledPaths }: AreaRepair): string {
  const [firstRestoration] = restorations;
  if (firstRestoration !== undefined)
    return `${count(restorations.length, 'missing name')} on ${source.node} from ${firstRestoration.sink.node}, such as ${firstRestoration.path}`;
  if (differences.length === 0) return `the marks of ${overruledPaths[0]} from ${source.node}`;
  const sinks = [...new Set(differences.map(({ sink }) => sink.node))].join(', ');
  return `${count(differences.length, 'path')} on ${sinks} from ${source.node}, such as ${differences[0]?.path}`;
}
