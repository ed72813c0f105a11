import { fault, minuteMs } from '@krillmanager/core';
import { backOff, failsAs, hasSettings, type NodeView, type Task } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';
import { isQuorum, mayLeaveSwarm, otherManagers, resetSwarm } from './may-leave-swarm.ts';

const outdatedStateFault = fault(
  'swarm-state-outdated',
  "dockerd crashes, because its Raft log does not match the leader's: a server was reverted",
  'start the other managers: this node rejoins the Swarm by itself once they have a quorum',
);

const waitingAdvice = 'its repair waits for the end of a pause, or for its budget';

/** Longer than an election. */
const leaderlessMs = 90_000;

/**
 * After a server is reverted to an older disk snapshot, its Swarm state may not fit the others'. These tasks discard
 * this node's state if the other managers have a quorum. The agent's loop then rejoins the Swarm.
 */
export function repairSwarmState(ports: TaskPorts): readonly Task[] {
  const { containers, link, actions, docker } = ports;

  // Remembers Docker's data root, because a crashed dockerd cannot be asked for it.
  const saveRoot: Task = {
    name: 'docker-root',
    everyMs: 10 * minuteMs,
    isNeeded: (view) => hasSettings(view) && view.containers !== null,
    run: async () => void (await docker.raftState.saveRoot((await containers.info()).rootDir)),
  };

  const restartAfterCrash: Task = {
    name: 'swarm-state',
    everyMs: 5000,
    timeoutMs: 10 * minuteMs,
    isNeeded: (view) => hasSettings(view) && view.containers === null,
    // After a boot, this waits for the first heartbeats.
    firstAfterMs: 3000,
    retryMs: backOff(5000, minuteMs),
    run: async (view) => {
      if (!(await docker.raftState.hasCrashed())) return;
      const hasQuorum = isQuorum(otherManagers(link), view);
      const action = hasQuorum ? 'swarm-reset' : 'docker-restart';
      if (!actions.permits(action))
        return { faults: [{ ...outdatedStateFault, todo: waitingAdvice }] };
      actions.record(
        action,
        `dockerd has crashed on its Raft log: starting it ${hasQuorum ? 'without' : 'with'} its Swarm state`,
      );
      await docker.raftState.restart(hasQuorum);
      return hasQuorum ? {} : { faults: [outdatedStateFault] };
    },
    explain: failsAs(
      'swarm-state-outdated',
      `${outdatedStateFault.what}: `,
      outdatedStateFault.todo,
    ),
  };

  // After a revert, the other managers may know this one by another Swarm id.
  const rejoinIfLeaderless: Task = {
    name: 'swarm-left-out',
    everyMs: leaderlessMs,
    timeoutMs: 10 * minuteMs,
    isNeeded: (view) => hasSettings(view) && lacksLeader(view) && mayLeaveSwarm(view, ports),
    firstAfterMs: leaderlessMs,
    run: async (view) => {
      if (!actions.permits('swarm-reset')) return;
      actions.record(
        'swarm-reset',
        'only this node has no Swarm leader: leaving the Swarm, to rejoin it',
      );
      await resetSwarm(view, ports);
    },
  };
  return [saveRoot, restartAfterCrash, rejoinIfLeaderless];
}

const lacksLeader = ({ swarm }: NodeView): boolean =>
  swarm?.state === 'pending' ||
  (swarm?.state === 'active' && swarm.manager && swarm.problem !== null);
