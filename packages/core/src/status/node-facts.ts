import type { IpFamily } from '../base/ip.ts';
import { field, type RecordOf, recordOf } from '../base/record-schema.ts';
import type { PathNeeds } from '../config/path-table.ts';
import { clusterSchema } from './cluster-record.ts';

const { flag, ip, ips, list, number, numberOrNull, object, orUnknown } = field;
const { record, text, textOrNull, texts, word } = field;

/**
 * What a node reports about itself to any caller. No secrets. A server that waits for a master may
 * have any release, and `init` has to read which. So the fields that were added later are optional.
 */
export type NodeFacts = RecordOf<typeof factsSchema>;
export const factsSchema = recordOf(() => ({
  release: text,
  hostname: text,
  addresses: ips,
  /** A hash; absent if the machine has no id. */
  machineId: text.optional(),
  /** The node's clock when it answered, milliseconds since the epoch. */
  clockMs: number,
  docker: object({
    /** e.g. "20.10.24" */
    version: text,
    apiVersion: text,
    liveRestore: flag,
    rootless: flag,
    usernsRemap: flag,
    /** Docker uses nftables and is in no Swarm. Being in one would prove that the two work together. */
    nftablesWithoutSwarm: flag.optional(),
    /** The directory of Docker's data. */
    rootDir: text,
  }).nullable(),
  /** Docker's configuration file turns live-restore on, whether or not dockerd runs. */
  configuresLiveRestore: flag.optional(),
  /** Docker runs or will start with its nftables back end, and no setting lets Swarm work with that. */
  nftablesExcludesSwarm: flag.optional(),
  gluster: object({
    version: text,
    /** Identifies it among its peers; absent before it has one. */
    uuid: text.optional(),
    /** The version of its pool's protocol, e.g. 100000; absent before it has one. */
    opVersion: number.optional(),
    /** All names and addresses of the pool's other members, as this node knows them. */
    peers: texts,
    /** The same, for connected members only. */
    connected: texts,
    /** The only family over which glusterd connects to its peers. */
    family: word<IpFamily>(),
  }).nullable(),
  /** The operator has given GlusterFS certificates of their own. */
  hasOwnGlusterTls: flag.optional(),
  /** Absent if `hasOwnGlusterTls` is set. */
  storageTls: object({
    /** glusterd speaks only TLS. */
    isOn: flag,
    /** Null before the agent has made the key. */
    certificate: textOrNull,
    /** The serial of the node's list of trusted certificates; null if it has no list. */
    serial: numberOrNull,
  }).optional(),
  /** The program `gluster` is missing, so glusterd cannot be asked. */
  lacksGluster: orUnknown(flag),
  /** The identity of a glusterd that does not answer. */
  glusterUuid: text.optional(),
  /** glusterd has failed, and the agent is starting it. */
  glusterStarts: orUnknown(flag),
  swarm: object({ clusterId: textOrNull, state: text }),
  /** Managers need a key after each start of dockerd. Only the Swarm's leader reports it. */
  hasAutolock: flag.optional(),
  /** DNS resolvers that a running service has, and the server has not. */
  formerResolvers: list({ service: text, addresses: texts }).optional(),
  /** Names in /etc/hosts that have changed since a running service has started. */
  staleHosts: list({ service: text, names: texts }).optional(),
  /** The cluster that this node remembers. */
  cluster: record(clusterSchema).nullable(),
  /** The node was removed from its cluster, and waits until the storage pool removes it. */
  leaving: flag.optional(),
  /** The node has only heard from other nodes that it was removed. It resumes if they list it again. */
  outlived: flag.optional(),
  /** `broken`: the directory cannot be read, e.g. because the disk fails. */
  brick: word<'absent' | 'empty' | 'used' | 'foreign' | 'broken'>(),
  /** The brick counts as empty, but has a seed: a bulk copy of Krill's files that has not joined the volume. */
  hasSeed: flag.optional(),
  /** The file systems that the product writes to, each once. */
  disks: list({
    /** The directory of the product on this file system. */
    path: text,
    freeBytes: number,
    totalBytes: number,
    freeInodes: number.optional(),
    /** 0 if the file system has no fixed number. */
    totalInodes: number.optional(),
  }),
  /** Where the server differs from the table of paths. Absent if it does not. */
  pathProblems: list({
    path: text,
    /** A wrong owner or mode, or the need that is not met. */
    kind: word<'permissions' | NonNullable<PathNeeds['needs']>>(),
    /** The rest of a sentence that begins with the path, e.g. "is immutable". */
    what: text,
  }).optional(),
  memoryBytes: number,
  /** TCP ports on which a program outside the cluster listens. */
  takenPorts: number.array(),
  /** Addresses that this node can resolve by their km- host name. */
  named: ips,
  /** IPv4 routes without the default route, such as "10.0.0.0/24". */
  routes: list({ network: text, device: text }).optional(),
  /** Absent unless this server waits for a master. */
  recruit: orUnknown(
    object({
      /** The only master that may add it. */
      master: ip.nullable(),
      /** Proves its join secret to a master that has the same. */
      proof: text,
    }),
  ),
}));

export type DockerFacts = NonNullable<NodeFacts['docker']>;
export type GlusterFacts = NonNullable<NodeFacts['gluster']>;
export type StorageTlsFacts = NonNullable<NodeFacts['storageTls']>;
export type DiskFacts = NodeFacts['disks'][number];
export type PathProblem = NonNullable<NodeFacts['pathProblems']>[number];
export type RouteFacts = NonNullable<NodeFacts['routes']>[number];
export type RecruitFacts = NonNullable<NodeFacts['recruit']>;
