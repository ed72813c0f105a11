/**
 * Chooses the next action that keeps the serving stack running: this node's NGINX, rsyncd and
 * krillsync. It compares containers and files with the specification on the local disk
 * (`localState.serving`).
 *
 * While a container is replaced, the new one is called the successor until it takes over. The old
 * one is then retired: it finishes its open requests and exits. The follower is a krillsync that
 * copies from the other nodes instead of the shared volume.
 *
 * Invariant: an action that has just failed is skipped, so one broken service does not block the
 * others.
 */

import {
  type ContainerSpec,
  type ContainerState,
  isRetired,
  isSuccessor,
  servingNames,
  specHash,
  successor,
} from '@krillmanager/core';
import type { Action } from '../action.ts';
import { hasFailed } from '../attempts.ts';
import type { View } from '../view.ts';
import { findFollowerContainer, wantedContainers } from './follow-peers.ts';

/** Null if nothing is to do, or if dockerd does not answer. */
export function nextServing(view: View): Action | null {
  const { containers, missingImages, attempts } = view;
  if (containers === null) return null;
  if (view.imageReload) return { do: 'reloadImages', keep: view.imageReload.keep };
  // Krill's image is included, because Swarm may want to run Krill here once this node is a member.
  const loadAction: Action = { do: 'loadImages', missing: missingImages };
  if (missingImages.length > 0 && !hasFailed(loadAction, attempts)) return loadAction;
  return [...servingActions(view)].find((action) => !hasFailed(action, attempts)) ?? null;
}

/** All actions that are due, the most urgent first. */
function* servingActions(view: View): Generator<Action> {
  const { localState, files } = view;
  if (localState.serving === null) return;
  if (files.changes.length > 0) yield { do: 'writeFiles', changes: files.changes };
  // Containers read these files when they start.
  if (files.changes.length > 0 || files.missing.length > 0) return;
  const wantedSpecs = wantedContainers(view);
  yield* startsAndRestarts(view, wantedSpecs);
  const nginx = wantedSpecs.find(({ name }) => name === 'nginx');
  const hasLoadedFiles = localState.loaded === files.hash;
  if (nginx && !hasLoadedFiles && runsAsSpecified(nginx, view))
    yield { do: 'reload', hash: files.hash };
  yield* removals(view, wantedSpecs);
}

function* startsAndRestarts(view: View, wantedSpecs: readonly ContainerSpec[]): Generator<Action> {
  const { localState, mount, missingImages } = view;
  const containers = view.containers ?? [];
  for (const container of wantedSpecs) {
    // Docker refuses krillsync's bind mount while the volume does not answer, e.g. after its client
    // has crashed. A later action of the loop remounts the volume.
    const isFollower = container === localState.serving?.spec.follower;
    const needsVolume = container.name === 'krillsync' && !isFollower;
    if (needsVolume && !(mount.mounted && mount.answering)) continue;
    const actual = containers.find((each) => runsWithSpec(each, container));
    if (actual === undefined) {
      // An existing container no longer needs its image.
      const exists = containers.some((each) => matchesSpec(each, container));
      if (exists || !missingImages.includes(container.image))
        yield { do: 'startContainer', container };
    } else {
      const reason = reasonToRestart(actual, view);
      if (reason !== null) yield { do: 'restart', name: container.name, ...reason };
    }
  }
}

function* removals(view: View, wantedSpecs: readonly ContainerSpec[]): Generator<Action> {
  const containers = view.containers ?? [];
  const neededSuccessors = wantedSpecs
    .filter((spec) => !runsAsSpecified(spec, view))
    .map(({ name }) => successor(name));
  const exitedRetirees = containers.filter(({ name, running }) => isRetired(name) && !running);
  const unwantedServices = containers.filter(
    ({ name }) =>
      isServingContainer(name) && !wantedSpecs.some((container) => container.name === name),
  );
  // The agent crashed while it replaced a container. `startContainer` reuses a successor that is still needed.
  const orphanedSuccessors = containers.filter(
    ({ name }) => isSuccessor(name) && !neededSuccessors.includes(name),
  );
  for (const { name } of [...exitedRetirees, ...unwantedServices, ...orphanedSuccessors])
    yield { do: 'removeContainer', name };
}

/** An old container that still runs does not count. */
export const runsAsSpecified = (spec: ContainerSpec, { containers }: View): boolean =>
  (containers ?? []).some((actual) => runsWithSpec(actual, spec));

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

/** Why a running container needs a restart, or null. Docker itself restarts only those that exit. */
function reasonToRestart(actual: ContainerState, view: View) {
  const { mount, attempts, nowMs } = view;
  const { name, health, illness, startedAtMs } = actual;
  const startedAgoMs = attempts.startedAgoMs[name] ?? Number.POSITIVE_INFINITY;
  const restartedAgoMs = attempts.restartedAgoMs[name] ?? Number.POSITIVE_INFINITY;
  // A bind mount keeps pointing at the mount that existed when the container started. The
  // follower does not read from the volume, so it is not affected.
  const hasStaleMount =
    name === 'krillsync' && startedAtMs < mount.sinceMs && !findFollowerContainer(view);
  if (hasStaleMount && startedAgoMs >= remountCooldownMs) {
    return { because: 'the volume was mounted after its start', isRemount: true as const };
  }
  // A start in the future means that the clock was set back. Such a container gets no grace period.
  const isStarting = startedAtMs <= nowMs && nowMs - startedAtMs <= startupGraceMs;
  const isInCooldown = restartedAgoMs < unhealthyCooldownMs;
  const isPaused = view.paused?.includes('service-restart');
  if (health !== 'unhealthy' || isStarting || isInCooldown || isPaused) return null;
  return { because: illness === null ? 'it is unhealthy' : `it is unhealthy: ${illness}` };
}

/** Any other container of the product is a running command, such as krillc. */
export const isServingContainer = (name: string): boolean =>
  servingNames(true).some((each) => each === name);
