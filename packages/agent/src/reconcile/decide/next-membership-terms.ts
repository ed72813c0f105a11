/**
 * Enforces the join terms, which limit who may add this server to a cluster: one master (the server
 * that runs `init`), whoever knows a join secret, or both. The seal is the master's proof that it
 * knows the secret. `memory` is what this server has stored on its local disk.
 *
 * Invariant: these checks only refuse or wait. Null means that joining may go on.
 */

import { isPeer } from '@krillmanager/core';
import type { Action } from '../action.ts';
import type { View } from '../view.ts';

/** If the pool does not contain the expected master, it belongs to another cluster. */
export function refuseForeignPool({ joinTerms, pool, memory }: View): Action | null {
  const master = joinTerms?.master ?? null;
  if (memory.cluster !== null || master === null || pool === null) return null;
  if (pool.peers.length === 0 || pool.peers.some((peer) => isPeer(peer, master))) return null;
  const peerHosts = pool.peers.flatMap(({ hosts }) => hosts.slice(0, 1));
  const because = `${peerHosts.join(', ')} added this server to a storage pool, but it accepts only the master ${master}`;
  return { do: 'refuse', because };
}

/**
 * If this server requires a join secret, the cluster must first prove that it knows the secret.
 * Until then, its settings and its token are not used.
 */
export function checkJoinTerms({ joinTerms, volume, swarm, memory }: View): Action | null {
  const isInSwarm = swarm !== null && swarm.state !== 'inactive';
  if (joinTerms === null || isInSwarm) return null;
  // A node that rejoins has checked the terms when it first became a member.
  const hasBeenMember = memory.serving !== null;
  if (hasBeenMember) return null;
  const { master, seal } = joinTerms;
  if (seal === 'wrong') {
    return { do: 'refuse', because: 'the master has another join secret than this server' };
  }
  if (seal === 'missing') {
    return {
      do: 'wait',
      for: 'the master to prove that it has the join secret. If this lasts, give the master --join-secret-file',
    };
  }
  const managers = volume?.join?.managers ?? [];
  if (master === null || managers.length === 0 || managers.includes(master)) return null;
  return {
    do: 'refuse',
    because: `the managers are ${managers.join(', ')}, but this server accepts only the master ${master}`,
  };
}
