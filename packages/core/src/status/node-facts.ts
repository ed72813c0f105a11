import type { Ip, IpFamily } from '../base/ip.ts';
import { field, type RecordOf, recordOf } from '../base/record-schema.ts';
import type { PathNeeds } from '../config/path-table.ts';
import { clusterSchema } from './cluster-record.ts';
import type { StorageTlsFacts } from './storage-trust.ts';

const { extra, ips, list, number, partOf, record, text, texts, word } = field;

/** What a node reports about itself to any caller. No secrets. */
export type NodeFacts = RecordOf<typeof factsSchema>;
export const factsSchema = recordOf(() => ({
  release: text,
  hostname: text,
  addresses: ips,
  /** A hash; absent if the machine has no id, or if the agent's release does not report it. */
  machineId: extra<string>(),
  /** The node's clock when it answered, milliseconds since the epoch. */
  clockMs: number,
  docker: partOf<DockerFacts>({ version: text, rootDir: text }).nullable(),
  /** Docker's configuration file turns it on. */
  configuresLiveRestore: extra<true>(),
  /** Docker runs or will start with its nftables back end, and no setting lets Swarm work with that. */
  nftablesExcludesSwarm: extra<true>(),
  gluster: partOf<GlusterFacts>({ version: text, peers: texts, connected: texts }).nullable(),
  /** The operator has given GlusterFS certificates of their own. */
  hasOwnGlusterTls: extra<true>(),
  /** Absent then, and in older releases. */
  storageTls: extra<StorageTlsFacts>(),
  /** The program `gluster` is missing, so glusterd cannot be asked. */
  lacksGluster: extra<true>(),
  /** The identity of a glusterd that does not answer. */
  glusterUuid: extra<string>(),
  /** glusterd has failed, and the agent is starting it. */
  glusterStarts: extra<true>(),
  swarm: partOf<{ clusterId: string | null; state: string }>({ state: text }),
  /** Managers need a key after each start of dockerd. Only the Swarm's leader reports it. */
  hasAutolock: extra<boolean>(),
  /** DNS resolvers that a running service has, and the server has not. */
  formerResolvers: list({ service: text, addresses: texts }).optional(),
  /** Names in /etc/hosts that have changed since a running service has started. */
  staleHosts: list({ service: text, names: texts }).optional(),
  /** The cluster that this node remembers. */
  cluster: record(clusterSchema).nullable(),
  /** The node was removed from its cluster, and waits until the storage pool removes it. */
  leaving: extra<true>(),
  /** It has only heard of its removal from other nodes. It returns if they list it. */
  outlived: extra<true>(),
  /** `broken`: the directory cannot be read, e.g. because the disk fails. */
  brick: word<'absent' | 'empty' | 'used' | 'foreign' | 'broken'>(),
  /** The brick counts as empty, but has a seed that has not joined the volume. */
  hasSeed: extra<true>(),
  /** The file systems that the product writes to, each once. */
  disks: partOf<DiskFacts>({ path: text, freeBytes: number }).array(),
  /** Where the server differs from the table of paths. Absent up to 1.6.0. */
  pathProblems: partOf<PathProblem>({ path: text, kind: text, what: text }).array().optional(),
  memoryBytes: number,
  /** TCP ports on which a program outside the cluster listens. */
  takenPorts: number.array(),
  /** Addresses that this node can resolve by their km- host name. */
  named: ips,
  /** IPv4 routes without the default route; absent if the agent's release does not report them. */
  routes: extra<readonly RouteFacts[]>(),
  /** Absent unless this server waits for a master. */
  recruit: extra<RecruitFacts>(),
}));

export interface PathProblem {
  readonly path: string;
  /** A wrong owner or mode, or the need that is not met. */
  readonly kind: 'permissions' | NonNullable<PathNeeds['needs']>;
  /** The rest of a sentence that begins with the path, e.g. "is immutable". */
  readonly what: string;
}

export interface RouteFacts {
  /** e.g. "10.0.0.0/24" */
  readonly network: string;
  readonly device: string;
}

/** Which master may add a server that is not a member yet. */
export interface RecruitFacts {
  readonly master: Ip | null;
  /** Proves the server's join secret to a master that has the same. */
  readonly proof: string;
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
