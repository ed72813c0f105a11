import type {
  ClusterRecord,
  ClusterSettings,
  ContainerState,
  FileEncoding,
  Ip,
  IpFamily,
  JoinMaterial,
  MemberRecord,
  MountState,
  PoolPeer,
  Role,
  StorageTlsFacts,
  StorageTrust,
  SwarmMembership,
  WantedServing,
} from '@krillmanager/core';
import { ownAddress } from '@krillmanager/core';
import type { Memory } from '@krillmanager/host';
import type { Seal } from '../machine/recruitment.ts';
import type { Lag } from './lag.ts';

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

export interface VolumeView {
  /** When the agent began to read the volume, milliseconds since the epoch. */
  readonly readAtMs: number;
  readonly cluster: ClusterRecord | null;
  readonly settings: ClusterSettings | null;
  readonly join: JoinMaterial | null;
  readonly member: MemberRecord | null;
  /** When this node requested to join the Swarm again. Not read while it is a member. */
  readonly askedAtMs: number | null;
  readonly wanted: WantedServing | null;
  /** The addresses that may reach the volume: nodes, and servers that are joining. */
  readonly admitted: readonly Ip[];
  readonly trust: StorageTrust | null;
  /** The renewal for which this node has offered a key. Read only while one is asked for. */
  readonly offered: string | null;
  /** The master removes this node from the cluster. */
  readonly evicted: boolean;
}

/** The join terms of a server that is not a member yet. */
export interface RecruitView {
  readonly master: Ip | null;
  /** Whether the open offer is sealed with this server's secret; null if none is required. */
  readonly seal: Seal | null;
}

/** Decides whether a node that is behind gets a new krillsync or a new mount. */
export interface LagView extends Lag {
  /** krillsync has been reading for a while without an error. */
  readonly working: boolean;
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

export interface FailedAction {
  readonly what: string;
  readonly error: string;
}

/** The agent's earlier attempts, as the decision table sees them. */
export interface Tried {
  /** The failures of this round. The other actions come first, then these again. */
  readonly failed: readonly FailedAction[];
  /** Milliseconds since the last attempt to start or restart each service. */
  readonly startedAgoMs: Readonly<Record<string, number>>;
  /** Milliseconds since the last attempt to restart each service. */
  readonly restartedAgoMs: Readonly<Record<string, number>>;
  /** Milliseconds since krillsync or the mount was renewed because this node was behind. */
  readonly renewedAgoMs: Readonly<Record<string, number>>;
}

/** The agent's view of its node. Null means that a part did not answer. */
export interface View {
  /** Milliseconds since the epoch, the clock that Docker uses. */
  readonly nowMs: number;
  readonly memory: Memory;
  /** On a mirror, `volume` is a local directory. */
  readonly role: Role;
  readonly addresses: readonly Ip[];
  readonly named: readonly Ip[];
  /** The other nodes report that the cluster removed this node. */
  readonly removed: boolean;
  /** The address family of the local glusterd. */
  readonly family: IpFamily;
  /** Null if the operator has given GlusterFS certificates of their own. */
  readonly storageTls: TlsView | null;
  /** The family over which a master called to add this server; null if none did. */
  readonly recruitedOver: IpFamily | null;
  /** Null for a member, and if any master may add this server. */
  readonly recruit: RecruitView | null;
  /** Null if the local glusterd does not answer, or was not asked because it does not matter. */
  readonly pool: PoolView | null;
  readonly mount: MountState;
  readonly volume: VolumeView | null;
  /** Why a file on the volume could not be read although the volume answers. */
  readonly volumeProblem: string | null;
  readonly swarm: SwarmMembership | null;
  readonly containers: readonly ContainerState[] | null;
  /** The services that answer the agent, although Docker calls them unhealthy. */
  readonly onlySlow?: readonly string[];
  readonly missingImages: readonly string[];
  readonly files: ServingFiles;
  /** Null if this node is not behind the others, or if no action here can help. */
  readonly lag: LagView | null;
  /** The results of the agent's earlier attempts. */
  readonly tried: Tried;
}

/** `krillmanager drain` was given for this node. It holds without the volume, too. */
export const isDrained = ({ memory, addresses }: Pick<View, 'memory' | 'addresses'>): boolean =>
  memory.settings?.drained?.some((ip) => addresses.includes(ip)) === true;

/** The settings on the volume; null unless the server is a member with its record, or a mirror. */
export const publishedSettings = ({ volume, role }: View): ClusterSettings | null =>
  role === 'mirror' || volume?.member ? (volume?.settings ?? null) : null;

/** Its agent does what only one agent of a cluster does. */
export const leads = ({ swarm, role }: Pick<View, 'swarm' | 'role'>): boolean =>
  role === 'mirror' || swarm?.leader === true;

/** It has its services, and `krillmanager stop` has not stopped them. */
export const isRunning = ({ memory }: Pick<View, 'memory'>): boolean =>
  memory.serving !== null && memory.settings?.stopped !== true;

/** For a task that is needed only in a cluster. @throws Error if the node has no settings */
export function settingsOf({ memory: { settings } }: Pick<View, 'memory'>): ClusterSettings {
  if (settings === null) throw new Error('this server has no settings');
  return settings;
}

export const hasSettings = ({ memory }: Pick<View, 'memory'>): boolean => memory.settings !== null;

/** Its address in the list of nodes that it remembers; null if it has none there. */
export const selfOf = ({ memory, addresses }: Pick<View, 'memory' | 'addresses'>): Ip | null =>
  ownAddress(memory.settings?.nodes ?? [], addresses);
