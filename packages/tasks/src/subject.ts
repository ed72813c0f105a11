import type { Route } from '@krillmanager/host';
import type { Job } from './job.ts';
import type { NodeView } from './node-view.ts';
import type { Task } from './task.ts';

/**
 * All that one subject, such as storage or backups, adds to the agent.
 * @template Ports what its tasks use. The simulated cluster has these, too
 * @template HostPorts what its routes and timers use. They run only on a real server
 */
export interface Subject<Ports, HostPorts = Ports, View extends NodeView = NodeView> {
  /** `status` shows their faults and notes in this order. */
  readonly tasks: readonly ((ports: Ports) => Task<View> | readonly Task<View>[])[];
  readonly jobs?: readonly Job<never, unknown>[];
  /** What other nodes can ask on port 9654, behind mutual TLS. */
  readonly routes?: (ports: HostPorts) => Readonly<Record<string, Route>>;
  /** They run even while the loop waits. Each starts its timer, and returns a function that stops it. */
  readonly timers?: readonly ((ports: HostPorts) => () => void)[];
}
