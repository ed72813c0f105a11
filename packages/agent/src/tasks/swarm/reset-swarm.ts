import { stopKrillHere } from '@krillmanager/storage/survivors/stop-krill-here';
import type { NodeView } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';
import { mayLeaveSwarm } from './may-leave-swarm.ts';

export type ResetPorts = TaskPorts;

/** Leaves the Swarm, so that the loop rejoins it. Docker would kill a Krill here, with its open calls. */
export async function resetSwarm(view: NodeView, ports: ResetPorts): Promise<void> {
  // A Krill that does not stop must not prevent the repair.
  await stopKrillHere(ports).catch(() => undefined);
  // Another manager may have been lost during the stop.
  if (await mayLeaveSwarm(view, ports)) await ports.swarm.leave();
}
