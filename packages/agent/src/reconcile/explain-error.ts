import { basename } from 'node:path';
import {
  damagedRecord,
  type Fault,
  fault,
  messageOf,
  type SwarmMembership,
} from '@krillmanager/core';

/**
 * What an error of the volume means; null if it is another error. Other processes touch the volume,
 * so only the system's words arrive: "CODE: text, call 'path'". Node has no name for ESTALE.
 */
export function volumeFault(error: unknown): Fault | null {
  const message = messageOf(error);
  if (message.includes('ENOTCONN: ')) {
    return fault(
      'volume-copies-missing',
      'this node reaches too few complete bricks (ENOTCONN)',
      'see with "gluster volume status" which bricks are down, and whether this node reaches the others',
    );
  }
  if (!/ESTALE: |Unknown system error -116\b/.test(message)) return damagedRecord(message);
  const [, path = 'a file'] = /, \w+ '([^']+)'/.exec(message) ?? [];
  return fault(
    'volume-file-stale',
    `the bricks disagree about ${basename(path)} (stale file handle)`,
    'if it stays so, see "gluster volume heal krillmanager info"',
  );
}

/** A manager asks the leader for the Swarm's state. Without one, that fails in several ways. */
const leaderless = /\bleader|deadline exceeded|code = (Unavailable|Canceled)/;

/** What Docker's error about the Swarm means; null if there is none. */
export function swarmFault(swarm: SwarmMembership | null): Fault | null {
  if (swarm?.problem == null) return null;
  if (swarm.state === 'active' && swarm.manager && leaderless.test(swarm.problem)) {
    return fault(
      'swarm-no-leader',
      'Docker Swarm: The swarm does not have a leader, so Krill cannot fail over',
      'an election takes up to a minute. If it stays so, see whether most managers are up and reach each other',
    );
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
