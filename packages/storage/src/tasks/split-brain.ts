import { count, fault, minuteMs } from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import { isHealing } from './healing.ts';
import type { StorageTaskPorts } from './ports.ts';

/** Finds split-brains that failed writes have left on this brick. The fault starts a comparison, which repairs them. */
export const watchSplitBrain = (ports: StorageTaskPorts): Task => ({
  name: 'split-brain',
  // Without its quorum, the volume refuses intact files, too.
  isNeeded: (view) => isHealing(ports, view),
  // Most heals are over by then.
  firstAfterMs: minuteMs / 4,
  everyMs: minuteMs / 4,
  timeoutMs: 15 * minuteMs,
  run: async () => {
    const removedPaths = await ports.brick.removeWithoutGfid(() =>
      ports.actions.permits('entry-delete'),
    );
    if (removedPaths.length > 0)
      ports.actions.record(
        'entry-delete',
        `removed from the brick, because empty and without a GFID or its link: ${removedPaths.join(', ')}`,
      );
    const files = await ports.brick.findSplitBrains();
    if (files.length === 0) return {};
    const what = `the volume has ${count(files.length, 'file')} in split-brain, such as ${files[0]}`;
    const remedy =
      'wait for the repair by the agent. If it stays so, see "krillmanager compare-copies"';
    return { faults: [fault('copies-differ', what, remedy)] };
  },
});
