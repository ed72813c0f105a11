/**
 * Preflight checks of a single server. They judge its `facts`, which its agent reports, and return
 * errors with a remedy. An empty list means that the check has passed. A brick is the directory in
 * which a server keeps its replica of the GlusterFS volume.
 */

import { type Desired, isVolumeUnreadable, type Observed } from '../model/cluster.ts';
import { hostName, type Ip } from '../model/ip.ts';
import type { GlusterFacts, NodeFacts } from '../model/node-facts.ts';
import { roleOf } from '../model/role.ts';
import { type CheckedServer, checkForInit } from '../model/server-checks.ts';
import { dockerFaults } from '../model/server-faults.ts';
import { mebibyte } from '../model/units.ts';
import { finding, UserError } from '../model/user-error.ts';
import { paths } from '../paths.ts';
import { diffBricks, stoppedBricks } from './bricks.ts';
import {
  type CheckNode,
  checkForeignMembership,
  checkFounder,
  isPoolKnown,
} from './check-membership.ts';

/** Finds everything that prevents a server from becoming or staying a node. */
export const checkNode: CheckNode = (ip, facts, observed, desired) => {
  const releaseErrors = checkRelease(ip, facts, observed, desired);
  // Another release may report other facts than those checked here.
  if (releaseErrors.length > 0) return releaseErrors;
  const checks: readonly CheckNode[] = [
    checkServer,
    checkGluster,
    checkForeignMembership,
    checkRecruitment,
    checkFounder,
    checkBrick,
    checkMemory,
    checkClock,
  ];
  return checks.flatMap((check) => check(ip, facts, observed, desired));
};

export const checkRelease: CheckNode = (ip, facts, _observed, { release }) => {
  if (facts.release === release.release) return [];
  return finding(`${ip} has release ${facts.release}, and this server has ${release.release}`, {
    hint: 'install the same release on both',
  });
};

function toCheckedServer(
  ip: Ip,
  facts: NodeFacts,
  observed: Observed,
  desired: Desired,
): CheckedServer {
  const { settings, nodes } = desired;
  // Whether the plan will put new data at this path, so that it needs free space.
  const getsData = (path: string): boolean => {
    // An arbiter keeps only the names of the files, not their contents.
    if (path === paths.brick && settings.storage.arbiter === ip) return false;
    return facts.cluster === null || getsNewBrick(ip, observed, desired);
  };
  return { name: ip, facts, settings, peers: nodes.filter((node) => node !== ip), getsData };
}

/** Checks that Docker answers, and runs the checks that `init` shares with the agent. */
export const checkServer: CheckNode = (ip, facts, observed, desired) => {
  const hasSpecificDockerFault = dockerFaults(ip, facts, roleOf(desired.settings)).length > 0;
  return [
    ...(facts.docker !== null || hasSpecificDockerFault
      ? []
      : finding(`Docker does not answer on ${ip}`, { hint: 'run "systemctl start docker" there' })),
    ...checkForInit(toCheckedServer(ip, facts, observed, desired), 'refuses').flatMap(
      ({ what, todo }) => finding(what, { hint: todo }),
    ),
  ];
};

/**
 * A lenient `checkServer` for `recover`. It blanks the facts about disks, routes, ports and the
 * Swarm's state, because a recovery is urgent, and replaces even a locked Swarm.
 */
export const checkDocker: CheckNode = (ip, facts, observed, desired) => {
  const swarm = { ...facts.swarm, state: 'unknown' };
  return checkServer(
    ip,
    { ...facts, swarm, disks: [], routes: [], takenPorts: [] },
    observed,
    desired,
  );
};

/** Problems of the servers that are shown, but do not stop the command. */
export const serverWarnings = (observed: Observed, desired: Desired): readonly string[] =>
  [...observed.facts].flatMap(([ip, facts]) =>
    checkForInit(toCheckedServer(ip, facts, observed, desired), 'warns').map(
      ({ what, todo }) => `${ip}: ${what}; ${todo}`,
    ),
  );

export const checkGluster: CheckNode = (ip, { gluster }, { facts, self, volume, peers }) => {
  if (gluster === null) {
    return finding(`glusterd does not answer on ${ip}`, {
      hint: `run "systemctl start glusterd" there`,
    });
  }
  const requiredMajor = poolMajor(facts.get(self)?.gluster ?? gluster);
  if (requiredMajor <= majorOf(gluster.version)) return [];
  const isNewPool = volume === null && peers.length === 0;
  const alternative = isNewPool ? `, or run this command on ${ip} instead` : '';
  return finding(
    `GlusterFS is ${gluster.version} on ${ip}, and the storage pool needs ${requiredMajor} or later`,
    { hint: `install GlusterFS ${requiredMajor} there${alternative}` },
  );
};

