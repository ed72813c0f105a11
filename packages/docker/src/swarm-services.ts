import {
  ownerLabel,
  type ServiceState,
  type SingletonSpec,
  type Swarm,
  specHash,
  specHashLabel,
} from '@krillmanager/core';
import type {
  ContainerTaskSpec,
  Service,
  ServiceSpec,
  ContainerSpec as TaskContainer,
} from 'dockerode';
import {
  containerName,
  environment,
  healthConfig,
  mountSettings,
  nanoseconds,
} from './create-options.ts';
import { until } from './engine.ts';
import type { LedEngine } from './led-engine.ts';
import { logMaxFiles, logMaxSize, settleTimeoutMs } from './policy.ts';

/** Changes the Swarm services that carry our label, through one of the Swarm's managers. */
export function swarmServices(
  engine: LedEngine,
): Pick<Swarm, 'services' | 'applyService' | 'removeService'> {
  /** Lists all tasks, because Docker refuses a filter by a service that was just removed. */
  const listTasks = () =>
    engine.ask<readonly TaskObject[]>('listing the tasks', (docker) => docker.listTasks());
  const find = (name: string) =>
    engine.find<Service>(`looking at the service ${name}`, (docker) =>
      docker.getService(containerName(name)).inspect(),
    );

  /** An update names the version that it is based on. If another update came first, it is made again. */
  const apply = async (spec: SingletonSpec): Promise<void> => {
    const existing = await find(spec.name);
    if (existing?.Spec?.Labels?.[specHashLabel] === specHash(spec)) return;
    const desiredSpec = serviceSpec(spec);
    if (!existing) {
      const what = `creating the service ${spec.name}`;
      await engine.ask(what, (docker) => docker.createService(desiredSpec));
      return;
    }
    const options = { _query: { version: existing.Version?.Index }, _body: desiredSpec };
    try {
      await engine.ask(`updating the service ${spec.name}`, (docker) =>
        docker.getService(existing.ID).update(options),
      );
    } catch (error) {
      const latest = await find(spec.name);
      if (!latest || latest.Version?.Index === existing.Version?.Index) throw error;
      await apply(spec);
    }
  };

  return {
    applyService: apply,
    services: async () => {
      const services = await engine.ask('listing the services', (docker) =>
        docker.listServices({ filters: { label: [ownerLabel] } }),
      );
      const tasks = await listTasks();
      return services.map((service) => serviceState(service, tasks));
    },
    /** Waits until its containers have stopped too, but not for ever: a node may be dead. */
    removeService: async (name) => {
      const service = await find(name);
      if (!service) return;
      await engine.find(`removing the service ${name}`, (docker) =>
        docker.getService(service.ID).remove(),
      );
      await until(settleTimeoutMs, async () =>
        (await listTasks()).every(({ ServiceID }) => ServiceID !== service.ID),
      );
    },
  };
}

const container = (spec: SingletonSpec): TaskContainer => ({
  Image: spec.image,
  // Distinguishes the tasks of this specification from those of the last one, which still run briefly.
  Labels: { [specHashLabel]: specHash(spec) },
  ...(spec.argv.length > 0 && { Command: [...spec.argv] }),
  Env: environment(spec.env),
  ...(spec.user !== null && { User: spec.user }),
  Init: true,
  ReadOnly: true,
  CapabilityDrop: ['ALL'],
  CapabilityAdd: [...spec.capabilities],
  Ulimits: [{ Name: 'nofile', Soft: spec.nofile, Hard: spec.nofile }],
  Mounts: mountSettings(spec.mounts),
  StopSignal: spec.stopSignal,
  StopGracePeriod: nanoseconds(spec.stopGraceSeconds),
  HealthCheck: healthConfig(spec.health),
});

const constraints = (labels: Readonly<Record<string, string>>): string[] =>
  Object.entries(labels).map(([name, value]) => `node.labels.${name}==${value}`);

const task = (spec: SingletonSpec): ContainerTaskSpec => ({
  ContainerSpec: container(spec),
  Resources: { Limits: { MemoryBytes: spec.memoryBytes, Pids: spec.pids } },
  // No limit of attempts: Swarm must never stop restarting Krill.
  RestartPolicy: { Condition: 'any', Delay: nanoseconds(spec.restartDelaySeconds) },
  Placement: { Constraints: constraints(spec.requireLabels) },
  Networks: [{ Target: 'host' }],
  LogDriver: { Name: 'json-file', Options: { 'max-size': logMaxSize, 'max-file': logMaxFiles } },
});

/**
 * Only the service has the owner's label, not its containers. The serving stack is found by that
 * label and must not include singletons.
 */
export const serviceSpec = (spec: SingletonSpec): ServiceSpec => ({
  Name: containerName(spec.name),
  Labels: { [ownerLabel]: spec.name, [specHashLabel]: specHash(spec) },
  TaskTemplate: task(spec),
  Mode: { Replicated: { Replicas: 1 } },
  // On the host's network, the new task cannot use its ports until the old one has stopped.
  UpdateConfig: { Parallelism: 1, Order: 'stop-first', FailureAction: 'continue' },
});

/** The fields of a task object that we read. */
export interface TaskObject {
  readonly ServiceID: string;
  readonly NodeID?: string;
  readonly DesiredState: string;
  readonly Spec?: {
    readonly ContainerSpec?: { readonly Labels?: Readonly<Record<string, string>> | null };
  };
  readonly Status: {
    readonly State: string;
    readonly Timestamp: string;
    readonly Err?: string;
  };
}

/** The fields of a service object that we read. */
interface ServiceObject {
  readonly ID: string;
  readonly Spec?: Pick<ServiceSpec, 'Labels' | 'Mode'> | undefined;
}

const newestFirst = (a: TaskObject, b: TaskObject): number =>
  Date.parse(b.Status.Timestamp) - Date.parse(a.Status.Timestamp);

/**
 * Counts only tasks of the current specification that should run. A task on a node that is down
 * stays "running" forever, but its desired state is another.
 */
const runs =
  (hash: string | undefined) =>
  ({ DesiredState, Status, Spec }: TaskObject): boolean =>
    DesiredState === 'running' &&
    Status.State === 'running' &&
    Spec?.ContainerSpec?.Labels?.[specHashLabel] === hash;

export function serviceState(service: ServiceObject, tasks: readonly TaskObject[]): ServiceState {
  const { Labels = {}, Mode } = service.Spec ?? {};
  const serviceTasks = tasks.filter(({ ServiceID }) => ServiceID === service.ID).sort(newestFirst);
  const running = serviceTasks.filter(runs(Labels[specHashLabel]));
  const failed = serviceTasks.find(({ Status }) => Status.Err);
  return {
    name: Labels[ownerLabel] ?? '',
    specHash: Labels[specHashLabel] ?? null,
    desired: Mode?.Replicated?.Replicas ?? 0,
    running: running.length,
    nodeId: running[0]?.NodeID ?? null,
    lastError: running.length > 0 ? null : (failed?.Status.Err ?? null),
  };
}
