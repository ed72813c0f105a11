/**
 * Gives a volume that began with one brick the heal options of one that was created with replicas.
 *
 * With granular heal, clients record which names of a directory an absent brick misses, and a heal
 * visits only those. Without it, a heal visits a CA's whole history.
 *
 * Invariant: granular heal is enabled only while all nodes are up and nothing is left to heal. A
 * change that a brick missed before has no such record, so no heal would bring it. This planner
 * checks the nodes, and the step `volume.enableGranularHeal` waits for the heal when it runs.
 */

import {
  granularHealOption,
  healOptions,
  healsFast,
  isMember,
  isPooled,
  shutOutIn,
  type VolumeState,
} from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import type { Observed } from '../state/observed.ts';
import type { Step } from '../steps/step.ts';

export const lacksHealOptions = ({ replica, options }: VolumeState): boolean =>
  replica > 1 && [granularHealOption, ...Object.keys(healOptions)].some((key) => !(key in options));

/** These steps follow those that add bricks. An option that the operator has set stays as it is. */
export function planFastHeal(observed: Observed, desired: Desired): readonly Step[] {
  const { volume: currentVolume, peers, facts, status } = observed;
  const { nodes, settings } = desired;
  const { name: volume, replica } = desired.volume;
  if (currentVolume?.status !== 'started' || replica === 1 || !healsFast(settings)) return [];
  const isNodeDown = nodes.some((ip) => {
    const isDisconnectedPeer = isPooled(peers, ip) && !isMember(peers, ip);
    return !facts.has(ip) || isDisconnectedPeer;
  });
  if (isNodeDown || shutOutIn(status)) return [];
  const isMissing = (key: string): boolean => !(key in currentVolume.options);
  const options = Object.entries(healOptions).filter(([key]) => isMissing(key));
  const steps: Step[] = [];
  if (options.length > 0)
    steps.push({ kind: 'volume.set', volume, options: Object.fromEntries(options) });
  if (isMissing(granularHealOption))
    steps.push({ kind: 'volume.enableGranularHeal', volume, bricks: replica, nodes });
  return steps;
}
