import { access } from 'node:fs/promises';
import {
  type Containers,
  type EngineInfo,
  ownerLabel,
  specHash,
  UserError,
} from '@krillmanager/core';
import type { ContainerInfo } from 'dockerode';
import { runAttached } from './container-output.ts';
import { containerState, fromListing, listedState } from './container-state.ts';
import { containerName, onceOptions, swarmServiceLabel } from './create-options.ts';
import { discardImages, unlessGoneOrInUse } from './discard-images.ts';
import { type DockerSocket, Engine, statusOf } from './engine.ts';
import { namedContainers, replaceContainer, succeedsIn } from './named-containers.ts';
import { loadTimeoutMs, settleTimeoutMs } from './policy.ts';

const crashLoopRestarts = 5;

export function dockerContainers(socket: DockerSocket): Containers {
  const engine = new Engine(socket);
  const containers = namedContainers(engine);
  const list = (what: string, filters: { label: string[] }, all = true) =>
    engine.ask(what, (docker) => docker.listContainers({ all, filters }));
  /** dockerd lists a container whose layers are gone, but fails to inspect it. */
  const inspect = (listed: ContainerInfo) =>
    containers.inspect(listed.Id).catch((error: unknown) => {
      if (statusOf(error) !== 500) throw error;
      return fromListing(listed);
    });
  /** Leaves out containers that were removed meanwhile. */
  const inspectAll = async (listing: readonly ContainerInfo[]) =>
    (await Promise.all(listing.map(inspect))).filter((each) => each !== null);

  return {
    info: () =>
      engine.askUnversioned('asking Docker for its version', async (docker) =>
        engineInfo(await docker.info(), await docker.version()),
      ),
    list: async () => {
      const listing = await inspectAll(
        await list('listing the containers', { label: [ownerLabel] }),
      );
      return listing.map(listedState).sort((a, b) => (a.name < b.name ? -1 : 1));
    },
    singletons: async () => {
      const label = [swarmServiceLabel];
      const listed = await list("listing Swarm's containers", { label }, false);
      const serviceOf = (labels: Readonly<Record<string, string>>) =>
        labels[swarmServiceLabel] ?? '';
      const ours = listed.filter(({ Labels }) => serviceOf(Labels).startsWith(containerName('')));
      return (await inspectAll(ours)).map((each) => ({
        ...containerState(each),
        name: serviceOf(each.Config.Labels).slice(containerName('').length),
      }));
    },
    history: async (name) => {
      const labels = [`${ownerLabel}=${name}`, `${swarmServiceLabel}=${containerName(name)}`];
      // Docker combines the labels of one filter with "and", so each label needs its own request.
      const listing = await Promise.all(
        labels.map((label) => list(`listing the containers of ${name}`, { label: [label] })),
      );
      return (await inspectAll(listing.flat()))
        .map((each) => ({ ...containerState(each), name }))
        .sort((a, b) => a.startedAtMs - b.startedAtMs);
    },
    apply: async (spec) => {
      const name = containerName(spec.name);
      const current = await containers.inspect(name).catch(async (error: unknown) => {
        if (statusOf(error) !== 500) throw error;
        // Its own layer is gone. Without "force", Docker removes no container that runs.
        await engine.ask(`removing ${name}`, (docker) => docker.getContainer(name).remove());
        return null;
      });
      if (!current || containerState(current).specHash !== specHash(spec)) {
        return replaceContainer(spec, current, containers);
      }
      // If this counted as a success, the agent would repeat it without a pause, and do nothing else.
      if (current.State.Restarting && current.RestartCount >= crashLoopRestarts)
        throw new UserError(`it keeps exiting, and "krillmanager logs ${spec.name}" says why`);
      if (current.State.Running) return;
      await containers.start(name).catch((error: unknown) => {
        if (statusOf(error) === null) throw error;
        // dockerd does not sync a new container's files. A power cut may have left them empty.
        return replaceContainer(spec, current, containers);
      });
    },
    remove: (name) => containers.discard(containerName(name)),
    restart: async (component) => {
      const name = containerName(component);
      const current = await containers.inspect(name);
      if (!current) throw new UserError(`there is no container ${name} to restart`);
      await containers.stop(name, current);
      await containers.start(name);
    },
    // From inside: after "docker kill" with any signal, dockerd takes the container for one that an
    // operator has stopped, and does not start it after a crash or a boot.
    signal: async (name, signal) => {
      const what = `sending ${signal} to ${name}`;
      const argv = ['sh', '-c', `kill -s ${signal.replace('SIG', '')} 1`];
      const isSent = await engine.ask(what, (docker) =>
        succeedsIn(docker.getContainer(containerName(name)), argv, settleTimeoutMs),
      );
      if (!isSent) throw new UserError(`${what} failed`);
    },
    /** One request for all images, because the agent asks at every observation. */
    missingImages: async (refs) => {
      const listing = await engine.ask('looking for the images', (docker) =>
        docker.listImages({ filters: { reference: [...refs] } }),
      );
      const tags = new Set(listing.flatMap(({ RepoTags }) => RepoTags ?? []));
      return refs.filter((ref) => !tags.has(ref));
    },
    loadImages: async (archivePath) => {
      const what = `loading the images of ${archivePath}`;
      await access(archivePath).catch((cause: unknown) => {
        throw new UserError(`${what}: the file cannot be read`, { cause });
      });
      await engine.ask(
        what,
        async (docker) =>
          awaitImageLoad(what, await docker.loadImage(archivePath, { quiet: true })),
        loadTimeoutMs,
      );
    },
    removeImage: async (ref) => {
      const removed = engine.ask(`removing ${ref}`, (docker) => docker.getImage(ref).remove());
      await removed.catch(unlessGoneOrInUse);
    },
    discardImages: (refs, keep) => discardImages(engine, refs, keep),
    runOnce: async (spec, streams) => {
      const { id } = await engine.ask(`creating ${spec.name}`, (docker) =>
        docker.createContainer(onceOptions(spec, streams.stdin !== null)),
      );
      try {
        return await engine.attend(`running ${spec.name}`, (docker) =>
          runAttached(docker.getContainer(id), streams),
        );
      } catch (error) {
        // AutoRemove removes a container that has exited, but not one that never started.
        await containers.discard(id).catch(() => undefined);
        throw error;
      }
    },
  };
}

