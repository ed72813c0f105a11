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
import { followerOf, wantedContainers } from './follow-peers.ts';
import type { View } from './view.ts';

/** The first action for serving that has not failed in this round; null if there is none. */
export function nextServing(view: View): Action | null {
  const { containers, missingImages, tried } = view;
  if (containers === null) return null;
  if (view.imageReload) return { do: 'reloadImages', keep: view.imageReload.keep };
  // Krill's image is included, because Swarm may want to run Krill here once this node is a member.
  const load: Action = { do: 'loadImages', missing: missingImages };
  if (missingImages.length > 0 && !hasFailed(load, tried)) return load;
  return [...servingActions(view)].find((action) => !hasFailed(action, tried)) ?? null;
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

function* containerActions(view: View, wanted: readonly ContainerSpec[]): Generator<Action> {
  const { memory, files, mount, missingImages } = view;
  const containers = view.containers ?? [];
  for (const container of wanted) {
    // Its source is on the volume. If the volume does not answer, e.g. because its client died,
    // Docker refuses the bind mount. The table mounts the volume again later.
    const needsVolume =
      container.name === 'krillsync' && container !== memory.serving?.spec.follower;
    if (needsVolume && !(mount.mounted && mount.answering)) continue;
    const found = containers.find((each) => serves(each, container));
    if (found === undefined) {
      // An existing container no longer needs its image.
      const made = containers.some((each) => isMade(each, container));
      if (made || !missingImages.includes(container.image)) yield { do: 'serve', container };
    } else {
      const because = whyRestart(found, view);
      if (because !== null) yield { do: 'restart', name: container.name, because };
    }
  }
  const unserved = wanted
    .filter((container) => !containers.some((found) => serves(found, container)))
    .map(({ name }) => successor(name));
  const nginx = wanted.find(({ name }) => name === 'nginx');
  if (memory.loaded !== files.hash && containers.some((each) => nginx && serves(each, nginx))) {
    yield { do: 'reload', hash: files.hash };
  }
  const ended = containers.filter(({ name, running }) => isRetired(name) && !running);
  const extra = containers.filter(
    ({ name }) => isStack(name) && !wanted.some((container) => container.name === name),
  );
  // A successor whose agent died before it took over. If still needed, `serve` continues with it.
  const stray = containers.filter(({ name }) => isSuccessor(name) && !unserved.includes(name));
  for (const { name } of [...ended, ...extra, ...stray]) yield { do: 'dismiss', name };
}

const isMade = (found: ContainerState, wanted: ContainerSpec): boolean =>
  found.name === wanted.name && found.specHash === specHash(wanted);

const serves = (found: ContainerState, wanted: ContainerSpec): boolean =>
  found.running && isMade(found, wanted);

/**
 * The start times of krillsync and of the mount come from different clocks, and one may have been
 * changed. This pause prevents one restart after another.
 */
const restartEveryMs = 60_000;
/** A service that has just started may still become healthy. */
const illAfterMs = 120_000;
/** If a restart does not help, another one right after it does not help either. */
const healEveryMs = 600_000;

/** Docker restarts a container that ends. If it only stops working, it becomes unhealthy. */
function whyRestart(found: ContainerState, view: View): string | null {
  const { mount, tried, nowMs } = view;
  const { name, health, illness, startedAtMs } = found;
  const since = (agoMs: Readonly<Record<string, number>>) =>
    agoMs[name] ?? Number.POSITIVE_INFINITY;
  const old = since(tried.startedAgoMs) >= restartEveryMs;
  if (name === 'krillsync' && startedAtMs < mount.sinceMs && old && !followerOf(view)) {
    return 'the volume was mounted after its start';
  }
  // If the start is in the future, the clock was set back, and the age is unknown. isFresh does not
  // fit: its limit is exclusive, and here a service is young for the whole two minutes.
  const young = startedAtMs <= nowMs && nowMs - startedAtMs <= illAfterMs;
  const tended = since(tried.restartedAgoMs) < healEveryMs;
  if (health !== 'unhealthy' || young || tended || view.paused?.includes('service-restart'))
    return null;
  return illness === null ? 'it is unhealthy' : `it is unhealthy: ${illness}`;
}

/** Any other container of the product is a running command, such as krillc. */
export const isStack = (name: string): boolean => servingNames(true).some((each) => each === name);
