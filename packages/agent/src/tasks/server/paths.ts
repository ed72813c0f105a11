/**
 * Checks and repairs the owners and modes of our files. A table lists our paths, one per row. Each row is checked every
 * minute, which costs one system call. A walk is a child process that also checks all files below these paths, and
 * makes the repairs. It runs if a row is wrong, if a service fails, and once a day.
 */
import {
  allRoles,
  count,
  dayMs,
  describeBudget,
  type Fault,
  type FaultCode,
  fault,
  hourMs,
  isFresh,
  minuteMs,
} from '@krillmanager/core';
import type { PermissionReport, Tally } from '@krillmanager/host';
import { hasSettings, type NodeView, type Task } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';
import { checkFacts } from './server-checks.ts';

/** Faults that a single file with a wrong owner can cause. */
const symptoms: readonly FaultCode[] = [
  'krill-ends',
  'krill-not-publishing',
  'data-damaged',
  'nothing-new',
];

/** The first walk waits, because a node that starts or upgrades is busy. */
const firstWalkMs = 10 * minuteMs;
const retryWalkMs = 10 * minuteMs;

export function keepPaths(ports: TaskPorts): Task {
  const { actions, monotonicMs } = ports;
  const startedAtMs = monotonicMs();
  let lastWalk: { atMs: number; inputs: string; report: PermissionReport } | null = null;
  let lastRepair: { atMs: number; tally: Tally } | null = null;

  /** A brick that is being filled or healed has files whose owner is not set yet. */
  const hasBrick = async ({ role, mount }: NodeView): Promise<boolean> => {
    const { health, allRun } = ports.state.storage;
    // Beside an absent brick, a heal is pending until that one returns.
    const isSettled = health === 'ok' || (health === 'healing' && !allRun);
    if (role !== 'member' || !mount.answering || !isSettled) return false;
    return (await ports.brick.report())?.complete === true;
  };

  const isWalkDue = (hasWrongRow: boolean, inputs: string): boolean => {
    const hasSymptom = ports.state.nodeFaults.some(({ code }) =>
      symptoms.some((each) => each === code),
    );
    if (lastWalk === null)
      return hasWrongRow || hasSymptom || monotonicMs() - startedAtMs >= firstWalkMs;
    const ageMs = monotonicMs() - lastWalk.atMs;
    // The program that changes our files may still have been running during the last walk.
    if (lastWalk.report.repaired) return true;
    if (hasWrongRow || lastWalk.report.unrepaired)
      return inputs !== lastWalk.inputs || ageMs >= retryWalkMs;
    return ageMs >= (hasSymptom ? hourMs : dayMs);
  };

  return {
    name: 'paths',
    roles: allRoles,
    everyMs: minuteMs,
    timeoutMs: 2 * hourMs,
    // A starting agent assumes a pause, until it has asked the other nodes.
    firstAfterMs: minuteMs / 3,
    retryMs: (failures) => (failures === 0 ? 0 : retryWalkMs),
    // A stalled disk has its own fault, and would keep one of Node's four file threads.
    isNeeded: (view) => hasSettings(view) && !ports.isDegraded(),
    run: async (view) => {
      const scope = { hasBrick: await hasBrick(view) };
      const problems = await ports.server.inspectPaths(scope);
      const wrongRows = problems.filter(({ kind }) => kind === 'permissions');
      const mayRepair = actions.permits('permissions-repair', { isDue: false });
      // If these are unchanged, a walk would fail as the last one did. So it then waits for `retryWalkMs`.
      const inputs = JSON.stringify([wrongRows, scope, mayRepair]);
      if (isWalkDue(wrongRows.length > 0, inputs)) {
        const report = await ports.server.repairPermissions({ ...scope, mayRepair });
        lastWalk = { atMs: monotonicMs(), inputs, report };
        if (report.repaired) {
          lastRepair = { atMs: monotonicMs(), tally: report.repaired };
          actions.record('permissions-repair', `repaired ${describeRepair(report.repaired)}`);
        }
      }
      const otherProblems = problems.filter(({ kind }) => kind !== 'permissions');
      const { faults, notes } = checkFacts(view, { pathProblems: otherProblems });
      const unrepaired = lastWalk?.report.unrepaired;
      const repaired =
        lastRepair && isFresh(monotonicMs() - lastRepair.atMs, dayMs) ? lastRepair.tally : null;
      return {
        faults: [...faults, ...(unrepaired ? [permissionsFault(unrepaired, mayRepair)] : [])],
        notes: [...notes, ...(repaired ? [repairNote(repaired)] : [])],
      };
    },
  };
}

const describeRepair = (tally: Tally): string =>
  `the owner or mode of ${count(tally.count, 'file')} (${tally.example})`;

const repairNote = (tally: Tally): string =>
  `the agent has repaired ${describeRepair(tally)}; find the program that changes our files`;

const permissionsFault = (tally: Tally, mayRepair: boolean): Fault =>
  fault(
    'permissions-wrong',
    `${tally.example}${tally.count > 1 ? `; ${tally.count} files have a wrong owner or mode` : ''}`,
    mayRepair
      ? 'remove that cause: the agent then repairs it'
      : `stop the program that changes it: the agent repairs it at most ${describeBudget('permissions-repair')}, and not during a pause`,
  );
