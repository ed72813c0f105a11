import type {
  ActionName,
  ClusterRecord,
  FileEncoding,
  Ip,
  IpFamily,
  JoinMaterial,
  PoolPeer,
  StorageTlsFacts,
  StorageTrust,
  WantedServing,
} from '@krillmanager/core';
import type { NodeView, VolumeRecords } from '@krillmanager/tasks';
import type { Seal } from '../machine/recruitment.ts';
import type { Lag } from './lag.ts';
import type { Standing } from './membership-watch.ts';

/** A file of the serving stack whose local copy is missing or outdated. It may contain a key. */
export interface FileChange {
  readonly path: string;
  readonly mode: number;
  readonly encoding: FileEncoding;
  readonly content: () => string;
}

export interface ServingFiles {
  readonly changes: readonly FileChange[];
  /** Files that are neither on the volume nor on the local disk yet. */
  readonly missing: readonly string[];
  /** The hash of all local copies. */
  readonly hash: string;
}

export interface VolumeView extends VolumeRecords {
  /** When the agent began to read the volume, milliseconds since the epoch. */
  readonly readAtMs: number;
  readonly cluster: ClusterRecord | null;
  readonly join: JoinMaterial | null;
  /** When this node requested to join the Swarm again. Not read while it is a member. */
  readonly joinRequestedAtMs: number | null;
  readonly wanted: WantedServing | null;
  readonly trust: StorageTrust | null;
  /** The renewal for which this node has offered a key. Read only while one is asked for. */
  readonly offeredRenewal: string | null;
  /** The master removes this node from the cluster. */
  readonly evicted: boolean;
}

/** The join terms of a server that is not a member yet. */
export interface JoinTermsView {
  readonly master: Ip | null;
  /** Whether the open offer is sealed with this server's secret; null if none is required. */
  readonly seal: Seal | null;
}

/** Decides whether a node that is behind gets a new krillsync or a new mount. */
export interface LagView extends Lag {
  /** krillsync has been reading for a while without an error. */
  readonly isSyncing: boolean;
  readonly runsKrill: boolean;
}

export interface TlsView extends StorageTlsFacts {
  /** The cluster has changed to TLS, and this node has not. */
  readonly isDue: boolean;
}

export interface PoolView {
  readonly peers: readonly PoolPeer[];
  readonly volumeExists: boolean;
  readonly volumeStarted: boolean;
}

/** The request to load the images again, because one is damaged. */
export interface ImageReload {
  /** The services whose running containers stay, and with them their images. */
  readonly keep: readonly string[];
}

export interface FailedAction {
  readonly what: string;
  readonly error: string;
}

/** The agent's earlier attempts, as the decision table sees them. */
export interface AttemptHistory {
  /** The failures of this round. The other actions come first, then these again. */
  readonly failed: readonly FailedAction[];
  /** Milliseconds since the last attempt to start or restart each service. */
  readonly startedAgoMs: Readonly<Record<string, number>>;
  /** Milliseconds since the last attempt to restart each service. */
  readonly restartedAgoMs: Readonly<Record<string, number>>;
  /** Milliseconds since krillsync or the mount was renewed because this node was behind. */
  readonly catchUpAgoMs: Readonly<Record<string, number>>;
  /** For how long each look has found `lacksRepository`; absent if the last one has not. */
  readonly repositoryLostMs?: number;
}

/** The agent's view of its node. Null means that a part did not answer. */
export interface View extends NodeView {
  /** Milliseconds since the epoch, the clock that Docker uses. */
  readonly nowMs: number;
  readonly hostsFileIps: readonly Ip[];
  /** What the other nodes say of this node's membership. */
  readonly standing: Standing;
  readonly krillBlockedBy: string | null;
  /** The address family of the local glusterd. */
  readonly family: IpFamily;
  /** Null if the operator has given GlusterFS certificates of their own. */
  readonly storageTls: TlsView | null;
  /** The family over which a master called to add this server; null if none did. */
  readonly recruitedOver: IpFamily | null;
  /** Null for a member, and if any master may add this server. */
  readonly joinTerms: JoinTermsView | null;
  /** Null if the local glusterd does not answer, or was not asked because it does not matter. */
  readonly pool: PoolView | null;
  readonly volume: VolumeView | null;
  /** Why a file on the volume could not be read although the volume answers. */
  readonly volumeProblem: string | null;
  /** Krill's RRDP files cannot be read on the volume. Not checked if the node cannot follow. */
  readonly lacksRepository?: boolean;
  readonly missingImages: readonly string[];
  readonly imageReload?: ImageReload | null;
  readonly files: ServingFiles;
  /** Null if this node is not behind the others, or if no action here can help. */
  readonly lag: LagView | null;
  /** The actions that have to wait. */
  readonly paused?: readonly ActionName[];
  /** The results of the agent's earlier attempts. */
  readonly attempts: AttemptHistory;
}
