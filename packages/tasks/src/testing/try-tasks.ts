import { dayMs } from '@krillmanager/core';
import { settled } from '../../../agent/src/reconcile/testing/settled-node.ts';
import { newShared } from '../../../agent/src/tasks/shared.ts';
import type { TaskPorts } from '../../../agent/src/tasks/task-ports.ts';
import { scheduler } from '../scheduler.ts';
import type { Findings, Task } from '../task.ts';

type Some<Ports> = { readonly [Key in keyof Ports]?: Partial<Ports[Key]> };

/**
 * Runs tasks in the real scheduler, on a settled node whose time passes only on request.
 * @param given the ports that the tasks use. With a `clock`, the test moves the time itself
 */
export function tryTasks(
  make: (ports: TaskPorts) => Task | readonly Task[],
  given: Some<TaskPorts> = {},
) {
  const time = { nowMs: dayMs };
  const log: string[] = [];
  const ports = {
    clock: { now: () => time.nowMs },
    monotonicMs: (): number => ports.clock.now(),
    shared: newShared(),
    say: (line: string) => log.push(line),
    warn: (line: string) => log.push(line),
    ...given,
  } as TaskPorts;
  const { look, findings, metrics } = scheduler([make(ports)].flat(), ports);
  const tried = {
    time,
    log,
    ports,
    metrics,
    shared: ports.shared,
    /** One look of the agent. @param view how the node differs from `settled` */
    look: (view: object = {}) => look({ ...settled, ...view }),
    /** The same, after this time. */
    after: async (ms: number, view: object = {}): Promise<Required<Findings>> => {
      time.nowMs += ms;
      await tried.look(view);
      return findings();
    },
    get faults() {
      return findings().faults;
    },
    get notes() {
      return findings().notes;
    },
    get status() {
      return findings().status;
    },
  };
  return tried;
}
