/**
 * Chooses the source of this node's krillsync, the service that copies Krill's repository to the
 * local disk. Normally it reads the shared volume. The follower is a second specification of the
 * same container, which copies from the other nodes over HTTPS.
 *
 * Invariant: the follower runs only while this node cannot read the repository on the volume. A
 * node that can read it but lags is repaired by a remount, and the follower would hide that lag.
 */

import { type ContainerSpec, onVolume, specHash, type VolumeFiles } from '@krillmanager/core';
import type { View } from '../view.ts';

/** Longer than the 5 to 6 s for which the loss of another node stalls the volume. */
const followAfterMs = 8000;

/**
 * Tests Krill's notification file itself. One corrupt cluster record makes all agents treat the
 * volume as unreadable. If all nodes then followed each other, none would get Krill's updates.
 */
export const isRepositoryUnreadable = (volume: VolumeFiles): Promise<boolean> =>
  volume.read(`${onVolume.krill}/data/repo/rrdp/notification.xml`).then(
    () => false,
    () => true,
  );

/** The krillsync container, running or not, if it was created as the follower. */
export function findFollowerContainer({
  localState,
  containers,
}: Pick<View, 'localState' | 'containers'>) {
  const spec = localState.serving?.spec.follower;
  return containers?.find(
    (container) => container.name === spec?.name && container.specHash === specHash(spec),
  );
}

/** The containers that should run now. */
export function wantedContainers(view: View): readonly ContainerSpec[] {
  const { containers = [], follower } = view.localState.serving?.spec ?? {};
  if (follower === undefined || !view.lacksRepository) return containers;
  const isLongOutage = (view.attempts.repositoryLostMs ?? 0) >= followAfterMs;
  // A restarted agent has lost the outage's duration, so it keeps a follower that already exists.
  const shouldFollow = isLongOutage || findFollowerContainer(view) !== undefined;
  return containers.map((spec) => (shouldFollow && spec.name === follower.name ? follower : spec));
}
