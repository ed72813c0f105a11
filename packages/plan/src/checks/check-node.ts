/**
 * Checks whether a server fits this cluster, from the `facts` that its agent reports. Each check
 * returns errors with a remedy, or an empty list if it has passed.
 */

import { finding, type GlusterFacts } from '@krillmanager/core';
import { checkEnrolment } from './check-enrolment.ts';
import { type CheckNode, checkForeignMembership, checkFounder } from './check-membership.ts';
import { checkServer } from './check-node-server.ts';

/** Finds everything that prevents a server from becoming or staying a node. */
export const checkNode: CheckNode = (ip, facts, observed, desired) => {
  const releaseErrors = checkRelease(ip, facts, observed, desired);
  // Another release may report other facts than those checked here.
  if (releaseErrors.length > 0) return releaseErrors;
  const checks: readonly CheckNode[] = [
    checkForeignMembership,
    checkEnrolment,
    // The server that founds a cluster must not share its Swarm or storage pool with outsiders.
    checkFounder,
    checkServer,
    checkGlusterVersion,
    checkVolumeImport,
  ];
  return checks.flatMap((check) => check(ip, facts, observed, desired));
};

export const checkRelease: CheckNode = (ip, facts, { status }, { release }) => {
  if (facts.release === release.release) return [];
  const advice = status.has(ip) ? ': "krillmanager status" gives the command' : '';
  return finding(`${ip} has release ${facts.release}, and this server has ${release.release}`, {
    hint: `install the same release on both${advice}`,
  });
};

export const checkGlusterVersion: CheckNode = (ip, { gluster }, { facts, self, volume, peers }) => {
  // `checkServer` reports a glusterd that does not answer.
  if (gluster === null) return [];
  const requiredMajor = poolMajor(facts.get(self)?.gluster ?? gluster);
  if (requiredMajor <= majorOf(gluster.version)) return [];
  const isNewPool = volume === null && peers.length === 0;
  const alternative = isNewPool ? `, or run this command on ${ip} instead` : '';
  return finding(
    `GlusterFS is ${gluster.version} on ${ip}, and the storage pool needs ${requiredMajor} or later`,
    { hint: `install GlusterFS ${requiredMajor} there${alternative}` },
  );
};

/**
 * Since 11.0, GlusterFS needs fields in a volume's description that version 10 does not send. It
 * would join the pool without the volume, and then fail the pool's commands.
 */
const checkVolumeImport: CheckNode = (ip, { gluster }, { facts, self, volume }) => {
  if (volume === null || gluster === null || majorOf(gluster.version) < 11) return [];
  const memberVersions = [...facts].flatMap(([node, { gluster: each }]) =>
    each !== null && (node === self || each.peers.length > 0) ? [each.version] : [],
  );
  if (memberVersions.some((version) => majorOf(version) >= 11)) return [];
  return finding(
    `GlusterFS ${gluster.version} on ${ip} cannot import the volume from an older GlusterFS`,
    {
      hint: 'install Debian 12 there. Or first upgrade this server to Debian 13: see docs/special-upgrades.md',
    },
  );
};

/** A pool keeps the op-version of its first server, e.g. 100000 of GlusterFS 10, until it is raised. */
const poolMajor = ({ version, opVersion }: GlusterFacts): number =>
  opVersion === undefined ? majorOf(version) : Math.floor(opVersion / 10_000);

const majorOf = (version: string): number => Number.parseInt(version, 10);
