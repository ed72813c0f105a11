/*
 * Removes all versions of these images with their containers. Running commands and the services in `keep` stay.
 * Loading an image replaces no layer that dockerd believes it has. A layer goes only with the last image
 * and container that use it, and our images share layers, also with those of other releases.
 */
import { ownerLabel } from '@krillmanager/core';
import type { ContainerInfo } from 'dockerode';
import { containerName, swarmServiceLabel } from './create-options.ts';
import { type Engine, unlessStatus } from './engine.ts';

export async function discardImages(
  engine: Engine,
  refs: readonly string[],
  keep: readonly string[],
): Promise<void> {
  // Without a filter, Docker would list the operator's images, too.
  if (refs.length === 0) return;
  const reference = refs.map((ref) => ref.replace(/:[^:/]+$/, ''));
  const images = await engine.ask('looking for the images', (docker) =>
    docker.listImages({ filters: { reference } }),
  );
  const isKept = ({ State, Labels }: ContainerInfo): boolean => {
    const service = Labels[ownerLabel] ?? Labels[swarmServiceLabel]?.replace(containerName(''), '');
    // A container without a service is a command's, and exits by itself.
    return State === 'running' && (service === undefined || keep.includes(service));
  };
  const removeContainers = async (): Promise<void> => {
    const all = await engine.ask('listing the containers', (docker) =>
      docker.listContainers({ all: true }),
    );
    const ours = all.filter(({ ImageID }) => images.some(({ Id }) => Id === ImageID));
    for (const { Id } of ours.filter((container) => !isKept(container))) {
      await engine
        .ask('removing a container', (docker) => docker.getContainer(Id).remove({ force: true }))
        .catch(unlessGoneOrInUse);
    }
  };
  await removeContainers();
  // By its id, even "force" removes no image of a running container.
  for (const { Id } of images) {
    await engine
      .ask('removing an image', (docker) => docker.getImage(Id).remove({ force: true }))
      .catch(unlessGoneOrInUse);
  }
  // Swarm may have made another one meanwhile.
  await removeContainers();
}

export const unlessGoneOrInUse = unlessStatus(404, 409);
