/**
 * Decides whether a failure of `upgrade FILE` rolls back all nodes.
 *
 * Invariant: it does until the upgrade has ended, however often that was interrupted. Afterwards a
 * node only catches up, and its failure says nothing about the others.
 */

import {
  hasComponent,
  krillSpec,
  type NodeStatus,
  servingHash,
  specHash,
  statusOfAll,
} from '@krillmanager/core';
import { type Desired, hasRelease, type WantedRelease } from '@krillmanager/plan';
import type { CommandMachine } from '../run/machine.ts';
import { releaseBefore } from './release-before.ts';

/** The release to which all nodes roll back if `to` does not work; null if they keep `to`. */
export async function fallbackFor(
  { to, without }: Pick<WantedRelease, 'to' | 'without'>,
  { nodes, settings, release, serving }: Desired,
  own: NodeStatus,
  { agents, swarm }: CommandMachine,
): Promise<string | null> {
  if (settings.release !== to) return settings.release;
  const upgradedNodes = nodes.filter((ip) => !without.includes(ip));
  const answers = [...(await statusOfAll(upgradedNodes, agents)).values()];
  // The settings name a release only after all nodes have installed it. So a node that lacks it was left out.
  if (answers.some((status) => !hasRelease(status, to))) return null;
  // Krill changes last. If it works with the release, and so does a serving stack, the upgrade has ended.
  const krillHash = specHash(krillSpec(release, own.cluster?.id ?? '', settings));
  const hasEnded =
    answers.some(({ serving: { hash, healthy } }) => healthy && hash === servingHash(serving)) &&
    answers.some((status) => hasComponent(status, 'krill')) &&
    (await swarm.services()).some((service) => service.specHash === krillHash);
  return hasEnded ? null : releaseBefore(own, [to], to);
}
