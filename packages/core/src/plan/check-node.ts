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

/** All that prevents a server from becoming or staying a node, by its agent's facts. */
export const checkNode: CheckNode = (ip, facts, observed, desired) => {
  const release = checkRelease(ip, facts, observed, desired);
  // Another release may report other facts than those checked here.
  if (release.length > 0) return release;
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

function serverOf(ip: Ip, facts: NodeFacts, observed: Observed, desired: Desired): CheckedServer {
  const { settings, nodes } = desired;
  const getsData = (path: string): boolean => {
    // An arbiter keeps only the names of the files, not their contents.
    if (path === paths.brick && settings.storage.arbiter === ip) return false;
    return facts.cluster === null || getsCopy(ip, observed, desired);
  };
  return { name: ip, facts, settings, peers: nodes.filter((node) => node !== ip), getsData };
}

/** The checks that the agent makes, too. */
export const checkServer: CheckNode = (ip, facts, observed, desired) => {
  const isExplained = dockerFaults(ip, facts, roleOf(desired.settings)).length > 0;
  return [
    ...(facts.docker !== null || isExplained
      ? []
      : finding(`Docker does not answer on ${ip}`, { hint: 'run "systemctl start docker" there' })),
    ...checkForInit(serverOf(ip, facts, observed, desired), 'refuses').flatMap(({ what, todo }) =>
      finding(what, { hint: todo }),
    ),
  ];
};

/** For `recover`, which is urgent, and replaces even a locked Swarm. */
export const checkDocker: CheckNode = (ip, facts, observed, desired) => {
  const swarm = { ...facts.swarm, state: 'unknown' };
  return checkServer(
    ip,
    { ...facts, swarm, disks: [], routes: [], takenPorts: [] },
    observed,
    desired,
  );
};

/** What does not prevent a plan. */
export const serverWarnings = (observed: Observed, desired: Desired): readonly string[] =>
  [...observed.facts].flatMap(([ip, facts]) =>
    checkForInit(serverOf(ip, facts, observed, desired), 'warns').map(
      ({ what, todo }) => `${ip}: ${what}; ${todo}`,
    ),
  );

export const checkGluster: CheckNode = (ip, { gluster }, { facts, self, volume, peers }) => {
  if (gluster === null) {
    return finding(`glusterd does not answer on ${ip}`, {
      hint: `run "systemctl start glusterd" there`,
    });
  }
  const needed = poolMajor(facts.get(self)?.gluster ?? gluster);
  if (needed <= majorOf(gluster.version)) return [];
  const founds = volume === null && peers.length === 0;
  const otherwise = founds ? `, or run this command on ${ip} instead` : '';
  return finding(
    `GlusterFS is ${gluster.version} on ${ip}, and the storage pool needs ${needed} or later`,
    { hint: `install GlusterFS ${needed} there${otherwise}` },
  );
};

/** A pool keeps the op-version of its first server, e.g. 100000 of GlusterFS 10, until it is raised. */
const poolMajor = ({ version, opVersion }: GlusterFacts): number =>
  opVersion === undefined ? majorOf(version) : Math.floor(opVersion / 10_000);

const majorOf = (version: string): number => Number.parseInt(version, 10);

/** `init` would wait in vain for a server that accepts another master or join secret. */
const checkRecruitment: CheckNode = (ip, { recruit }, { self, wrongSecret }, { joinSecret }) => {
  const found: UserError[] = [];
  const master = recruit?.master ?? self;
  if (master !== self) {
    found.push(
      new UserError(`${ip} accepts only the master ${master}, and this server is ${self}`, {
        hint: `run "krillmanager --slave=1 --master=${self} init" on ${ip}, or this command on ${master}`,
      }),
    );
  }
  if (wrongSecret.includes(ip)) {
    const what = joinSecret === undefined ? 'asks for a join secret' : 'has another join secret';
    found.push(
      new UserError(`${ip} ${what}`, {
        hint: `use the same --join-secret-file=FILE with this command and with "krillmanager --slave=1 init" on ${ip}`,
      }),
    );
  }
  return found;
};

/** What prevents a copy of the volume from being created or restored on this node. */
const checkBrick: CheckNode = (ip, { brick }, observed, desired) => {
  if (brick === 'absent' || brick === 'empty') return [];
  const isNew = getsCopy(ip, observed, desired);
  const isIdle = stoppedBricks(observed).some((copy) => copy.brick.host === hostName(ip));
  if (!isNew && (!isIdle || brick === 'used')) return [];
  if (brick === 'broken') {
    return finding(`${paths.brick} on ${ip} cannot be read`, {
      hint: 'replace the disk, mount the new one in its place, and run this command again: it is filled from the other bricks',
    });
  }
  // A new copy must begin empty. GlusterFS accepts the directory as it is, and would mix its
  // contents with the volume, even those of an earlier copy.
  if (isNew) {
    return finding(`${paths.brick} on ${ip} is not empty`, {
      hint: 'it may have an old brick, or other data: check it, move it away, and run this command again',
    });
  }
  return finding(`${paths.brick} on ${ip} has other data instead of its brick`, {
    hint: 'mount the disk with the brick there; or move the other data away and run this command again: the brick is filled from the others',
  });
};

/** Before there is a volume, this applies to every node, because each may get a copy later. */
function getsCopy(ip: Ip, observed: Observed, desired: Desired): boolean {
  // If glusterd or the volume does not answer, the copies are unknown.
  if (!isPoolKnown(observed) || isVolumeUnreadable(observed)) return false;
  const { volume } = observed;
  if (volume === null) return true;
  return diffBricks(volume, observed, desired).added.some(({ host }) => host === hostName(ip));
}

const clockSkewMs = 2000;

/** A machine that is sold with 2 GB reports slightly less. */
const minMemoryShare = 0.85;

/**
 * A limit far above the available memory has no effect: the kernel may end any process first.
 * Existing nodes are not checked, because their memory has been sufficient. An arbiter may be
 * small.
 */
const checkMemory: CheckNode = (ip, { cluster, memoryBytes }, _observed, { settings }) => {
  const has = Math.round(memoryBytes / mebibyte);
  const wanted = settings.limits.krillMiB;
  const isSpared = cluster !== null || settings.storage.arbiter === ip;
  if (isSpared || memoryBytes >= minMemoryShare * wanted * mebibyte) return [];
  return finding(`${ip} has ${has} MiB of memory, and Krill may take ${wanted} MiB`, {
    hint: 'add memory, or lower the limit of Krill: "limits.krillMiB" in the configuration',
  });
};

const checkClock: CheckNode = (ip, _facts, { skewMs }) => {
  const apartMs = Math.abs(skewMs.get(ip) ?? 0);
  if (apartMs <= clockSkewMs) return [];
  const seconds = Math.round(apartMs / 1000);
  return finding(`the clock of ${ip} differs from that of this server by ${seconds} s`, {
    hint: 'set up time synchronisation (systemd-timesyncd or chrony) on both',
  });
};
