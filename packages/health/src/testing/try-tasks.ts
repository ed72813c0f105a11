import type { Task } from '@krillmanager/tasks';
import { type Some, tryTasks as tryAnyTasks } from '@krillmanager/tasks/testing/try-tasks';
import { newHealthState } from '../state.ts';
import type { HealthTaskPorts } from '../task-ports.ts';

/** `tryTasks` with the state of this package. */
export const tryTasks = (
  make: (ports: HealthTaskPorts) => Task | readonly Task[],
  given: Some<HealthTaskPorts> = {},
) => {
  const tried = tryAnyTasks(make, { state: newHealthState(), ...given });
  Object.assign(tried.actions, { awaitPeers: () => undefined });
  return tried;
};
