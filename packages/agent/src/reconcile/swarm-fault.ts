import { type Fault, fault, noSwarmLeader, type SwarmMembership } from '@krillmanager/core';

/** The errors that a Swarm manager reports if the Swarm has no leader. */
const noLeaderPattern = /\bleader|deadline exceeded|code = (Unavailable|Canceled)/;

/** Translates Docker's Swarm error into a fault with a remedy. Null if there is no error. */
export function swarmFault(swarm: SwarmMembership | null): Fault | null {
  if (swarm?.problem == null) return null;
  if (swarm.state === 'active' && swarm.manager && noLeaderPattern.test(swarm.problem)) {
    return noSwarmLeader;
  }
  if (/swarm-node\.crt.*not valid after/.test(swarm.problem)) {
    return fault(
      'swarm-expired',
      "this node's certificate for Docker Swarm has expired",
      'if other nodes are in the Swarm, wait for the agent. If all nodes have this fault, run "krillmanager recover"',
    );
  }
  return fault(
    'swarm-fails',
    `Docker Swarm: ${swarm.problem.replaceAll(/rpc error: code = \w+ desc = /g, '')}`,
    'run "docker info" on this node. "krillmanager init" repairs the Swarm',
  );
}
