// Detects a brick that was reverted to a snapshot, by the stamps (rising numbers) that the bricks exchange.
import { type Fault, fault, minuteMs, paths } from '@krillmanager/core';
import { hasSettings, heartbeatTimeoutMs, settingsOf, type Task } from '@krillmanager/tasks';
import type { StorageTaskPorts } from './ports.ts';

export const revertTasks = ({
  served,
  local,
  link,
  reverts,
}: StorageTaskPorts): readonly Task[] => [
  {
    name: 'brick-stamps',
    everyMs: minuteMs,
    timeoutMs: 15 * minuteMs,
    isNeeded: (view) => hasSettings(view) && settingsOf(view).nodes.length > 1,
    // A revert is found only if the stamps have risen since the snapshot. A node that returns may be reverted.
    dependsOn: async () =>
      JSON.stringify([
        await served.rrdp(),
        Object.values(link.seen().nodes).map((node) => node && node.seenMs < heartbeatTimeoutMs),
      ]),
    run: async () => void (await reverts.check()),
  },
  {
    name: 'outvoted-data',
    everyMs: 10_000,
    run: async () => ({ faults: (await local.list(paths.outvoted)).map(outvotedFault) }),
  },
];

const outvotedFault = (name: string): Fault =>
  fault(
    'brick-outvoted',
    'the other nodes were reverted, and accepted changes while this one was down: Krill lacks the changes since their snapshot',
    `get them back with "krillmanager restore ${paths.outvoted}/${name}" on this node, or go on without them with "krillmanager reissue". Then remove that directory`,
  );
