import { fault, krillPortOf } from '@krillmanager/core';
import { hasSettings, selfOf, settingsOf, type Task } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';

const noReportFault = fault(
  'krill-unchecked',
  "Krill's supervisor has stopped reporting, so the state of Krill is not known",
  'see whether the volume answers here. If it does, run "krillmanager restart krill"',
);

/** An old report of the supervisor must not look like a Krill without problems. */
export function checkKrillReport({ clock, network, krill }: TaskPorts): Task {
  let misses = 0;
  return {
    name: 'krill-report',
    everyMs: 15_000,
    isNeeded: hasSettings,
    run: async (view) => {
      const self = selfOf(view);
      const isMissing =
        self !== null &&
        !(await krill.hasFreshTroubles(clock.now())) &&
        (await network.answers(self, krillPortOf(settingsOf(view))));
      misses = isMissing ? misses + 1 : 0;
      // Two misses are tolerated: no report is fresh just after Krill's start, or after a jump of the clock.
      return misses > 2 ? { faults: [noReportFault] } : {};
    },
  };
}
