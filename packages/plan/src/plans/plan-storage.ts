/**
 * Plans the GlusterFS storage: who may mount the volume, the pool, the volume, and its bricks.
 *
 * Terms:
 * - Pool: the servers (peers) that GlusterFS knows.
 * - Brick: one server's replica of the volume. A heal copies to a brick what it lacks.
 * - Lost brick: one that is no longer wanted, and that glusterd reports as offline.
 * - Surplus brick: one that is no longer wanted, but still runs.
 * - Facts: the report of a server's agent. A server without facts is unreachable.
 *
 * Invariant: a surplus brick is removed only after all bricks are healed. `planStorage` adds and
 * removes no brick while the volume is unreadable, because its records say which nodes leave.
 */

import {
  type Brick,
  healOptions,
  hostName,
  type Ip,
  ipOfHost,
  type VolumeState,
} from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import { isVolumeUnreadable, leavingNodes, type Observed } from '../state/observed.ts';
import type { Step } from '../steps/step.ts';
import { diffBricks, planBrickRepair, replacements } from './bricks.ts';
import { planPool } from './plan-pool.ts';

export function planStorage(observed: Observed, desired: Desired): readonly Step[] {
  return [
    ...planOptions(observed, desired),
    ...planPool(observed, desired),
    ...planVolume(observed, desired),
  ];
}

function planVolume(observed: Observed, desired: Desired): readonly Step[] {
  const { volume } = desired;
  const currentVolume = observed.volume;
  const steps: Step[] = [];
  if (currentVolume === null) steps.push({ kind: 'volume.create', volume });
  // `created` means never started. An earlier run may have died before it set the options.
  if (currentVolume?.status === 'created' && currentVolume.replica > 1)
    steps.push(...planOptionChanges(observed, volume.name, healOptions));
  if (currentVolume?.status !== 'started') {
    steps.push({ kind: 'volume.start', volume: volume.name, bricks: volume.bricks.length });
  }
  // The volume may be unreadable because too few bricks run. So start them before the mount.
  if (isVolumeUnreadable(observed)) steps.push(...planBrickRepair(observed, desired));
  if (!observed.mounted) steps.push({ kind: 'volume.mount', volume: volume.name });
  if (currentVolume === null || isVolumeUnreadable(observed)) return steps;
  return [...steps, ...planBricks(currentVolume, observed, desired)];
}

/**
 * Changes the bricks in this order:
 * - Lost bricks are replaced by new ones, which heal in the background, or else removed. This comes
 *   first, because a wait for a heal never ends while a brick is offline.
 * - Stopped bricks are repaired, and further bricks are added.
 * - Surplus bricks are removed after a wait for the heal. The wait is planned even if this plan
 *   adds no brick, because an interrupted run may have added one.
 */
function planBricks(
  currentVolume: VolumeState,
  observed: Observed,
  desired: Desired,
): readonly Step[] {
  const volume = currentVolume.name;
  const diff = diffBricks(currentVolume, observed, desired);
  const replacementPairs = replacements(diff);
  // Each pair uses up one added and one lost brick. The rest is plainly added, or removed.
  const extraBricks = diff.added.slice(replacementPairs.length);
  const lostBricks = diff.lost.slice(replacementPairs.length);
  const remainingCount = currentVolume.bricks.length - lostBricks.length;
  const peakCount = remainingCount + extraBricks.length;
  return [
    ...replacementPairs.map((pair): Step => ({ kind: 'volume.replaceBrick', volume, ...pair })),
    ...planBrickRemoval(volume, lostBricks, currentVolume.bricks.length, desired),
    ...planBrickRepair(observed, desired),
    ...planBrickAddition(volume, extraBricks, remainingCount, observed),
    ...(extraBricks.length + diff.surplus.length > 0
      ? [awaitHeal(volume, peakCount, observed)]
      : []),
    ...planBrickRemoval(volume, diff.surplus, peakCount, desired),
  ];
}

function planBrickAddition(
  volume: string,
  bricks: readonly Brick[],
  brickCount: number,
  observed: Observed,
): readonly Step[] {
  return bricks.flatMap((brick, index): readonly Step[] => {
    const replica = brickCount + index + 1;
    const addStep = { kind: 'volume.addBrick', volume, brick, replica } as const;
    // The second brick must be healed before the third is added. One complete brick of three is no
    // quorum, so Krill could neither read nor write.
    return replica === 3 ? [awaitHeal(volume, 2, observed), addStep] : [addStep];
  });
}

function awaitHeal(volume: string, brickCount: number, { facts }: Observed): Step {
  return { kind: 'volume.heal', volume, bricks: brickCount, nodes: [...facts.keys()] };
}

/**
 * Removes bricks one by one. The step needs a confirmation (`destructive`) only if the node stays.
 * For a leaving node, the operator confirms the removal of the node instead.
 */
export function planBrickRemoval(
  volume: string,
  bricks: readonly Brick[],
  brickCount: number,
  { nodes }: Desired,
): readonly Step[] {
  const isOnStayingNode = ({ host }: Brick): boolean => nodes.some((ip) => hostName(ip) === host);
  return bricks.map((brick, index): Step => {
    const step = {
      kind: 'volume.removeBrick',
      volume,
      brick,
      replica: brickCount - index - 1,
    } as const;
    return isOnStayingNode(brick) ? { ...step, destructive: true } : step;
  });
}

/**
 * Sets the volume's options. `auth.allow` lists who may mount it: the configured nodes, and leaving
 * nodes until they have left. An unreachable leaving node loses that right at once: it has no data
 * to hand over, and could come back during its removal.
 */
function planOptions(observed: Observed, desired: Desired): readonly Step[] {
  if (observed.volume === null) return [];
  const { name, options } = desired.volume;
  // While the volume is unreadable, no removal has been confirmed, so all peers keep their access.
  const extraNodes = isVolumeUnreadable(observed)
    ? unconfiguredPeers(observed, desired)
    : leavingNodes(observed, desired).filter((ip) => observed.facts.has(ip));
  const allowList = options['auth.allow'];
  if (extraNodes.length === 0 || allowList === undefined)
    return planOptionChanges(observed, name, options);
  const extraEntries = extraNodes.flatMap((ip) => [hostName(ip), ip]);
  const extendedOptions = { ...options, 'auth.allow': [allowList, ...extraEntries].join(',') };
  return planOptionChanges(observed, name, extendedOptions);
}

/** Includes peers without one of our host names: glusterd knows the peer that probed it only by IP. */
const unconfiguredPeers = ({ peers }: Observed, { nodes }: Desired): readonly Ip[] =>
  peers
    .map(({ hosts }) => ipOfHost(hosts[0] ?? ''))
    .filter((ip) => ip !== null)
    .filter((ip) => !nodes.includes(ip))
    .toSorted();

function planOptionChanges(
  { volume }: Observed,
  name: string,
  wanted: Readonly<Record<string, string>>,
): readonly Step[] {
  const changes = Object.entries(wanted).filter(([key, value]) => volume?.options[key] !== value);
  if (changes.length === 0) return [];
  return [{ kind: 'volume.set', volume: name, options: Object.fromEntries(changes) }];
}
