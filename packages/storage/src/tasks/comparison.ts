// Schedules the comparison of all bricks, which finds and repairs corrupt files that GlusterFS does not notice.
import {
  count,
  dayMs,
  type Fault,
  type FaultCode,
  fault,
  hourMs,
  isFresh,
  minuteMs,
} from '@krillmanager/core';
import { backOff, failsAfter, hasSettings, type NodeView, type Task } from '@krillmanager/tasks';
import { type Comparison, readComparison, recordComparison } from '../compare/comparison-record.ts';
import { compareBricksJob } from '../jobs.ts';
import type { StorageTaskPorts } from './ports.ts';

/** A damaged brick may cause these faults. They start a comparison at once. */
const symptoms: readonly FaultCode[] = [
  'volume-file-stale',
  'volume-unreadable',
  'record-damaged',
  'volume-copies-missing',
  'nothing-new',
  'krill-not-publishing',
  'krill-ends',
  'data-damaged',
  // A backup reads old commands, which the daily comparison may not reach for weeks.
  'backup-fails',
  'copies-differ',
  'copies-not-healing',
];

/** One agent compares the bricks once a day, and any agent does if it has a symptom. */
export function comparisonTasks({
  local,
  clock,
  jobs,
  brick,
  isDegraded,
  actions,
  collectEvents,
  state,
}: StorageTaskPorts): readonly Task[] {
  let lastComparison: Comparison | null = null;
  let isRepairDue = false;
  const hasReplicas = (view: NodeView): boolean =>
    hasSettings(view) && (state.storage.replicaCount ?? 0) > 1;
  // While a brick is absent, the task "survivors" compares the others.
  const canCompare = (view: NodeView): boolean => hasReplicas(view) && state.storage.allRun;
  const activeSymptoms = (): readonly FaultCode[] =>
    symptoms.filter((symptom) => state.nodeFaults.some(({ code }) => code === symptom));
  const hasSymptom = (): boolean => activeSymptoms().length > 0;
  // Backups mostly fail for other reasons, such as a full disk, and may do so for weeks.
  const longestPauseMs = (): number =>
    activeSymptoms().every((code) => code === 'backup-fails') ? dayMs : hourMs;

  const awaitsHeal = async (): Promise<boolean> =>
    lastComparison?.awaitsHeal === true &&
    (state.storage.bricks?.healPending !== 0 || Boolean((await brick.report())?.aheadOf?.length));

  const compare = async (daily: boolean): Promise<undefined> => {
    const mayRepair = actions.permits('file-replace', { isDue: false });
    // The job's event counts against the action's budget, so it is collected at once.
    const { differing } = await jobs
      .run(compareBricksJob, { daily, mayRepair })
      .finally(collectEvents);
    isRepairDue = !mayRepair && differing.some(({ odd }) => odd !== null);
    lastComparison = await readComparison(local);
  };
  // The operator may have repaired the files since.
  const awaitsPermit = (): boolean =>
    isRepairDue && Boolean(lastComparison?.differing?.length) && !actions.permits('file-replace');
  // A comparison fails while a brick is incomplete or behind, which is a fault of its own.
  const explain = failsAfter(7 * dayMs, 'comparison');

  const reportTask: Task = {
    name: 'comparison-result',
    everyMs: 5000,
    isNeeded: hasReplicas,
    run: async () => {
      lastComparison = await readComparison(local);
      // The bricks of a new cluster are equal.
      if (lastComparison === null) await recordComparison(local, { atMs: clock.now() });
      const { atMs = 0, mended: repaired = [], differing = [] } = lastComparison ?? {};
      const isRecentRepair = repaired.length > 0 && isFresh(clock.now() - atMs, dayMs);
      return {
        faults: differing.length > 0 ? [differenceFault(differing)] : [],
        notes: isRecentRepair ? [repairNote(repaired)] : [],
      };
    },
  };

  const dailyTask: Task = {
    name: 'comparison',
    runsOn: 'lowest-address',
    everyMs: () => (lastComparison?.awaitsHeal ? 0 : dayMs),
    timeoutMs: 2 * hourMs,
    isNeeded: async (view) =>
      canCompare(view) && lastComparison !== null && !hasSymptom() && !(await awaitsHeal()),
    doneAtMs: () => lastComparison?.atMs ?? null,
    retryMs: backOff(minuteMs, hourMs),
    run: () => compare(true),
    explain,
  };

  const symptomTask: Task = {
    name: 'comparison-for-symptom',
    everyMs: (runs) => backOff(minuteMs / 2, longestPauseMs())(runs),
    timeoutMs: 2 * hourMs,
    isNeeded: (view) => canCompare(view) && hasSymptom() && !isDegraded() && !awaitsPermit(),
    // Most symptoms also pass by themselves. A file about which the bricks disagree may keep Krill down.
    firstAfterMs: () => (activeSymptoms().includes('volume-file-stale') ? 0 : minuteMs / 4),
    retryMs: backOff(minuteMs / 2, hourMs),
    run: () => compare(false),
    explain,
  };
  return [reportTask, dailyTask, symptomTask];
}

function repairNote(repaired: NonNullable<Comparison['mended']>): string {
  const nodes = [...new Set(repaired.map(({ node }) => node))].join(', ');
  const cause = repaired.every(({ isSplit }) => isSplit)
    ? ', which a power cut or a crash had left in split-brain'
    : ': check the disk there';
  return `the other replicas have replaced ${count(repaired.length, 'file')} of the brick on ${nodes}${cause}`;
}

const differenceFault = (differing: readonly string[]): Fault =>
  fault(
    'copies-differ',
    `the bricks differ in ${count(differing.length, 'file')}, such as ${differing[0]}`,
    'make a backup on each node with a brick. Then see "krillmanager compare-copies"',
  );
