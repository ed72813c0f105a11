/*
 * krillsync has two specifications under one name: one reads the volume, and the follower copies
 * from the peers. The follower runs only while the repository cannot be read here. So a node that
 * stays behind with a readable volume still gets its new mount.
 */
import { type ContainerSpec, onVolume, specHash, type VolumeFiles } from '@krillmanager/core';
import type { View } from './view.ts';

/** The loss of another server stalls the volume for 5 to 6 s. */
const followAfterMs = 8000;

/** One damaged record hides the volume from all agents. If all followed, none would publish. */
export const isRepositoryUnreadable = (volume: VolumeFiles): Promise<boolean> =>
  volume.read(`${onVolume.krill}/data/repo/rrdp/notification.xml`).then(
    () => false,
    () => true,
  );

/** The follower's container, also if it does not run. */
export function findFollowerContainer({ memory, containers }: Pick<View, 'memory' | 'containers'>) {
  const spec = memory.serving?.spec.follower;
  return containers?.find(
    (container) => container.name === spec?.name && container.specHash === specHash(spec),
  );
}

/** The containers that should run now. */
export function wantedContainers(view: View): readonly ContainerSpec[] {
  const { containers = [], follower } = view.memory.serving?.spec ?? {};
  if (follower === undefined || !view.lacksRepository) return containers;
  // A restarted agent does not know for how long, but finds the container.
  const isDue =
    (view.attempts.repositoryLostMs ?? 0) >= followAfterMs || findFollowerContainer(view);
  return containers.map((container) =>
    isDue && container.name === follower.name ? follower : container,
  );
}
