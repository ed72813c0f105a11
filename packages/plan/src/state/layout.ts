/** How many GlusterFS replicas (bricks) and Swarm managers a cluster has, and where its bricks are. */

import {
  type Brick,
  formatBrick,
  hostName,
  type Ip,
  paths,
  type ServiceSettings,
  type StorageSettings,
  type VolumeSpec,
  type VolumeState,
  volumeName,
  volumeOptions,
} from '@krillmanager/core';

/**
 * An even number above two is rounded down. In an even split, GlusterFS keeps the half with the
 * first brick, while the Swarm's majority may be in the other half.
 */
export function replicaCountFor(
  { replicas }: Pick<StorageSettings, 'replicas'>,
  nodeCount: number,
): number {
  const maxReplicas = replicas === 'all' ? nodeCount : Math.min(replicas, nodeCount);
  return maxReplicas > 2 && maxReplicas % 2 === 0 ? maxReplicas - 1 : maxReplicas;
}

/** Three managers tolerate one failure, and five tolerate two. Two would be no better than one. */
export function managerCountFor(
  { managers }: Pick<ServiceSettings, 'managers'>,
  nodeCount: number,
) {
  if (nodeCount < 3) return 1;
  return managers ?? (nodeCount >= 7 ? 5 : 3);
}

/** The first nodes get the bricks. An arbiter, which votes but stores no file contents, is last. */
export function volumeFor(
  nodes: readonly Ip[],
  storage: Pick<StorageSettings, 'replicas' | 'arbiter'>,
): VolumeSpec {
  const { arbiter } = storage;
  const replica = replicaCountFor(storage, nodes.length);
  const dataNodes = nodes.filter((ip) => ip !== arbiter);
  const brickNodes =
    arbiter === undefined ? nodes.slice(0, replica) : [...dataNodes.slice(0, replica - 1), arbiter];
  return {
    name: volumeName,
    bricks: brickNodes.map((ip) => ({ host: hostName(ip), path: paths.brick })),
    replica,
    ...(arbiter !== undefined && { arbiter: true }),
    options: optionsFor(nodes),
  };
}

/**
 * Only these nodes may mount the volume. They are listed by name and address: with addresses alone,
 * a peer that is probed later is rejected.
 */
const optionsFor = (nodes: readonly Ip[]): Readonly<Record<string, string>> => ({
  ...volumeOptions,
  'auth.allow': nodes.flatMap((ip) => [hostName(ip), ip]).join(','),
});

export const isArbiter = (
  { arbiter, bricks }: Pick<VolumeState, 'arbiter' | 'bricks'>,
  brick: Brick,
): boolean => arbiter === true && bricks.at(-1)?.host === brick.host;

export const isSameBrick = (a: Brick, b: Brick): boolean => formatBrick(a) === formatBrick(b);

export const includesBrick = (bricks: readonly Brick[], brick: Brick): boolean =>
  bricks.some((other) => isSameBrick(brick, other));

/** GlusterFS needs over half of the bricks. With exactly half, the first brick breaks the tie. */
export function hasQuorum(usableBricks: readonly Brick[], allBricks: readonly Brick[]): boolean {
  const half = allBricks.length / 2;
  const hasFirstBrick = usableBricks.some((brick) => brick === allBricks[0]);
  return usableBricks.length > half || (usableBricks.length === half && hasFirstBrick);
}
