import type { Ip } from '../base/ip.ts';
import type { Secret } from '../base/secret.ts';
import type { Configuration } from '../config/schema.ts';
import type { Release, ServiceName } from '../config/services.ts';
import type { CertificateFacts } from '../ports/ports.ts';
import type { Brick, PoolPeer, VolumeSpec, VolumeState } from '../ports/storage-pool.ts';
import type { ServiceState, SwarmMembership, SwarmNode } from '../ports/swarm.ts';
import type { ServingSpec } from '../services/serving-spec.ts';
import type { NodeFacts } from '../status/node-facts.ts';
import type { NodeStatus } from '../status/node-status.ts';
import type { StorageTrust } from '../status/storage-trust.ts';

/** The part of the configuration that the services need, for all nodes. */
export type ServiceSettings = Omit<Configuration, 'nodes' | 'publication'> & {
  /** Only a mirror has it. */
  readonly publication?: MirrorSettings;
};

export type MirrorSettings = Extract<Configuration['publication'], { mode: 'mirror' }>;

export type KrillSettings = ServiceSettings['krill'];
export type TlsSettings = ServiceSettings['tls'];
export type StorageSettings = ServiceSettings['storage'];
export type ServicePorts = ServiceSettings['ports'];
export type AccessSettings = ServiceSettings['access'];
export type BackupSettings = ServiceSettings['backup'];
export type LogSettings = ServiceSettings['log'];

/** The operator's certificate and key, on the nodes that have them; absolute paths. */
export type PairFiles = Pick<Extract<TlsSettings, { mode: 'own' }>, 'certificate' | 'key'>;

/** What `init` last applied. It is on the volume, and every agent copies it to its own disk. */
export interface ClusterSettings extends ServiceSettings {
  readonly release: string;
  /** The node that ran the first `init` is first. */
  readonly nodes: readonly Ip[];
  /** The defaults with which the cluster was formed; absent: those of 85a6ef85 and before. */
  readonly defaultsVersion?: number;
  /** On a mirror: the text of `publication.originAuthority`, unless these are the public ones. */
  readonly originAuthorities?: string;
  /** Set after `krillmanager stop`: nothing is served, and Krill does not run. */
  readonly stopped?: true;
  /** Set by `krillmanager drain`, also while these nodes are off; absent if none is drained. */
  readonly drained?: readonly Ip[];
  readonly restarts?: Readonly<Partial<Record<ServiceName, number>>>;
}

/** The sentinel. It distinguishes this cluster's volume from any other directory. */
export interface ClusterRecord {
  readonly id: string;
  /** Increases when a cluster is recovered without its old quorum. */
  readonly epoch: number;
}

/** The desired state, from the configuration and the command line, before any observation. */
export interface Desired {
  readonly self: Ip;
  readonly nodes: readonly Ip[];
  readonly settings: ClusterSettings;
  /** Used if `init` creates a new cluster. */
  readonly newClusterId: string;
  /** `replica` is the desired number of copies. Existing bricks may stay. */
  readonly volume: VolumeSpec;
  readonly release: Release;
  readonly serving: ServingSpec;
  readonly managers: number;
  readonly slaveTimeoutSeconds: number;
  readonly adminToken?: Secret;
  /** The text of `krill.secretsFile`; absent: the one on the volume stays. */
  readonly krillSecrets?: Secret;
  /** The secret that slaves require from their master, if the operator gives one. */
  readonly joinSecret?: Secret;
  readonly certificate?: GivenCertificate;
  readonly acmeFiles?: AcmeFiles;
  /** The file that `init` applies. Its comments may be secret. */
  readonly configuration?: Secret;
  /** The settings that `edit` replaces. */
  readonly replaces?: ServiceSettings;
}

/** Files that `tls` names in mode `acme`; null without them. */
export interface AcmeFiles {
  /** PEM of the authority that signed the directory's own certificate. */
  readonly authority: string | null;
  /** The HMAC key of an external account binding, in base64url. */
  readonly eabKey: string | null;
}

/** The account at a public certificate authority. It is a secret. */
export interface AcmeAccount extends AcmeFiles {
  /** PEM. */
  readonly key: string;
}

export interface GivenCertificate {
  readonly certificate: string;
  readonly key: Secret;
  readonly names: readonly string[];
  /** Possible faults that cannot be checked here, in sentences for the operator. */
  readonly warnings?: readonly string[];
}

/** A node's own record on the volume. It proves that this Swarm node is that server. */
export interface MemberRecord {
  readonly ip: Ip;
  readonly swarmNodeId: string;
}

export type KrillState = 'absent' | 'initialising' | 'initialised';

/** The settings with which Krill last worked, while it has not started with newer ones. A secret. */
export interface FormerKrill {
  readonly settings: Pick<ServiceSettings, 'krill' | 'proxy' | 'limits'>;
  readonly secrets: string | null;
}

