import { type Ip, ownAddress } from '../base/ip.ts';
import { paths } from '../config/paths.ts';
import type { Role } from '../config/role.ts';
import { type Fault, fault } from '../faults/fault.ts';
import type { NodeFacts } from './node-facts.ts';

export type DockerSetup = Pick<
  NodeFacts,
  'docker' | 'configuresLiveRestore' | 'nftablesExcludesSwarm'
>;

/** Why the services cannot work with this Docker. `init` refuses it, and `status` reports it. */
export function dockerFaults(
  server: string,
  { docker, configuresLiveRestore, nftablesExcludesSwarm }: DockerSetup,
  role: Role,
): readonly Fault[] {
  const [major = 0, minor = 0] = docker?.version.split('.').map(Number) ?? [Infinity];
  const isOld = major < 20 || (major === 20 && minor < 10);
  const runs = `Docker on ${server} runs with`;
  // In a Swarm, dockerd does not even start with live-restore. Then only its configuration file shows the setting.
  const hasLiveRestore = role === 'member' && (docker?.liveRestore || configuresLiveRestore);
  const liveRestore = docker?.liveRestore
    ? `${runs} live-restore`
    : `${paths.dockerConfiguration} on ${server} turns on live-restore`;
  const refused = [
    [isOld, `Docker ${docker?.version} on ${server} is too old`, 'install 20.10 or later'],
    [hasLiveRestore, liveRestore, noLiveRestore],
    [
      role === 'member' && nftablesExcludesSwarm,
      `Docker on ${server} is set to its nftables back end`,
      noNftables,
    ],
    [docker?.rootless, `${runs} rootless mode`, 'run the system-wide daemon'],
    [docker?.rootDir.startsWith('/var/snap/'), `${runs} the confinement of a snap`, noSnap],
    [docker?.usernsRemap, `${runs} userns-remap`, noRemap],
  ] as const;
  return refused.flatMap(([found, what, remedy]) =>
    found ? [fault('docker-unsupported', what, remedy)] : [],
  );
}

const noLiveRestore = 'Swarm does not work with it: set "live-restore": false';
const noNftables = `Swarm does not work with it: remove "firewall-backend" from ${paths.dockerConfiguration} or from dockerd's options, and restart Docker`;
const noSnap = 'install the package docker.io or docker-ce instead';
const noRemap = 'remove "userns-remap": host networking does not work with it';

/** Null while the server has its address. @param nodes as it remembers them: it was among these */
export function addressFault(nodes: readonly Ip[], addresses: readonly Ip[]): Fault | null {
  if (nodes.length === 0 || ownAddress(nodes, addresses) !== null) return null;
  return fault(
    'address-lost',
    `this server no longer has its address: it has ${addresses.join(', ') || 'none'}, and the nodes are ${nodes.join(', ')}`,
    'give it the former address again: a node keeps the address with which it joined',
  );
}
