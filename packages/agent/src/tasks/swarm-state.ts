import { fault, managersFor, membersOnly, minuteMs } from '@krillmanager/core';
import { seenWithinMs } from '../cluster/peer-table.ts';
import { hasSettings, settingsOf } from '../reconcile/view.ts';
import type { Task } from './task.ts';
import { backOff, failsAs } from './task.ts';
import type { TaskPorts } from './task-ports.ts';

const outdated = fault(
  'swarm-state-outdated',
  "dockerd crashes, because its Raft log does not match the leader's: a server was reverted",
  'start the other managers: this node rejoins the Swarm by itself once they have a quorum',
);

/** The dockerd of a reverted manager crashes at each start. Without its state, the loop rejoins the Swarm. */
export const repairSwarmState = ({
  raftState,
  link,
  say,
}: Pick<TaskPorts, 'raftState' | 'link' | 'say'>): Task => ({
  name: 'swarm-state',
  roles: membersOnly,
  everyMs: 5000,
  deadlineMs: 10 * minuteMs,
  isNeeded: (view) => hasSettings(view) && view.containers === null,
  retryMs: backOff(5000, minuteMs),
  run: async (view) => {
    if (!(await raftState.hasCrashed())) return;
    // A manager says so only while it has a leader. One alone may not have noticed the crash yet.
    const managers = Object.values(link.seen().nodes).filter(
      (node) => node?.manager && node.seenMs < seenWithinMs,
    );
    const settings = settingsOf(view);
    const hasQuorum = managers.length > managersFor(settings, settings.nodes.length) / 2;
    say(
      `dockerd has crashed on its Raft log: starting it ${hasQuorum ? 'without' : 'with'} its Swarm state`,
    );
    await raftState.restart(hasQuorum);
    return hasQuorum ? {} : { faults: [outdated] };
  },
  explain: (failure) =>
    failsAs('swarm-state-outdated', `${outdated.what}: `, outdated.todo)(failure),
});
