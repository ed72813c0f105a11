/**
 * How plans treat members that cannot take part in a change.
 *
 * - Shut out: isolated by the cluster as degraded. Its agent answers, but cannot read the volume,
 *   and so none of its orders.
 * - Left out: it has missed an upgrade or a rollback. The programs of the cluster's release may be
 *   missing there, so it can run neither that release's containers nor its Krill.
 *
 * Invariant: an unavailable node that is left out keeps its assignment: the containers that the volume lists for it.
 */

import type { Ip } from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import type { Observed } from '../state/observed.ts';

/** The nodes whose assignment is from another release, and that do not report this one either. */
export function leftOutNodes(
  { contents, facts, status }: Observed,
  { nodes, self, settings, release: { release } }: Desired,
): readonly Ip[] {
  // Between the two halves of an upgrade by package, `undrain` must still let Krill run there.
  if (settings.release !== release) return [];
  const isLeftOut = (ip: Ip): boolean =>
    contents?.wanted.has(ip) === true &&
    contents.wantedRelease.get(ip) !== release &&
    (facts.get(ip) ?? status.get(ip))?.release !== release;
  return nodes.filter((ip) => ip !== self && isLeftOut(ip));
}
