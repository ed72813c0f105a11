/**
 * A member's glusterd may lose its records while its brick is intact. To a plan, that server looks as
 * if it had no volume yet.
 *
 * Invariant: no cluster is founded on such a brick. Only `recover` creates the volume again, and only
 * on a cluster's only node: beside other nodes, it would be a second volume with the same keys.
 */
import { finding, lostVolumeRecordsFault, type UserError } from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import type { Observed } from '../state/observed.ts';
import { isPoolKnown } from './check-membership.ts';

/** Also true after an interrupted `recover`, until the new volume was started. */
export function hasLostVolumeRecords(observed: Observed): boolean {
  const { self, facts, named, volume } = observed;
  const { cluster = null, brick } = facts.get(self) ?? {};
  const isMemberWithBrick = cluster !== null && brick === 'used' && named.includes(self);
  const hasNoVolume = volume === null || volume.status === 'created';
  return isMemberWithBrick && isPoolKnown(observed) && hasNoVolume;
}

export function refuseLostRecords({ self }: Observed, isOnlyNode: boolean): readonly UserError[] {
  const { what, todo } = lostVolumeRecordsFault(self, isOnlyNode);
  return finding(what, { hint: todo });
}

export function checkVolumeRecords(observed: Observed, desired: Desired): readonly UserError[] {
  if (!hasLostVolumeRecords(observed)) return [];
  const nodes = observed.status.get(observed.self)?.nodes ?? desired.nodes;
  return refuseLostRecords(observed, nodes.length === 1);
}
