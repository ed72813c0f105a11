import type { Ip, IpFamily } from '../base/ip.ts';
import type { StorageTlsFacts } from './storage-trust.ts';

/** What a node reports about itself to any caller. No secrets. */
export interface NodeFacts {
  readonly release: string;
  readonly hostname: string;
  readonly addresses: readonly Ip[];
  /** A hash; absent if the machine has no id, or if the agent's release does not report it. */
  readonly machineId?: string;
  /** The node's clock when it answered, milliseconds since the epoch. */
  readonly clockMs: number;
  readonly docker: DockerFacts | null;
  /** Docker's configuration file turns it on. */
  readonly configuresLiveRestore?: true;
  /** Docker runs or will start with its nftables back end, and no setting lets Swarm work with that. */
  readonly nftablesExcludesSwarm?: true;
  readonly gluster: GlusterFacts | null;
  /** The operator has given GlusterFS certificates of their own. */
  readonly hasOwnGlusterTls?: true;
  /** Absent then, and in older releases. */
  readonly storageTls?: StorageTlsFacts;
  /** The program `gluster` is missing, so glusterd cannot be asked. */
  readonly lacksGluster?: true;
  /** The identity of a glusterd that does not answer. */
  readonly glusterUuid?: string;
  /** glusterd has failed, and the agent is starting it. */
  readonly glusterStarts?: true;
  readonly swarm: { readonly clusterId: string | null; readonly state: string };
  /** Managers need a key after each start of dockerd. Only the Swarm's leader reports it. */
  readonly hasAutolock?: boolean;
  /** DNS resolvers that a running service has, and the server has not. */
  readonly formerResolvers?: readonly {
    readonly service: string;
    readonly addresses: readonly string[];
  }[];
  /** The cluster that this node remembers. */
  readonly cluster: { readonly id: string; readonly epoch: number } | null;
  /** The node was removed from its cluster, and waits until the storage pool removes it. */
  readonly leaving?: true;
  /** It has only heard of its removal from other nodes. It returns if they list it. */
  readonly outlived?: true;
  /** `broken`: the directory cannot be read, e.g. because the disk fails. */
  readonly brick: 'absent' | 'empty' | 'used' | 'foreign' | 'broken';
  /** The brick counts as empty, but has a seed that has not joined the volume. */
  readonly hasSeed?: true;
  /** The file systems that the product writes to, each once. */
  readonly disks: readonly DiskFacts[];
  readonly memoryBytes: number;
  /** TCP ports on which a program outside the cluster listens. */
  readonly takenPorts: readonly number[];
  /** Addresses that this node can resolve by their km- host name. */
  readonly named: readonly Ip[];
  /** IPv4 routes without the default route; absent if the agent's release does not report them. */
  readonly routes?: readonly RouteFacts[];
  /** Absent if any master may add this server, or if it already is a member. */
  readonly recruit?: RecruitFacts;
}

export interface RouteFacts {
  /** e.g. "10.0.0.0/24" */
  readonly network: string;
  readonly device: string;
}

/** Which master may add a server that is not a member yet. */
export interface RecruitFacts {
  readonly master: Ip | null;
  /** Proves the server's join secret to a master that has the same; null if none is required. */
  readonly proof: string | null;
}

export interface DiskFacts {
  /** The directory of the product on this file system. */
  readonly path: string;
  readonly freeBytes: number;
  readonly totalBytes: number;
  readonly freeInodes?: number;
  /** 0 if the file system has no fixed number. */
  readonly totalInodes?: number;
}

export interface DockerFacts {
  /** e.g. "20.10.24" */
  readonly version: string;
  readonly apiVersion: string;
  readonly liveRestore: boolean;
  readonly rootless: boolean;
  readonly usernsRemap: boolean;
  /** It has the nftables back end, and is in no Swarm, which would prove that the two work together. */
  readonly nftablesWithoutSwarm?: true;
  /** The directory of Docker's data. */
  readonly rootDir: string;
}

export interface GlusterFacts {
  readonly version: string;
  /** Identifies it among its peers; absent before it has one, and in older releases. */
  readonly uuid?: string;
  /** The version of its pool's protocol, e.g. 100000; absent before it has one. */
  readonly opVersion?: number;
  /** All names and addresses of the pool's other members, as this node knows them. */
  readonly peers: readonly string[];
  /** The same, for connected members only. */
  readonly connected: readonly string[];
  /** The only family over which glusterd connects to its peers. */
  readonly family: IpFamily;
}
