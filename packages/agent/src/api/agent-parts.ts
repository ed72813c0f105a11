import { type Fault, fault, type NodeStatus } from '@krillmanager/core';
import type { InstalledRelease } from '@krillmanager/host';
import type { Admission } from '@krillmanager/storage/admission/watch-admission';
import type { revertWatch } from '@krillmanager/storage/reverts/revert-watch';
import { seeLog } from '@krillmanager/tasks';
import type { ClusterLink } from '../cluster/cluster-link.ts';
import type { Automation } from '../events/automation.ts';
import type { Machine } from '../machine/machine.ts';
import type { FailedObservation, Tick } from '../reconcile/loop.ts';
import type { WakeUp } from '../reconcile/wake-up.ts';
import type { ServingWatch } from '../status/serving-watch.ts';
import type { watchFreshness } from '../status/watch-freshness.ts';
import type { Tasks } from '../tasks/all-tasks.ts';
import type { Probes } from '../tasks/probes.ts';
import type { Readings } from '../tasks/readings.ts';

/** The parts of a running agent, from which its routes answer. */
export interface AgentParts {
  readonly machine: Machine & { readonly actions: Automation };
  readonly release: InstalledRelease;
  readonly state: AgentState;
  readonly readings: Readings;
  readonly wakeUp: WakeUp;
  readonly serving: ServingWatch;
  readonly link: ClusterLink;
  readonly admission: Admission;
  readonly reverts: ReturnType<typeof revertWatch>;
  readonly probes: Probes;
  readonly freshness: ReturnType<typeof watchFreshness>;
  readonly tasks: Tasks;
  /** Null before the agent's first observation of its node. */
  readonly status: () => Promise<NodeStatus | null>;
}

/** What the agent knows between two observations. */
export interface AgentState {
  /** The last successful observation. */
  tick: Tick | null;
  /** Why the last observation failed; null if it succeeded. */
  observationFault: Fault | null;
  doing: string;
  portFaults: () => readonly Fault[];
}

export const newAgentState = (): AgentState => ({
  tick: null,
  observationFault: null,
  doing: 'starting',
  portFaults: () => [],
});

export function recordTick(
  state: AgentState,
  result: Tick | FailedObservation,
  doing: string,
): void {
  state.doing = doing;
  state.observationFault =
    result.view === null ? (result.recordFault ?? fault('look-fails', doing, seeLog)) : null;
  if (result.view !== null) state.tick = result;
}
