import { type Ip, volumeName } from '@krillmanager/core';
import type { FakeWorld } from './fake-world.ts';

/** The role of each node in the cluster, as one node sees it. */
export async function seenFrom(world: FakeWorld, ip: Ip) {
  const { swarm, pool } = world.at(ip).machine;
  const [volume, nodes, peers] = await Promise.all([
    pool.volume(volumeName),
    swarm.nodes(),
    pool.peers(),
  ]);
  return {
    bricks: (volume?.bricks ?? []).map(({ host }) => host).toSorted(),
    allowed: volume?.options['auth.allow']?.split(',') ?? [],
    swarm: nodes.map(({ address }) => address).toSorted(),
    managers: nodes.filter(({ role }) => role === 'manager').map(({ address }) => address),
    peers: peers.flatMap(({ hosts }) => hosts).toSorted(),
  };
}
