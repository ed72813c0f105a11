import type { ServiceSettings, StorageSettings } from '../model/cluster.ts';
import { hostName, type Ip } from '../model/ip.ts';
import { paths, volumeName } from '../paths.ts';
import { volumeOptions } from '../policy.ts';
import type { VolumeSpec } from '../ports/storage-pool.ts';

/**
 * The number of copies. It is never an even number above two: if half of such copies are lost, the
 * first brick decides, while the Swarm's majority may be on the other side.
 */
export function replicaCountFor(
  { replicas }: Pick<StorageSettings, 'replicas'>,
  nodes: number,
): number {
  const most = replicas === 'all' ? nodes : Math.min(replicas, nodes);
  return most > 2 && most % 2 === 0 ? most - 1 : most;
}

/** Three managers tolerate the loss of one, five of two. Of two nodes, the first decides alone. */
export function managerCountFor({ managers }: Pick<ServiceSettings, 'managers'>, nodes: number) {
  if (nodes < 3) return 1;
  return managers ?? (nodes >= 7 ? 5 : 3);
}

/** The volume of a cluster of these nodes. The first nodes hold the copies; an arbiter is last. */
export function volumeFor(
  nodes: readonly Ip[],
  storage: Pick<StorageSettings, 'replicas' | 'arbiter'>,
): VolumeSpec {
  const { arbiter } = storage;
  const replica = replicaCountFor(storage, nodes.length);
  const whole = nodes.filter((ip) => ip !== arbiter);
  const holders =
    arbiter === undefined ? nodes.slice(0, replica) : [...whole.slice(0, replica - 1), arbiter];
  return {
    name: volumeName,
    bricks: holders.map((ip) => ({ host: hostName(ip), path: paths.brick })),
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
