import type { Clock } from '../base/clock.ts';
import type { Ip } from '../base/ip.ts';
import type { Secret } from '../base/secret.ts';
import type { Release } from '../config/services.ts';
import type { ClusterSettings } from '../config/settings.ts';
import type { ServingSpec } from '../services/serving-spec.ts';
import type { Agents } from './agents.ts';
import type { FileRepair } from './brick-files.ts';
import type { Certificates } from './certificates.ts';
import type { HostFiles, HostNames, Units, VolumeFiles, VolumeMount } from './files.ts';
import type { KrillData, KrillLocks } from './krill-data.ts';
import type { StoragePool, StorageTls } from './storage-pool.ts';
import type { Swarm } from './swarm.ts';

/** Proves that the sender knows the secret: HMAC-SHA-256 (RFC 2104) in hex. */
export type SealText = (secret: Secret, text: string) => string;

/** The paths of the backups on one node. */
export interface NodeBackups {
  /** This cluster's backups that have their usual names and are on the node's own disk. */
  readonly automatic: readonly string[];
  readonly others: readonly string[];
}

/** The files and containers that `init` is about to publish, and what they are made of. */
export interface DesiredServing {
  readonly serving: ServingSpec;
  readonly release: Release;
  readonly settings: ClusterSettings;
}

/** The interfaces through which plans reach Docker, GlusterFS, the shared volume (`files`) and this disk (`local`). */
export interface Ports {
  readonly swarm: Swarm;
  readonly pool: StoragePool;
  readonly storageTls: StorageTls;
  readonly mount: VolumeMount;
  readonly files: VolumeFiles;
  readonly local: HostFiles;
  readonly names: HostNames;
  readonly units: Units;
  readonly agents: Agents;
  readonly certificates: Certificates;
  readonly krillData: KrillData;
  /** Takes the locks of a Krill that has stopped, or that stops within this time. */
  readonly holdKrill: (timeoutMs: number) => Promise<KrillLocks>;
  /** Lets each of these CAs join anew those parents that have no certificate for its key. */
  readonly rejoinParents: (cas: readonly string[], log: (line: string) => void) => Promise<void>;
  /** Makes a backup in a directory of this server, unless another one is being made. */
  readonly backUp: (directory: string) => Promise<'made' | 'busy'>;
  /** Copies a large file of this server to the volume, for root only. */
  readonly copyToVolume: (file: string, path: string) => Promise<void>;
  /** Why the real program refuses the desired files; null if it takes them. */
  readonly tryServing: (
    service: 'nginx' | 'rsyncd',
    desired: DesiredServing,
  ) => Promise<string | null>;
  /** Lets a node's agent try `onVolume.trialOrder`. Returns why Krill refuses it, or null. */
  readonly tryKrill: (node: Ip, self: Ip) => Promise<string | null>;
  /** Whether the ACME certificate is missing, or due for its renewal. */
  readonly isAcmeDue: () => Promise<boolean>;
  /** Orders the certificate. It does not throw, because the agents retry. @returns why it has failed, or null */
  readonly orderAcme: (log: (line: string) => void) => Promise<string | null>;
  readonly bricks: {
    /** The node keeps a copy of its former file. */
    readonly replaceFile: (repair: FileRepair) => Promise<void>;
  };
  readonly keys: {
    /** Lets a node with a data brick take over the key store of one without. @throws Error if it stays */
    readonly handOver: (node: Ip) => Promise<void>;
  };
  /** The backups of a node that is being removed. Both calls throw an Error with the reason if they fail. */
  readonly backups: {
    readonly listOn: (node: Ip) => Promise<NodeBackups>;
    /** Moves these files to this server, or deletes those whose day it has. @throws Error if one of them stays */
    readonly takeFrom: (
      node: Ip,
      files: readonly string[],
      remaining: Pick<ClusterSettings, 'backup' | 'storage'>,
      progress: (line: string) => void,
    ) => Promise<void>;
  };
  /** Prepares this server, which is in no cluster yet, for these nodes: its ports, names and glusterd. */
  readonly prepareForNodes: (self: Ip, nodes: readonly Ip[]) => Promise<void>;
  /** From now on, a local directory stands in for the volume. */
  readonly becomeMirror: () => Promise<void>;
  readonly clock: Clock;
  /** 32 random bytes in hex. */
  readonly randomToken: () => Secret;
  readonly seal: SealText;
}