/** What an agent starts a second Krill with, on empty data. A secret. */
export interface KrillTrial {
  readonly settings: ClusterSettings;
  readonly secrets: string | null;
  /** The first node may make a key in an HSM. The others have to find that key. */
  readonly isFirst: boolean;
}

/** How far a run of `restore` came. */
export interface RestoreRecord {
  readonly id: string;
  readonly done:
    | 'data.stage'
    | 'data.replace'
    | 'configuration.save'
    | 'session.await'
    | 'parents.rejoin'
    | 'data.return';
  /** When the copy began, milliseconds since the epoch. */
  readonly stagedAtMs: number;
  /** Where the replaced data is on the volume; null if there is none. */
  readonly before: string | null;
}

/** The contents of the volume; null in {@link Observed} while it is not mounted here. */
export interface VolumeContents {
  readonly cluster: ClusterRecord | null;
  readonly settings: ClusterSettings | null;
  readonly members: ReadonlyMap<Ip, MemberRecord>;
  readonly wanted: ReadonlyMap<Ip, string>;
  /** The release that has written each of these. Those up to 1.4.0 are missing. */
  readonly wantedRelease: ReadonlyMap<Ip, string>;
  /** Nodes that were told to leave, and whose records still exist. */
  readonly evicted: readonly Ip[];
  readonly joinOpen: boolean;
  readonly trust: StorageTrust | null;
  readonly restore: RestoreRecord | null;
  /** The id of the last `reissue` that Krill has begun. */
  readonly reissued: string | null;
  /** The files that an `upgrade` has put on the volume. */
  readonly releases: readonly string[];
  readonly certificate: (CertificateFacts & { readonly pem: string }) | null;
  /** Null without an account at a public certificate authority. */
  readonly acmeFiles: AcmeFiles | null;
  readonly krill: {
    readonly state: KrillState;
    readonly permit: boolean;
    /** All that Krill needs beside its data exists, and this cluster made it. */
    readonly prepared: boolean;
    readonly token: Secret | null;
  };
  /** The copy of `krill.secretsFile`. */
  readonly krillSecrets: Secret | null;
  /** Other settings are published, and Krill has not started with them yet. */
  readonly hasFormerKrill: boolean;
  /** For each node, the hash of the settings with which Krill was tried there. */
  readonly tried: ReadonlyMap<Ip, string>;
}

/** What `init` observes before it plans. */
export interface Observed {
  readonly self: Ip;
  /** The clock of the observing machine, milliseconds since the epoch. */
  readonly nowMs: number;
  readonly facts: ReadonlyMap<Ip, NodeFacts>;
  /** How far the other nodes' clocks were ahead of this one when they answered, in milliseconds. */
  readonly skewMs: ReadonlyMap<Ip, number>;
  readonly status: ReadonlyMap<Ip, NodeStatus>;
  /** Servers that require another join secret than the given one, or any if none is given. */
  readonly wrongSecret: readonly Ip[];
  readonly agentEnabled: boolean;
  readonly named: readonly Ip[];
  readonly swarm: SwarmMembership;
  readonly swarmNodes: readonly SwarmNode[];
  readonly services: readonly ServiceState[];
  /** Whom this server's GlusterFS trusts. */
  readonly trust: StorageTrust | null;
  readonly peers: readonly PoolPeer[];
  readonly volume: VolumeState | null;
  /** Bricks that run, as glusterd reports; null if it is silent, or no volume is started. */
  readonly online: readonly Brick[] | null;
  readonly mounted: boolean;
  readonly contents: VolumeContents | null;
  /** Only `init` looks for this, so a fault here stops no other command. */
  readonly finish?: ObservedFinish;
}

/** What the last steps of `init` depend on. */
export interface ObservedFinish {
  readonly configuration: Secret | null;
  readonly replaced: readonly ServiceSettings[];
  readonly isRecovering: boolean;
  readonly isAcmeDue: boolean;
}

/**
 * There is a volume that may hold a cluster, but it cannot be read here. A plan must not assume
 * that its data is missing, or `init` would found a second cluster on it.
 */
export const isVolumeUnreadable = ({ volume, contents }: Observed): boolean =>
  volume !== null && volume.status !== 'created' && contents === null;

/** A serving stack with the hash that its author computed. */
export interface WantedServing {
  readonly hash: string;
  readonly spec: ServingSpec;
  /** The author's release, whose programs the containers run. Since 1.5.0. */
  readonly release?: string;
}

/** What a slave needs to join. It exists only while a node is expected to join. */
export interface JoinMaterial {
  readonly managers: readonly Ip[];
  /** Every node of the cluster. A slave finds its own address in this list. */
  readonly nodes: readonly Ip[];
  readonly token: string;
  /** For each address, the proof that this master knows the server's join secret. */
  readonly seals?: Readonly<Record<Ip, string>>;
}
