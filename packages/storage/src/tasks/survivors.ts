import { count, type Fault, type FaultCode, fault, hourMs, minuteMs } from '@krillmanager/core';
import type { NodeView, Task } from '@krillmanager/tasks';
import { backOff, failsAfter, hasSettings, selfOf } from '@krillmanager/tasks';
import { removeOrphansJob, repairSurvivorsJob } from '../jobs.ts';
import { describeDoubts } from '../survivors/describe-doubt.ts';
import type { SurvivorResult } from '../survivors/repair-survivors.ts';
import { hasSurvivors } from '../survivors/running-bricks.ts';
import { isHealing } from './healing.ts';
import type { StorageTaskPorts } from './ports.ts';

/** A file that the running bricks disagree on may cause these faults. */
const symptoms: readonly FaultCode[] = [
  'volume-file-stale',
  'volume-unreadable',
  'volume-no-writes',
  'record-damaged',
  'krill-not-publishing',
  'krill-ends',
  'data-damaged',
];

/** An unresolved difference may last for weeks. Reading the bricks then takes 5 % of the time at most. */
const pauseAfter = (runMs: number): number => Math.min(hourMs, Math.max(minuteMs, 20 * runMs));

/**
 * While a brick is absent, each node with a running brick compares the running ones: when they
 * change, and every hour. Any node does so while it has a symptom.
 */
export function keepSurvivorsEqual(ports: StorageTaskPorts): Task {
  const { actions, jobs, state, survivors } = ports;
  let runningNodes: readonly string[] = [];
  let pauseMs = hourMs;
  const hasSymptom = (): boolean =>
    ports.state.nodeFaults.some(({ code }) => symptoms.some((symptom) => symptom === code));

  const isNeeded = async (view: NodeView): Promise<boolean> => {
    const { allRun, health } = state.storage;
    // This spares a healthy cluster the query.
    if (!hasSettings(view) || (allRun && health !== 'down' && !ports.isDegraded())) return false;
    const bricks = await survivors.find();
    const formerNodes = runningNodes;
    runningNodes = [...bricks.running.keys()];
    // After a change, false resets the task's state and delays.
    if (formerNodes.join() !== runningNodes.join()) return false;
    return hasSurvivors(bricks) && (runningNodes.includes(selfOf(view) ?? '') || hasSymptom());
  };

  return {
    name: 'survivors',
    isNeeded,
    // One node after the other, so that the later ones find the work done.
    firstAfterMs: (_runs, view) => 10_000 * (1 + runningNodes.indexOf(selfOf(view) ?? '')),
    everyMs: () => (hasSymptom() ? minuteMs : pauseMs),
    retryMs: backOff(10_000, minuteMs),
    timeoutMs: 2 * hourMs,
    run: async () => {
      // A reverted brick has to be marked first, or it could become the source.
      await ports.reverts.check();
      const mayRepair = actions.permits('survivor-repair', { isDue: false });
      const startedAtMs = ports.monotonicMs();
      // The job's event counts against the action's budget, so it is collected at once.
      const result = await jobs.run(repairSurvivorsJob, { mayRepair }).finally(ports.collectEvents);
      // Retry soon after a null result, too: the other nodes may just be getting this release.
      const isSettled = result?.isSettled === true && result.doubts.length === 0;
      pauseMs = isSettled ? hourMs : pauseAfter(ports.monotonicMs() - startedAtMs);
      if (result === null) return {};
      const isHeldBack = !mayRepair && result.due.length > 0 && !actions.permits('survivor-repair');
      return { faults: faultsOf(result, isHeldBack) };
    },
    explain: failsAfter(5 * minuteMs, 'survivors'),
  };
}

function faultsOf(result: SurvivorResult, isHeldBack: boolean): readonly Fault[] {
  const { due } = result;
  const doubt = describeDoubts(result);
  if (doubt !== null) return [fault('survivors-differ', doubt.what, doubt.todo)];
  if (!isHeldBack) return [];
  return [
    fault(
      'survivors-differ',
      `a brick is absent, and the running ones differ in ${count(due.length, 'path')}, such as ${due[0]?.path}: their repair is paused, or over its budget`,
      'end a pause with "krillmanager resume". See the earlier repairs in "krillmanager events"',
    ),
  ];
}

/** Removes what keeps a heal from ever ending: orphaned directories, and demands that GlusterFS has skipped. */
export const removeOrphans = (ports: StorageTaskPorts): Task => ({
  name: 'orphans',
  isNeeded: (view) => isHealing(ports, view),
  // Most heals are over by then.
  firstAfterMs: 2 * minuteMs,
  everyMs: backOff(minuteMs, hourMs),
  retryMs: backOff(minuteMs, hourMs),
  timeoutMs: 2 * hourMs,
  run: async () => {
    if (!ports.actions.permits('orphan-remove', { isDue: false })) return;
    await ports.reverts.check();
    await ports.brick.renewFullHeals();
    const removedPaths = await ports.jobs.run(removeOrphansJob, undefined);
    if (removedPaths.length > 0)
      ports.actions.record(
        'orphan-remove',
        `removed from the brick, because all other bricks have deleted it: ${removedPaths.slice(0, 10).join(', ')}`,
      );
  },
  // A heal that does not end is a fault of its own.
  explain: () => ({}),
});
