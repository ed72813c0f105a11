/**
 * The view is one observation of a node by its agent. The reconcile loop chooses its next action
 * from the view alone. The volume is the shared GlusterFS file system, and the serving stack is the
 * node's NGINX, rsyncd and krillsync. The master is the server on which the operator runs `init` to
 * add or remove nodes.
 */

import type {
  ActionName,
  ClusterRecord,
  Fault,
  FileEncoding,
  Ip,
  IpFamily,
  JoinMaterial,
  PoolPeer,
  StorageTlsFacts,
  StorageTrust,
  WantedServing,
} from '@krillmanager/core';
import type { Lag } from '@krillmanager/health/lag/lag';
import type { Standing } from '@krillmanager/health/membership/membership-watch';
import type { Seal } from '@krillmanager/machine/enrolment/enrolment-terms';
import type { NodeView, VolumeRecords } from '@krillmanager/tasks';

/** A file of the serving stack whose local copy is missing or outdated. */
export interface FileChange {
  readonly path: string;
  readonly mode: number;
  readonly encoding: FileEncoding;
  /** A function, so that printing the view never shows a private key. */
  readonly content: () => string;
}

export interface ServingFiles {
  readonly changes: readonly FileChange[];
  /** Files that are neither on the volume nor on the local disk yet. */
  readonly missing: readonly string[];
  /** The hash of all files, as they will be after the changes. */
  readonly hash: string;
}

export interface VolumeView extends VolumeRecords {
  /** When the agent began to read the volume, milliseconds since the epoch. */
  readonly readAtMs: number;
  readonly cluster: ClusterRecord | null;
  /** The Swarm's join token and managers, while a node is being added. */
  readonly join: JoinMaterial | null;
  /** When this node requested to join the Swarm again. Not read while it is a member. */
  readonly joinRequestedAtMs: number | null;
  /** The specification of the serving stack that is assigned to this node. */
  readonly wanted: WantedServing | null;
  /** The certificates that GlusterFS should trust. */
  readonly trust: StorageTrust | null;
  /** The ID of the GlusterFS key renewal for which this node has offered a key. Null outside a renewal. */
  readonly offeredRenewal: string | null;
  /** The master removes this node from the cluster. */
  readonly evicted: boolean;
}

/** What decides whether a lagging node restarts krillsync or remounts the volume. */
export interface LagView extends Lag {
  /** krillsync seems busy with an update: it has no error, but has paused checking its source. */
  readonly isSyncing: boolean;
  readonly runsKrill: boolean;
}

export interface TlsView extends StorageTlsFacts {
  /** The cluster has changed to TLS, and this node has not. */
  readonly isDue: boolean;
  /** Whether the cluster has TLS is unknown: this node has its keys, but glusterd reports no volume. */
  readonly isUnknown?: boolean;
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
  /** Set if this action's failure has a fault of its own. */
  readonly code?: 'nginx-reload-fails';
  readonly what: string;
  readonly error: string;
  /** Set if a damaged record has caused the error. */
  readonly recordFault?: Fault;
}

/** What the loop has tried before, for skipping failed actions and rate-limiting restarts. */
export interface AttemptHistory {
  /** The recent failures. next-action.ts says which of these actions yield to others. */
  readonly failed: readonly FailedAction[];
  /** Milliseconds since the last attempt to start or restart each service. */
  readonly startedAgoMs: Readonly<Record<string, number>>;
  /** Milliseconds since the last attempt to restart each service. */
  readonly restartedAgoMs: Readonly<Record<string, number>>;
  /** Milliseconds since each remedy for lag was last tried: "krillsync" (restart) and "mount". */
  readonly catchUpAgoMs: Readonly<Record<string, number>>;
  /** How long `lacksRepository` has been true without a break. Absent while it is false. */
  readonly repositoryLostMs?: number;
}

/** The agent's view of its node. `NodeView` is the part that background tasks also see. */
export interface View extends NodeView {
  /** Milliseconds since the epoch, the clock that Docker uses. */
  readonly nowMs: number;
  /** The name of this agent's release. */
  readonly release: string;
  /** The addresses to which the agent has given a name in /etc/hosts. */
  readonly hostsFileIps: readonly Ip[];
  /** What the other nodes say of this node's membership. */
  readonly standing: Standing;
  /** The peer whose claim that this node was removed keeps Krill from starting here, if any. */
  readonly krillBlockedBy: string | null;
  /** The address family of the local glusterd. */
  readonly family: IpFamily;
  /** Null if the operator has given GlusterFS certificates of their own. */
  readonly storageTls: TlsView | null;
  /** The cluster's proof that it knows this server's join secret; null for a member. */
  readonly joinSeal: Seal | null;
  /** Null if the local glusterd does not answer, or was not asked because it does not matter. */
  readonly pool: PoolView | null;
  /** Null if the volume is not mounted, does not answer, or has a record that cannot be read. */
  readonly volume: VolumeView | null;
  /** Why a file on the volume could not be read although the volume answers. */
  readonly volumeProblem: string | null;
  /** Set if that file is a damaged record. */
  readonly recordFault?: Fault | null;
  /** Krill's RRDP files cannot be read on the volume. Checked only if the node can copy from its peers. */
  readonly lacksRepository?: boolean;
  readonly missingImages: readonly string[];
  /** Null or absent if no reload is requested. */
  readonly imageReload?: ImageReload | null;
  readonly files: ServingFiles;
  /** Null if this node is not behind the others, or if no action here can help. */
  readonly lag: LagView | null;
  /** The automatic actions that are paused. */
  readonly paused?: readonly ActionName[];
  readonly attempts: AttemptHistory;
}
