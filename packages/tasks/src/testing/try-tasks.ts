import { dayMs } from '@krillmanager/core';
import { fakeActions } from '@krillmanager/core/testing/fake-actions';
import { nodeChooser } from '../choose-node.ts';
import { answerJob, type Job, jobRunner } from '../job.ts';
import type { NodeView } from '../node-view.ts';
import { scheduler } from '../scheduler.ts';
import { newSharedState, type SharedState } from '../state.ts';
import type { Task } from '../task.ts';
import type { TaskPorts } from '../task-ports.ts';
import { settledView } from './settled-view.ts';

export type Some<Ports> = { readonly [Key in keyof Ports]?: Given<Ports[Key]> };
type Given<Port> = Port extends (...args: never) => unknown ? Port | object : Port | Some<Port>;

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
  let isDegraded = false;
  const ports = {
    actions,
    collectEvents: async () => undefined,
    clock: { now: () => time.nowMs },
    monotonicMs: (): number => ports.clock.now(),
    state: newSharedState(),
    isDegraded: () => isDegraded,
    log: (line: string) => log.push(line),
    warn: (line: string) => log.push(line),
    link: { seen: () => ({ majority: true, nodes: {} }) },
    isChosen: (...asked: Parameters<typeof isChosen>) => isChosen(...asked),
    ...given,
  } as unknown as Ports & TaskPorts & { readonly state: SharedState };
  const isChosen: TaskPorts['isChosen'] = nodeChooser(ports.link, ports.monotonicMs);
  const { poll, findings, metrics } = scheduler([make(ports)].flat(), ports);
  const tried = {
    time,
    log,
    actions,
    ports,
    metrics,
    setDegraded: (value: boolean): void => {
      isDegraded = value;
    },
    changeStorage: (change: Partial<SharedState['storage']>): void => {
      ports.state.storage = { ...ports.state.storage, ...change };
    },
    /** One observation of the agent. @param view how the node differs from `settledView` */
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
