/**
 * Detects a Swarm manager that no longer replicates the Raft log, and makes it rejoin the Swarm. If a majority of the
 * managers is reverted to older snapshots, it can elect a leader that lacks entries which another manager has
 * committed. Raft never truncates those, so that manager stops replicating for good. It still answers the leader's
 * heartbeats, and Docker calls it reachable. If one more manager is lost, the leader stays but commits nothing, and
 * Krill cannot fail over.
 */
import { type Fault, fault, minuteMs, type Replication } from '@krillmanager/core';
import { managerCountFor } from '@krillmanager/plan';
import { hasSettings, type NodeView, settingsOf, type Task } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';
import { mayLeaveSwarm, otherManagers, resetSwarm } from './may-leave-swarm.ts';

const notReplicated = fault(
  'swarm-not-replicated',
  "this manager does not replicate the Swarm's state, so the Swarm cannot spare another manager",
  'keep the other managers running: this node rejoins the Swarm by itself, unless automatic repairs are paused',
);

const leaderRefuses = fault(
  'swarm-no-leader',
  "Docker Swarm's leader accepts no change, so Krill cannot fail over",
  'start the managers that are down. Only if they are lost for good, run "krillmanager recover"',
);

/** One update may be refused because of an election, or because another one came first. */
const refusalsBeforeFault = 3;
/** About a minute, in which a slow manager catches up and the others make their own test. */
const missesBeforeRejoin = 4;

/** The latest run of tests with the same outcome. */
interface Streak {
  readonly outcome: Replication;
  readonly times: number;
  readonly faults: readonly Fault[];
}

const healthy: Streak = { outcome: 'replicated', times: 0, faults: [] };

function extendStreak(former: Streak, outcome: Replication): Streak {
  if (outcome === 'replicated') return healthy;
  const times = outcome === former.outcome ? former.times + 1 : 1;
  if (outcome === 'missed') return { outcome, times, faults: [notReplicated] };
  // A refusal says nothing about this manager's replica, so it clears no fault.
  return { outcome, times, faults: times < refusalsBeforeFault ? former.faults : [leaderRefuses] };
}

/** A test commits a change, and is `missed` if it does not arrive here. It grows Raft's log, so it is rare at rest. */
export function checkSwarmReplication(ports: TaskPorts): Task {
  const { swarm, link, actions } = ports;
  let streak = healthy;

  const rejoin = async (view: NodeView): Promise<void> => {
    if (!(await mayLeaveSwarm(view, ports)) || !actions.permits('swarm-reset')) return;
    actions.record(
      'swarm-reset',
      "this manager does not replicate the Swarm's state: leaving the Swarm, to rejoin it",
    );
    streak = healthy;
    await resetSwarm(view, ports);
  };

  return {
    name: 'swarm-replication',
    everyMs: () => (streak.outcome === 'replicated' ? 10 * minuteMs : 10_000),
    isNeeded: (view) => {
      const isNeeded = isOneOfSeveralManagers(view) && view.swarm?.problem === null;
      // Misses under an earlier leader must not count towards a rejoin.
      if (!isNeeded) streak = healthy;
      return isNeeded;
    },
    // The others may have been reverted so quickly that this node never saw itself without a leader.
    dependsOn: () => otherManagers(link).join(),
    run: async (view) => {
      streak = extendStreak(streak, await swarm.tryReplication(view.swarm?.nodeId ?? ''));
      const { outcome, times, faults } = streak;
      if (outcome === 'missed' && times >= missesBeforeRejoin) await rejoin(view);
      return { faults };
    },
  };
}

function isOneOfSeveralManagers(view: NodeView): boolean {
  if (!hasSettings(view) || view.swarm?.state !== 'active' || !view.swarm.manager) return false;
  const settings = settingsOf(view);
  return managerCountFor(settings, settings.nodes.length) > 1;
}
