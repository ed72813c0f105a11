import {
  type AcmeFiles,
  type Brick,
  type CertificateFacts,
  type ClusterRecord,
  type ClusterSettings,
  type Ip,
  type KrillState,
  type LastChange,
  type MemberRecord,
  type NodeFacts,
  type NodeStatus,
  nodeOf,
  type PoolPeer,
  type RestoreRecord,
  type Secret,
  type ServiceState,
  type StorageTrust,
  type SwarmMembership,
  type SwarmNode,
  type VolumeState,
} from '@krillmanager/core';
import type { Desired } from './desired.ts';

/** The contents of the volume; null in {@link Observed} while it is not mounted here. */
export interface VolumeContents {
  readonly cluster: ClusterRecord | null;
  readonly settings: ClusterSettings | null;
  readonly members: ReadonlyMap<Ip, MemberRecord>;
  /** For each node, the hash of the serving specification that is assigned to it. */
  readonly wanted: ReadonlyMap<Ip, string>;
  /** The release that has written each assignment. Those up to 1.4.0 are missing. */
  readonly wantedRelease: ReadonlyMap<Ip, string>;
  /** Nodes that were told to leave, and whose records still exist. */
  readonly evicted: readonly Ip[];
  /** Whether the Swarm's join token is on the volume. */
  readonly joinOpen: boolean;
  readonly trust: StorageTrust | null;
  readonly restore: RestoreRecord | null;
  /** The id of the last `reissue` that Krill has begun. */
  readonly reissued: string | null;
  /** The files that an `upgrade` has put on the volume. */
  readonly releases: readonly string[];
  readonly certificate: (CertificateFacts & { readonly pem: string }) | null;
  /** Null without an account at an ACME server. */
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
  /** The record of the stored users. */
  readonly krillUsers: Secret | null;
  /** Fingerprints of former admin tokens and passwords. */
  readonly revokedLogins: readonly string[];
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
  /** The automatic backups of each leaving node that answers. */
  readonly leavingBackups?: ReadonlyMap<Ip, readonly string[]>;
  /** The waiting servers that have proved one of the given join secrets, each with that secret. */
  readonly joinSecrets: ReadonlyMap<Ip, Secret>;
  readonly agentEnabled: boolean;
  /** The nodes that have an entry in this server's /etc/hosts. */
  readonly named: readonly Ip[];
  readonly swarm: SwarmMembership;
  readonly swarmNodes: readonly SwarmNode[];
  readonly services: readonly ServiceState[];
  /** The TLS certificates that this server's GlusterFS trusts. */
  readonly trust: StorageTrust | null;
  readonly peers: readonly PoolPeer[];
  readonly volume: VolumeState | null;
  /** Bricks that run, as glusterd reports; null if it is silent, or no volume is started. */
  readonly online: readonly Brick[] | null;
  readonly mounted: boolean;
  readonly contents: VolumeContents | null;
  /** Only `init` observes this, so a fault here stops no other command. */
  readonly finish?: ObservedFinish;
}

/** What the last steps of `init` depend on. */
export interface ObservedFinish {
  readonly configuration: Secret | null;
  readonly lastChange: LastChange | null;
  readonly isRecovering: boolean;
  readonly isAcmeDue: boolean;
}

/**
 * There is a volume that may hold a cluster, but it cannot be read here. A plan must not assume
 * that its data is missing, or `init` would found a second cluster on it.
 */
export const isVolumeUnreadable = ({ volume, contents }: Observed): boolean =>
  volume !== null && volume.status !== 'created' && contents === null;

/** The nodes that the volume lists, whether they are still configured or not. */
export const listRecordedNodes = (contents: VolumeContents | null): readonly Ip[] => [
  ...(contents?.settings?.nodes ?? []),
  ...(contents?.members.keys() ?? []),
];

/**
 * Known nodes that are no longer configured. They are looked up in the stored settings, in the
 * records on the volume and in the pool. So a removal that was interrupted anywhere is found and
 * completed. A peer that never was a node is not removed.
 */
export function leavingNodes(
  { contents, peers }: Pick<Observed, 'contents' | 'peers'>,
  { nodes }: Pick<Desired, 'nodes'>,
): readonly Ip[] {
  const knownNodes = [
    ...listRecordedNodes(contents),
    ...peers.map(nodeOf).filter((ip) => ip !== null),
  ];
  return [...new Set(knownNodes)].filter((ip) => !nodes.includes(ip)).sort();
}
