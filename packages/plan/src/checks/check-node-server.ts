/**
 * Checks a server's daemons and resources, from the `facts` that its agent reports. `checkForInit`
 * has the rules, each of which either refuses or warns. This file selects their input.
 *
 * Invariant: a server is checked only for what the plan needs of it. For example, a mirror only
 * serves a copy of a repository, so it needs neither GlusterFS nor memory for Krill.
 */

import {
  type CheckedServer,
  checkForInit,
  dockerFaults,
  finding,
  hostName,
  type Ip,
  type NodeFacts,
  paths,
  roleOf,
  type UserError,
} from '@krillmanager/core';
import { diffBricks, stoppedBricks } from '../plans/bricks.ts';
import type { Desired } from '../state/desired.ts';
import { isVolumeUnreadable, type Observed } from '../state/observed.ts';
import { type CheckNode, isInOtherCluster, isPoolKnown } from './check-membership.ts';

export const checkServer: CheckNode = (ip, facts, observed, desired) =>
  refusalsOf(toCheckedServer(ip, facts, observed, desired));

/**
 * Checks only dockerd and glusterd, because `recover` is urgent and replaces even a locked Swarm.
 * A check passes if its input is absent or empty. So leaving out the Swarm, disks, ports and peers
 * skips the checks of the Swarm's lock, free space, port conflicts and routes.
 */
export const checkDaemons: CheckNode = (ip, { swarm: _swarm, ...facts }, _observed, { settings }) =>
  refusalsOf({ name: ip, facts: { ...facts, disks: [], takenPorts: [] }, settings, peers: [] });

/** Problems of the servers that are shown, but do not stop the command. */
export const serverWarnings = (observed: Observed, desired: Desired): readonly string[] => [
  ...[...observed.facts].flatMap(([ip, facts]) =>
    checkForInit(toCheckedServer(ip, facts, observed, desired), 'warns').map(
      ({ what, todo }) => `${ip}: ${what}; ${todo}`,
    ),
  ),
  ...sharedHostnames(observed, desired),
];

/** A remote has one directory for each host name. Cloned servers often keep theirs. */
function sharedHostnames({ facts }: Observed, { nodes, settings }: Desired): readonly string[] {
  if (settings.log.remote === undefined && settings.backup.remote === undefined) return [];
  return [...Map.groupBy(nodes, (ip) => facts.get(ip)?.hostname)]
    .filter(([hostname, ips]) => hostname !== undefined && ips.length > 1)
    .map(
      ([hostname, ips]) =>
        `${ips.join(', ')} have the same host name, ${hostname}, so their logs and backups share one directory of the remote; run "hostnamectl set-hostname NAME" on each`,
    );
}

/** Adds to a server's facts what the plan intends for it. That decides which checks apply. */
function toCheckedServer(
  ip: Ip,
  facts: NodeFacts,
  observed: Observed,
  desired: Desired,
): CheckedServer {
  const { settings, nodes } = desired;
  const isNewServer = facts.cluster === null;
  // Whether the plan will put new data at this path, so that it needs free space.
  const getsData = (path: string): boolean => {
    // An arbiter keeps only the names of the files, not their contents.
    if (path === paths.brick && settings.storage.arbiter === ip) return false;
    return isNewServer || getsNewBrick(ip, observed, desired);
  };
  const server = { name: ip, settings, peers: nodes.filter((node) => node !== ip), getsData };
  if (roleOf(settings) === 'mirror') {
    // A mirror does not use GlusterFS. A fact that is left out is not checked.
    const { gluster: _gluster, ...mirrorFacts } = facts;
    return { ...server, facts: mirrorFacts };
  }
  // Too little memory for Krill is an error on a `new` server, and a warning on a member (`present`).
  // An arbiter may run Krill, too. But it is meant to be small, so it only gets the warning.
  const krillHost = isNewServer && settings.storage.arbiter !== ip ? 'new' : 'present';
  return {
    ...server,
    facts,
    krillHost,
    // The brick of another cluster is in use, and must not be moved.
    brickUse: isInOtherCluster(facts, observed) ? undefined : brickUseOf(ip, observed, desired),
    skew: { from: 'this server', ms: Math.abs(observed.skewMs.get(ip) ?? 0) },
  };
}

/** Why the brick's directory is checked: it gets a `new` brick, or its brick has stopped (`idle`). */
function brickUseOf(ip: Ip, observed: Observed, desired: Desired): CheckedServer['brickUse'] {
  if (getsNewBrick(ip, observed, desired)) return 'new';
  const isStopped = stoppedBricks(observed).some(({ brick }) => brick.host === hostName(ip));
  return isStopped ? 'idle' : undefined;
}

/** Runs the checks that stop `init`: Docker, glusterd, routes, disks, ports, memory and clock. */
function refusalsOf(server: CheckedServer): UserError[] {
  const { name, facts, settings } = server;
  // `docker` is null if dockerd does not answer. The `??` only removes undefined from its type.
  const dockerSetup = { ...facts, docker: facts.docker ?? null };
  // An unsupported setting, such as live-restore, may keep dockerd from starting. `checkForInit`
  // reports that setting below. Here it only suppresses the misleading advice to start Docker.
  const isDockerSetupUnsupported = dockerFaults(name, dockerSetup, roleOf(settings)).length > 0;
  const isDockerJustDown = facts.docker === null && !isDockerSetupUnsupported;
  const hint = 'run "systemctl start docker" there';
  return [
    ...(isDockerJustDown ? finding(`Docker does not answer on ${name}`, { hint }) : []),
    ...checkForInit(server, 'refuses').flatMap(({ what, todo }) => finding(what, { hint: todo })),
  ];
}

/** Before there is a volume, this is true for every node, because each may get a brick later. */
function getsNewBrick(ip: Ip, observed: Observed, desired: Desired): boolean {
  // If glusterd or the volume does not answer, it is unknown which bricks will be added.
  if (!isPoolKnown(observed) || isVolumeUnreadable(observed)) return false;
  const { volume } = observed;
  if (volume === null) return true;
  return diffBricks(volume, observed, desired).added.some(({ host }) => host === hostName(ip));
}
