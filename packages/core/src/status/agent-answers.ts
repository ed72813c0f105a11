import { field, type RecordOf, recordOf } from '../base/record-schema.ts';
import { type Pause, pauseSchema } from '../events/pause.ts';
import { type ClusterRecord, clusterSchema } from './cluster-record.ts';
import type { NodeStatus, RepositoryVersion } from './node-status.ts';

const { text, texts, number, flag, object, record } = field;

const version = { session: text, serial: number };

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
export type ServerPair = RecordOf<typeof serverPairSchema>;
export const serverPairSchema = recordOf(() => ({ certificate: field.text, key: field.text }));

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
