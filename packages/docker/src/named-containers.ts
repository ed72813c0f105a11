import { type ContainerSpec, specHash, UserError } from '@krillmanager/core';
import type { Container, ContainerInspectInfo } from 'dockerode';
import { availableMounts } from './available-mounts.ts';
import { containerState } from './container-state.ts';
import {
  containerName,
  handoverLabel,
  lastingOptions,
  retiredName,
  successorName,
} from './create-options.ts';
import { type Engine, statusOf, unlessStatus, until } from './engine.ts';
import { handoverTimeoutMs, settleTimeoutMs, stopMarginMs } from './policy.ts';

/** The containers of one dockerd, by Docker's name or id. */
export function namedContainers(engine: Engine) {
  const inspect = (dockerName: string): Promise<ContainerInspectInfo | null> =>
    engine.find(`looking at ${dockerName}`, (docker) => docker.getContainer(dockerName).inspect());

  const start = async (dockerName: string): Promise<void> => {
    await engine.ask(`starting ${dockerName}`, (docker) => docker.getContainer(dockerName).start());
  };

  /** dockerd uses the container's own grace time. */
  const stop = async (dockerName: string, { Id, State, Config }: ContainerInspectInfo) => {
    if (!State.Running) return;
    const grace = Number(Reflect.get(Config, 'StopTimeout') ?? 10) * 1000;
    const stopped = engine.ask(
      `stopping ${dockerName}`,
      (docker) => docker.getContainer(Id).stop(),
      grace + stopMarginMs,
    );
    // 304: the container had already stopped. 404: it was also removed.
    await stopped.catch(unlessStatus(304, 404));
  };

  /** Stops and removes the container if it exists. */
  const discard = async (dockerName: string): Promise<void> => {
    const current = await inspect(dockerName);
    if (!current) return;
    await stop(dockerName, current);
    try {
      await engine.ask(`removing ${dockerName}`, (docker) =>
        docker.getContainer(current.Id).remove({ force: true, v: true }),
      );
    } catch (error) {
      // Another removal may be in progress (409) or already done (404).
      const isRemoved = async () => (await inspect(current.Id)) === null;
      if (statusOf(error) === null || !(await until(settleTimeoutMs, isRemoved))) throw error;
    }
  };

  return { engine, inspect, start, stop, discard };
}

type NamedContainers = ReturnType<typeof namedContainers>;

const canHandOver = (current: ContainerInspectInfo | null, spec: ContainerSpec): boolean =>
  spec.handsOver === true &&
  current?.State.Running === true &&
  current.Config.Labels[handoverLabel] !== undefined;

/** @throws UserError if the new container does not become healthy; the old container goes on serving */
async function takeOver(engine: Engine, next: Container, spec: ContainerSpec) {
  const { name } = spec;
  const poll = () => engine.ask(`looking at the new ${name}`, () => next.inspect());
  if (!(await poll()).State.Running) {
    await engine.ask(`starting the new ${name}`, () => next.start());
  }
  const answers = async (): Promise<boolean> =>
    (await poll()).State.Running && (await passes(engine, next, spec));
  if (await until(handoverTimeoutMs, answers)) return;
  throw new UserError(`the new ${name} does not answer; the old one keeps serving`, {
    hint: `see "docker logs ${successorName(name)}"`,
  });
}

/** dockerd runs the check only one interval after the start, so this runs it at once. */
async function passes(engine: Engine, container: Container, { name, health }: ContainerSpec) {
  if (health === null) return true;
  return engine.ask(`asking ${name} for its health`, () =>
    succeedsIn(container, health.argv, health.timeoutSeconds * 1000),
  );
}

/** Runs a command in a running container. */
export async function succeedsIn(container: Container, argv: readonly string[], timeoutMs: number) {
  const command = await container.exec({ Cmd: [...argv] });
  await command.start({ Detach: true });
  const hasExited = async (): Promise<boolean> => !(await command.inspect()).Running;
  return (await until(timeoutMs, hasExited)) && (await command.inspect()).ExitCode === 0;
}

/**
 * Creates the new container before it stops the old one. So the old one keeps serving if Docker
 * refuses the new one, e.g. because an image or a bind source is missing. If both can share the
 * ports, the new one answers before the old one stops. After an interruption, the next attempt
 * continues.
 */
export async function replaceContainer(
  spec: ContainerSpec,
  current: ContainerInspectInfo | null,
  containers: NamedContainers,
): Promise<void> {
  const { engine } = containers;
  const name = containerName(spec.name);
  const next = await successorOf(spec, containers);
  if (current && canHandOver(current, spec)) await handOver(spec, next, current, containers);
  else await containers.discard(name);
  await engine.ask(`renaming ${spec.name}`, () => next.rename({ name }));
  if (!(await containers.inspect(name))?.State.Running) await containers.start(name);
}

async function successorOf(spec: ContainerSpec, containers: NamedContainers): Promise<Container> {
  const { engine } = containers;
  const name = successorName(spec.name);
  const existing = await containers.inspect(name);
  if (existing && containerState(existing).specHash === specHash(spec)) {
    return engine.ask(`finding ${spec.name}`, async (docker) => docker.getContainer(existing.Id));
  }
  await containers.discard(name);
  const options = lastingOptions(spec, name, await availableMounts(spec.mounts));
  return engine.ask(`creating ${spec.name}`, (docker) => docker.createContainer(options));
}

async function handOver(
  spec: ContainerSpec,
  next: Container,
  { Id }: ContainerInspectInfo,
  containers: NamedContainers,
): Promise<void> {
  const { engine } = containers;
  const { name, stopSignal } = spec;
  try {
    await takeOver(engine, next, spec);
  } catch (error) {
    await containers.discard(successorName(name));
    throw error;
  }
  await containers.discard(retiredName(name));
  // The old container exits after its open requests, and this does not wait for it.
  await engine.ask(`retiring the old ${name}`, async (docker) => {
    const old = docker.getContainer(Id);
    await old.update({ RestartPolicy: { Name: 'no' } });
    // 409: the container has already exited.
    await old.kill({ signal: stopSignal }).catch(unlessStatus(409));
    await old.rename({ name: retiredName(name) });
  });
}