/** The fields of GET /info that show how this dockerd is set up. */
interface Info {
  readonly LiveRestoreEnabled: boolean;
  /** e.g. "name=seccomp,profile=default", "name=rootless", "name=userns" */
  readonly SecurityOptions: readonly string[] | null;
  readonly DockerRootDir: string;
  /** From API 1.49 on, e.g. "iptables" or "nftables+firewalld". */
  readonly FirewallBackend?: { readonly Driver: string };
  readonly Swarm?: { readonly LocalNodeState: string };
}

export function engineInfo(
  info: Info,
  version: Record<'Version' | 'ApiVersion', string>,
): EngineInfo {
  const security = (info.SecurityOptions ?? []).flatMap((option) => option.split(','));
  const hasNftables = info.FirewallBackend?.Driver.startsWith('nftables');
  return {
    ...(hasNftables && info.Swarm?.LocalNodeState === 'inactive' && { nftablesWithoutSwarm: true }),
    version: version.Version,
    apiVersion: version.ApiVersion,
    liveRestore: info.LiveRestoreEnabled,
    rootless: security.includes('name=rootless'),
    usernsRemap: security.includes('name=userns'),
    rootDir: info.DockerRootDir,
  };
}

/**
 * Reads dockerd's progress report to its end. dockerd answers 200 before it reads the archive. Only
 * the last line of the stream reports a failure.
 * @throws UserError with dockerd's message if it could not load the archive.
 */
export async function awaitImageLoad(what: string, report: AsyncIterable<unknown>): Promise<void> {
  const text = (await Array.fromAsync(report, (chunk) => String(chunk))).join('');
  for (const line of text.split('\n').filter((each) => each.trim() !== '')) {
    const { errorDetail, stream = '' } = Object(JSON.parse(line));
    // containerd's image store reports this failure only as progress.
    const error = errorDetail?.message ?? /^Error unpacking image .*/m.exec(stream)?.[0];
    if (error === undefined) continue;
    throw new UserError(`${what}: Docker says: ${error}`, {
      hint: 'install the release again: its files may be damaged, or the disk is full',
    });
  }
}
