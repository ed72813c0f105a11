import { field, recordOf } from '../base/record-schema.ts';
import { type Pause, pauseSchema } from '../events/pause.ts';
import { type ClusterRecord, clusterSchema } from './cluster-record.ts';
import type { NodeFacts } from './node-facts.ts';
import type { NodeStatus, RepositoryVersion } from './node-status.ts';

const { text, textOrNull, texts, number, numberOrNull, flag, object, list, record } = field;

const version = { session: text, serial: number };

export const statusSchema = recordOf<NodeStatus>(() => ({
  ip: textOrNull,
  release: text,
  cluster: record(clusterSchema).nullable(),
  nodes: texts,
  domains: object({ krill: text, rrdp: text, rsync: text }).nullable(),
  mode: textOrNull,
  storage: text,
  swarm: text,
  session: textOrNull,
  serial: numberOrNull,
  serving: object({ hash: textOrNull, healthy: flag, ready: flag }),
  parts: list({ name: text, running: flag, healthy: flag }),
  problems: texts,
  doing: text,
  hostname: text.optional(),
  faults: list({ code: text, what: text, todo: text, about: texts.optional() }).optional(),
  pause: record(pauseSchema).optional(),
  notes: texts.optional(),
  copies: texts.optional(),
  drainedNodes: texts.optional(),
  brick: object({ complete: flag, aheadOf: texts.nullable() }).nullish(),
  held: object({ ...version, points: texts }).optional(),
  audit: object({ at: text }).nullish(),
}));

export const factsSchema = recordOf<NodeFacts>(() => ({
  release: text,
  hostname: text,
  addresses: texts,
  clockMs: number,
  docker: object({ version: text, rootDir: text }).nullable(),
  gluster: object({ version: text, peers: texts, connected: texts }).nullable(),
  swarm: object({ state: text }),
  cluster: record(clusterSchema).nullable(),
  brick: text,
  disks: list({ path: text, freeBytes: number }),
  memoryBytes: number,
  takenPorts: number.array(),
  formerResolvers: list({ service: text, addresses: texts }).optional(),
  named: texts,
}));

/** What an agent reports to the others at `/heartbeats`. The first build of 1.0.0 leaves it out. */
export interface PeerReport {
  readonly cluster?: ClusterRecord | null;
  readonly serves?: RepositoryVersion | null;
  readonly hostname?: string;
  /** The floating addresses that it holds. */
  readonly floating?: readonly string[];
  /** The name of its marker, while its krillsync is at the barrier. */
  readonly barrierName?: string;
  readonly pause?: Pause | null;
  /** Krill has answered since this node's boot. */
  readonly hasSeenKrill?: boolean;
  /** It has stayed up, but has lost the volume for so long that it counts as booted. Since 1.5.0. */
  readonly hasLostKrill?: boolean;
  /** It has found a reverted brick, and has not seen Krill since. Since 1.5.0. */
  readonly hasFoundRevert?: boolean;
  /**
   * The time at which this agent saw Krill, plus the monotonic time since. After a revert with memory
   * it stays behind, even if the clock is corrected. Since 1.5.0.
   */
  readonly witnessClockMs?: number;
}

export const peerReportSchema = recordOf<PeerReport>(() => ({
  cluster: record(clusterSchema).nullish(),
  serves: object(version).nullish(),
  hostname: text.optional(),
  floating: texts.optional(),
  barrierName: text.optional(),
  pause: record(pauseSchema).nullish(),
  witnessClockMs: number.optional(),
}));

/** The part of a status that says who is in the cluster. A former member gets only this. */
export type Membership = Pick<NodeStatus, 'cluster' | 'nodes' | 'nodesReadAgoMs'>;

export const membershipSchema = recordOf<Membership>(() => ({
  cluster: record(clusterSchema).nullable(),
  nodes: texts,
  nodesReadAgoMs: number.optional(),
}));

/** The certificate that NGINX presents, and its key, as PEM. A secret. */
export interface ServerPair {
  readonly certificate: string;
  readonly key: string;
}

export const serverPairSchema = recordOf<ServerPair>(() => ({ certificate: text, key: text }));

/** What a node's own NGINX and rsyncd have just answered to its agent. */
export interface ServingReport {
  /** It can take the clients of a node that steps aside. */
  readonly isSubstitute: boolean;
  readonly version: RepositoryVersion | null;
}

export const servingReportSchema = recordOf<ServingReport>(() => ({
  isSubstitute: flag,
  version: object(version).nullable(),
}));
