import type { Task } from '@krillmanager/tasks';
import { type Some, tryTasks as tryAnyTasks } from '@krillmanager/tasks/testing/try-tasks';
import { healthReadings } from '../readings.ts';
import type { HealthTaskPorts } from '../task-ports.ts';

/** `tryTasks` with the readings of this package. */
export const tryTasks = (
  make: (ports: HealthTaskPorts) => Task | readonly Task[],
  given: Some<HealthTaskPorts> = {},
) => {
  const tried = tryAnyTasks(make, { ...healthReadings(), ...given });
  Object.assign(tried.actions, { awaitPeers: () => undefined });
  return tried;
};
