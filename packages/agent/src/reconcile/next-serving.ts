import {
  type ContainerSpec,
  type ContainerState,
  isRetired,
  isSuccessor,
  servingNames,
  specHash,
  successor,
} from '@krillmanager/core';
import type { Action } from './action.ts';
import { hasFailed } from './attempts.ts';
import { findFollowerContainer, wantedContainers } from './follow-peers.ts';
import type { View } from './view.ts';

/** The first action for serving that has not failed in this round; null if there is none. */
export function nextServing(view: View): Action | null {
  const { containers, missingImages, attempts } = view;
  if (containers === null) return null;
  if (view.imageReload) return { do: 'reloadImages', keep: view.imageReload.keep };
  // Krill's image is included, because Swarm may want to run Krill here once this node is a member.
  const loadAction: Action = { do: 'loadImages', missing: missingImages };
  if (missingImages.length > 0 && !hasFailed(loadAction, attempts)) return loadAction;
  return [...servingActions(view)].find((action) => !hasFailed(action, attempts)) ?? null;
}

/** All actions for serving, in this order. A service that cannot run does not delay the others. */
function* servingActions(view: View): Generator<Action> {
  const { memory, files } = view;
  if (memory.serving === null) return;
  if (files.changes.length > 0) yield { do: 'writeFiles', changes: files.changes };
  // Containers read these files when they start.
  if (files.changes.length > 0 || files.missing.length > 0) return;
  yield* containerActions(view, wantedContainers(view));
}

function* containerActions(view: View, wantedSpecs: readonly ContainerSpec[]): Generator<Action> {
  const { memory, files, mount, missingImages } = view;
  const containers = view.containers ?? [];
  for (const container of wantedSpecs) {
    // Its source is on the volume. If the volume does not answer, e.g. because its client died,
    // Docker refuses the bind mount. The table mounts the volume again later.
    const needsVolume =
      container.name === 'krillsync' && container !== memory.serving?.spec.follower;
    if (needsVolume && !(mount.mounted && mount.answering)) continue;
    const actual = containers.find((each) => runsWithSpec(each, container));
    if (actual === undefined) {
      // An existing container no longer needs its image.
      const exists = containers.some((each) => matchesSpec(each, container));
      if (exists || !missingImages.includes(container.image))
        yield { do: 'startContainer', container };
    } else {
      const because = reasonToRestart(actual, view);
      if (because !== null) yield { do: 'restart', name: container.name, because };
    }
  }
  const neededSuccessors = wantedSpecs
    .filter((container) => !containers.some((actual) => runsWithSpec(actual, container)))
    .map(({ name }) => successor(name));
  const nginx = wantedSpecs.find(({ name }) => name === 'nginx');
  if (
    memory.loaded !== files.hash &&
    containers.some((each) => nginx && runsWithSpec(each, nginx))
  ) {
    yield { do: 'reload', hash: files.hash };
  }
  const exitedRetirees = containers.filter(({ name, running }) => isRetired(name) && !running);
  const unwantedServices = containers.filter(
    ({ name }) =>
      isServingContainer(name) && !wantedSpecs.some((container) => container.name === name),
  );
  // A successor whose agent died before it took over. If still needed, `serve` continues with it.
  const orphanedSuccessors = containers.filter(
    ({ name }) => isSuccessor(name) && !neededSuccessors.includes(name),
  );
  for (const { name } of [...exitedRetirees, ...unwantedServices, ...orphanedSuccessors])
    yield { do: 'removeContainer', name };
}

const matchesSpec = (actual: ContainerState, spec: ContainerSpec): boolean =>
  actual.name === spec.name && actual.specHash === specHash(spec);

const runsWithSpec = (actual: ContainerState, spec: ContainerSpec): boolean =>
  actual.running && matchesSpec(actual, spec);

/**
 * The start times of krillsync and of the mount come from different clocks, and one may have been
 * changed. This pause prevents one restart after another.
 */
const remountCooldownMs = 60_000;
/** A service that has just started may still become healthy. */
const startupGraceMs = 120_000;
/** If a restart does not help, another one right after it does not help either. */
const unhealthyCooldownMs = 600_000;

/** Docker restarts a container that ends. If it only stops working, it becomes unhealthy. */
function reasonToRestart(actual: ContainerState, view: View): string | null {
  const { mount, attempts, nowMs } = view;
  const { name, health, illness, startedAtMs } = actual;
  const since = (agoMs: Readonly<Record<string, number>>) =>
    agoMs[name] ?? Number.POSITIVE_INFINITY;
  const old = since(attempts.startedAgoMs) >= remountCooldownMs;
  if (name === 'krillsync' && startedAtMs < mount.sinceMs && old && !findFollowerContainer(view)) {
    return 'the volume was mounted after its start';
  }
  // If the start is in the future, the clock was set back, and the age is unknown. isFresh does not
  // fit: its limit is exclusive, and here a service is young for the whole two minutes.
  const young = startedAtMs <= nowMs && nowMs - startedAtMs <= startupGraceMs;
  const tended = since(attempts.restartedAgoMs) < unhealthyCooldownMs;
  if (health !== 'unhealthy' || young || tended || view.paused?.includes('service-restart'))
    return null;
  return illness === null ? 'it is unhealthy' : `it is unhealthy: ${illness}`;
}

/** Any other container of the product is a running command, such as krillc. */
export const isServingContainer = (name: string): boolean =>
  servingNames(true).some((each) => each === name);
