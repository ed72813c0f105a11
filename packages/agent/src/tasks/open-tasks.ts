import { isPauseOn, type NodeStatus } from '@krillmanager/core';
import { nodeChooser, scheduler, type Writes } from '@krillmanager/tasks';
import { eventCollector } from '../events/collect-events.ts';
import type { View } from '../reconcile/view.ts';
import { publisherMetrics } from '../status/publisher-metrics.ts';
import { addToHistory } from './records/history.ts';
import type { AgentState } from './state.ts';
import type { TaskPorts } from './task-ports.ts';

type SchedulerPorts = Pick<
  TaskPorts,
  'actions' | 'clock' | 'monotonicMs' | 'local' | 'krill' | 'state' | 'warn'
> &
  Writes<AgentState, 'nodeFaults'> & { readonly link: Omit<TaskPorts['link'], 'follow'> };

/**
 * The scheduler of one agent, on a real server or on a simulated one. It has no task before
 * `startTasks`: tasks use the node's status, and that shows what the scheduler has collected.
 */
export function openTasks(ports: SchedulerPorts) {
  const { actions, clock, state } = ports;
  const isChosen = nodeChooser(ports.link, ports.monotonicMs, () => ports.link.health()?.shutOut());
  const { add, poll, findings, metrics } = scheduler<View>([], { ...ports, isChosen });
  return {
    add,
    poll,
    isChosen,
    collectEvents: eventCollector(ports),
    metrics: () => [...metrics(), ...actions.metrics(), ...publisherMetrics(state.publishers)],
    /** What the tasks contribute to the node's status. */
    sources: () => {
      const { faults, notes, status } = findings();
      const { storage, installation } = state;
      const pause = actions.pause();
      return {
        faults: [...faults, ...actions.faults()],
        notes,
        fields: {
          audit: null,
          ...status,
          ...(installation && { installation }),
          ...(pause && isPauseOn(pause, clock.now()) && { pause }),
          servingSinceMs: state.history?.servingSinceMs ?? clock.now(),
        },
        storage: storage.health,
        copyCount: storage.replicaCount,
        foreign: state.peerVerdict.isForeign,
        renewAtMs: state.renewAtMs,
        hold: state.holdReview,
      };
    },
    /** Called with every computed status: keeps its faults, and adds it to the node's history. */
    recordStatus: (status: NodeStatus): void => {
      state.nodeFaults = status.faults ?? [];
      addToHistory(status, ports);
    },
  };
}

export type Tasks = ReturnType<typeof openTasks>;