/** A pool keeps the op-version of its first server, e.g. 100000 of GlusterFS 10, until it is raised. */
const poolMajor = ({ version, opVersion }: GlusterFacts): number =>
  opVersion === undefined ? majorOf(version) : Math.floor(opVersion / 10_000);

const majorOf = (version: string): number => Number.parseInt(version, 10);

/** `init` would wait in vain for a server that accepts another master or join secret. */
const checkRecruitment: CheckNode = (ip, { recruit }, { self, wrongSecret }, { joinSecret }) => {
  const errors: UserError[] = [];
  const master = recruit?.master ?? self;
  if (master !== self) {
    errors.push(
      new UserError(`${ip} accepts only the master ${master}, and this server is ${self}`, {
        hint: `run "krillmanager --slave=1 --master=${self} init" on ${ip}, or this command on ${master}`,
      }),
    );
  }
  if (wrongSecret.includes(ip)) {
    const problem = joinSecret === undefined ? 'asks for a join secret' : 'has another join secret';
    errors.push(
      new UserError(`${ip} ${problem}`, {
        hint: `use the same --join-secret-file=FILE with this command and with "krillmanager --slave=1 init" on ${ip}`,
      }),
    );
  }
  return errors;
};

/**
 * Checks the brick's directory, if the plan would create or restart a brick there. The state `used`
 * means that the directory contains a brick.
 */
const checkBrick: CheckNode = (ip, { brick: directoryState }, observed, desired) => {
  if (directoryState === 'absent' || directoryState === 'empty') return [];
  const isNewBrick = getsNewBrick(ip, observed, desired);
  const isStopped = stoppedBricks(observed).some(
    (stoppedBrick) => stoppedBrick.brick.host === hostName(ip),
  );
  if (!isNewBrick && (!isStopped || directoryState === 'used')) return [];
  if (directoryState === 'broken') {
    return finding(`${paths.brick} on ${ip} cannot be read`, {
      hint: 'replace the disk, mount the new one in its place, and run this command again: it is filled from the other bricks',
    });
  }
  // A new brick must start empty. GlusterFS accepts the directory as it is, and would mix its
  // contents into the volume, even those of an earlier brick.
  if (isNewBrick) {
    return finding(`${paths.brick} on ${ip} is not empty`, {
      hint: 'it may have an old brick, or other data: check it, move it away, and run this command again',
    });
  }
  return finding(`${paths.brick} on ${ip} has other data instead of its brick`, {
    hint: 'mount the disk with the brick there; or move the other data away and run this command again: the brick is filled from the others',
  });
};

/** Before there is a volume, this is true for every node, because each may get a brick later. */
function getsNewBrick(ip: Ip, observed: Observed, desired: Desired): boolean {
  // If glusterd or the volume does not answer, it is unknown which bricks will be added.
  if (!isPoolKnown(observed) || isVolumeUnreadable(observed)) return false;
  const { volume } = observed;
  if (volume === null) return true;
  return diffBricks(volume, observed, desired).added.some(({ host }) => host === hostName(ip));
}

const maxClockSkewMs = 2000;

/** A machine that is sold with 2 GB reports slightly less. */
const minMemoryShare = 0.85;

/**
 * Refuses a new server with much less memory than Krill's limit. The limit would have no effect
 * there, and the kernel might kill any process. Members are exempt, because their memory has been
 * sufficient so far. So is an arbiter, which may be a small server.
 */
const checkMemory: CheckNode = (ip, { cluster, memoryBytes }, _observed, { settings }) => {
  const memoryMiB = Math.round(memoryBytes / mebibyte);
  const limitMiB = settings.limits.krillMiB;
  const isExempt = cluster !== null || settings.storage.arbiter === ip;
  if (isExempt || memoryBytes >= minMemoryShare * limitMiB * mebibyte) return [];
  return finding(`${ip} has ${memoryMiB} MiB of memory, and Krill may take ${limitMiB} MiB`, {
    hint: 'add memory, or lower the limit of Krill: "limits.krillMiB" in the configuration',
  });
};

const checkClock: CheckNode = (ip, _facts, { skewMs }) => {
  const offsetMs = Math.abs(skewMs.get(ip) ?? 0);
  if (offsetMs <= maxClockSkewMs) return [];
  const seconds = Math.round(offsetMs / 1000);
  return finding(`the clock of ${ip} differs from that of this server by ${seconds} s`, {
    hint: 'set up time synchronisation (systemd-timesyncd or chrony) on both',
  });
};
