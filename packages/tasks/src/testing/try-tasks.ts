import { dayMs } from '@krillmanager/core';
import { fakeActions } from '@krillmanager/core/testing/fake-actions';
import { nodeChooser } from '../choose-node.ts';
import { answerJob, type Job, jobRunner } from '../job.ts';
import type { NodeView } from '../node-view.ts';
import { reading, subjectReadings } from '../readings.ts';
import { scheduler } from '../scheduler.ts';
import type { Task } from '../task.ts';
import type { TaskPorts } from '../task-ports.ts';
import { settledView } from './settled-view.ts';

export type Some<Ports> = { readonly [Key in keyof Ports]?: Partial<Ports[Key]> };

/** A runner that calls this function in place of the job's own. */
export const jobDoes = <Input, Output>(
  job: Job<Input, Output>,
  run: (input: Input) => Promise<Output>,
) =>
  jobRunner(async ({ name }, request) => {
    if (name !== job.name) throw new Error(`the test does not expect the job "${name}"`);
    return answerJob({ ...job, run }, request, undefined);
  });

/**
 * Runs tasks in the real scheduler, on a settled node whose time passes only on request.
 * @param given the ports that the tasks use. With a `clock`, the test moves the time itself
 */
export function tryTasks<Ports, View extends NodeView>(
  make: (ports: Ports) => Task<View> | readonly Task<View>[],
  given: NoInfer<Some<Ports & TaskPorts>> = {},
) {
  const time = { nowMs: dayMs };
  const log: string[] = [];
  const actions = fakeActions((line) => log.push(line));
  const [isDegraded, setDegraded] = reading(false);
  const ports = {
    actions,
    collectEvents: async () => undefined,
    clock: { now: () => time.nowMs },
    monotonicMs: (): number => ports.clock.now(),
    ...subjectReadings(),
    isDegraded,
    log: (line: string) => log.push(line),
    warn: (line: string) => log.push(line),
    link: { seen: () => ({ majority: true, nodes: {} }) },
    isChosen: (...asked: Parameters<typeof isChosen>) => isChosen(...asked),
    ...given,
  } as unknown as Ports & TaskPorts;
  const isChosen: TaskPorts['isChosen'] = nodeChooser(ports.link, ports.monotonicMs);
  const { poll, findings, metrics } = scheduler([make(ports)].flat(), ports);
  const tried = {
    time,
    log,
    actions,
    ports,
    metrics,
    setDegraded,
    changeStorage: (change: Partial<ReturnType<TaskPorts['storageState']>>) =>
      ports.setStorageState({ ...ports.storageState(), ...change }),
    /** One look of the agent. @param view how the node differs from `settledView` */
    poll: (view: object = {}) => poll({ ...settledView, ...view } as View),
    /** The same, after this time. */
    after: async (ms: number, view: object = {}): Promise<ReturnType<typeof findings>> => {
      time.nowMs += ms;
      await tried.poll(view);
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
