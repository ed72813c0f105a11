import type { View } from '@krillmanager/agent/reconcile/view';
import { hasSettings } from '@krillmanager/agent/reconcile/view';
import type { TaskPorts } from '@krillmanager/agent/tasks/task-ports';
import {
  count,
  dayMs,
  type Fault,
  type FaultCode,
  fault,
  hourMs,
  isFresh,
  membersOnly,
  minuteMs,
} from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import { backOff, failsAfter } from '@krillmanager/tasks';
import type { Comparison } from '../compare/comparison-record.ts';
import { readComparison, recordComparison } from '../compare/comparison-record.ts';

/** A damaged copy may cause these. They do not have to wait for the next day. */
const symptoms: readonly FaultCode[] = [
  'volume-file-stale',
  'volume-unreadable',
  'record-damaged',
  'volume-copies-missing',
  'nothing-new',
  'krill-not-publishing',
  'krill-ends',
  'data-damaged',
  'copies-differ',
  'copies-not-healing',
];

/** One agent compares the bricks once a day, and any agent does if it has a symptom. */
export function comparisonTasks({
  local,
  clock,
  compareCopies,
  brick,
  link,
  shared,
}: Pick<
  TaskPorts,
  'local' | 'clock' | 'compareCopies' | 'brick' | 'link' | 'shared'
>): readonly Task[] {
  let last: Comparison | null = null;
  const hasReplicas = (view: View): boolean =>
    hasSettings(view) && (shared.storage.copyCount ?? 0) > 1;
  const hasSymptom = (): boolean =>
    shared.faults.some(({ code }) => symptoms.some((each) => each === code));

  const awaitsHeal = async (): Promise<boolean> =>
    last?.awaitsHeal === true &&
    (shared.storage.copies?.healPending !== 0 || Boolean((await brick.report())?.aheadOf?.length));

  const report: Task = {
    name: 'comparison-result',
    roles: membersOnly,
    everyMs: 5000,
    deadlineMs: 5 * minuteMs,
    isNeeded: hasReplicas,
    run: async () => {
      last = await readComparison(local);
      // The bricks of a new cluster are equal.
      if (last === null) await recordComparison(local, { atMs: clock.now() });
      const { atMs = 0, mended = [], differing = [] } = last ?? {};
      const isNews = mended.length > 0 && isFresh(clock.now() - atMs, dayMs);
      return {
        faults: differing.length > 0 ? [differs(differing)] : [],
        notes: isNews ? [repairNote(mended)] : [],
      };
    },
  };

  const daily: Task = {
    name: 'comparison',
    roles: membersOnly,
    everyMs: () => (last?.awaitsHeal ? 0 : dayMs),
    deadlineMs: 2 * hourMs,
    isNeeded: async (view) =>
      hasReplicas(view) &&
      last !== null &&
      link.polls(view) &&
      !hasSymptom() &&
      !(await awaitsHeal()),
    doneAtMs: () => last?.atMs ?? null,
    retryMs: backOff(minuteMs, hourMs),
    run: async () => {
      const beforeMs = last?.atMs;
      const { stderr } = await compareCopies();
      last = await readComparison(local);
      if (last?.atMs === beforeMs) throw new Error(/✗ (.*)/.exec(stderr)?.[1] ?? stderr.trim());
    },
    // It fails while a brick is down, which is a fault of its own, or drained.
    explain: failsAfter(7 * dayMs, 'comparison'),
  };

  const forSymptom: Task = {
    name: 'comparison-for-symptom',
    roles: membersOnly,
    everyMs: backOff(minuteMs / 2, hourMs),
    deadlineMs: 2 * hourMs,
    isNeeded: (view) => hasReplicas(view) && hasSymptom() && !shared.isDegraded,
    firstAfterMs: minuteMs / 4,
    retryMs: backOff(minuteMs / 2, hourMs),
    run: async () => void (await compareCopies()),
  };
  return [report, daily, forSymptom];
}

function repairNote(mended: NonNullable<Comparison['mended']>): string {
  const nodes = [...new Set(mended.map(({ node }) => node))].join(', ');
  return `the other replicas have replaced ${count(mended.length, 'file')} of the brick on ${nodes}: check the disk there`;
}

const differs = (differing: readonly string[]): Fault =>
  fault(
    'copies-differ',
    `the bricks differ in ${count(differing.length, 'file')}, such as ${differing[0]}`,
    'make a backup on each node with a brick. Then see "krillmanager compare-copies"',
  );
