import type { Task } from '@krillmanager/tasks';
import { type Some, tryTasks as tryAnyTasks } from '@krillmanager/tasks/testing/try-tasks';
import type { View } from '../../reconcile/view.ts';
import { type AgentState, newAgentState } from '../state.ts';
import type { TaskPorts } from '../task-ports.ts';

/** `tryTasks` with the agent's whole state. */
export const tryTasks = (
  make: (ports: TaskPorts & { readonly state: AgentState }) => Task<View> | readonly Task<View>[],
  given: Some<TaskPorts> = {},
) => {
  const tried = tryAnyTasks(make, { state: newAgentState(), ...given });
  Object.assign(tried.actions, { awaitPeers: () => undefined });
  return tried;
};
