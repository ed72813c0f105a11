import type { Ip } from '../base/ip.ts';
import type { Secret } from '../base/secret.ts';
import type { Unverified } from '../base/unverified.ts';
import type { Desired } from '../model/cluster.ts';
import type { Membership, PeerReport, ServerPair, ServingReport } from '../status/agent-answers.ts';
import type { NodeFacts } from '../status/node-facts.ts';
import type { NodeStatus } from '../status/node-status.ts';
import type { StorageTrust, TrustOffer } from '../status/storage-trust.ts';
import type { HostFiles, HostNames, Units, VolumeFiles, VolumeMount } from './files.ts';
import type { KrillData, KrillLocks } from './krill-data.ts';
import type { PoolRecord, StoragePool } from './storage-pool.ts';
import type { Swarm } from './swarm.ts';

export interface Clock {
  /** Milliseconds since the epoch. */
  now(): number;
  sleep(ms: number): Promise<void>;
}

/** The agents of all servers; null if an agent does not connect within 2 s, or is late. */
export interface Agents extends PlainAgents {
  /** These two are authenticated. So only this server and the members of its cluster answer. */
  facts(ip: Ip, timeoutMs?: number): Promise<NodeFacts | null>;
  status(ip: Ip, timeoutMs?: number): Promise<NodeStatus | null>;
}

/** Over port 9655, which needs no certificate and proves nothing. */
export interface PlainAgents {
  plainFacts(ip: Ip, timeoutMs?: number): Promise<Unverified<NodeFacts> | null>;
  plainStatus(ip: Ip): Promise<Unverified<NodeStatus> | null>;
  /**
   * Returns the server's facts. If it is in no cluster, it also learns the address family of its
   * master, and the names of these nodes. With a pool, it takes the place of its lost member with
   * this address.
   */
  recruit(ip: Ip, nodes?: readonly Ip[], pool?: PoolRecord): Promise<Unverified<NodeFacts> | null>;
  /** Tells a server that is in no cluster whom its GlusterFS shall trust. It may refuse. */
  offerTrust(ip: Ip, offer: TrustOffer): Promise<Unverified<NodeFacts> | null>;
}

/** What only agents ask each other. */
export interface PeerQueries {
  serving(ip: Ip): Promise<ServingReport | null>;
  /** As another node reads it on the volume; null if it cannot. Only over mutual TLS. */
  serverPair(ip: Ip): Promise<ServerPair | null>;
  /** Unverified if only port 9655 answers. */
  report(ip: Ip): Promise<PeerReport | Unverified<PeerReport> | null>;
  /** Unverified only if port 9654 is open, and one side refuses the other's certificate. */
  membership(ip: Ip): Promise<Membership | Unverified<Membership> | null>;
}

/** This server's part in the TLS of GlusterFS. */
export interface StorageTls {
  /** Makes the key, unless there is one. @returns its certificate */
  prepare(): Promise<string>;
  trust(): Promise<StorageTrust | null>;
  /** It holds for each new connection at once. */
  adopt(trust: StorageTrust): Promise<void>;
  /** Restarts glusterd, and with it this server's brick, if that is a change. */
  turn(isOn: boolean): Promise<void>;
}

export interface KeyPair {
  readonly certificate: string;
  readonly key: Secret;
}

export interface CertificateFacts {
  /** Milliseconds since the epoch. */
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  readonly names: readonly string[];
}

/** Issues X.509 certificates (PEM, ECDSA P-256). A key never appears on a command line. */
export interface Certificates {
  /** A certificate authority of the cluster. With its old key, all that it signed stays valid. */
  authority(commonName: string, days: number, key?: Secret): Promise<KeyPair>;
  /** A server certificate with these DNS names and addresses in its SAN. */
  server(authority: KeyPair, names: readonly string[], days: number): Promise<KeyPair>;
  inspect(certificate: string): Promise<CertificateFacts>;
  /** A new account key for ACME (PEM), and its thumbprint (RFC 7638). */
  accountKey(): Promise<{ readonly key: Secret; readonly thumbprint: string }>;
  /** Whether this authority's key signed the certificate; false if the text is invalid. */
  isSignedBy(authority: string, certificate: string): Promise<boolean>;
}

/** Proves that the sender knows the secret: HMAC-SHA-256 (RFC 2104) in hex. */
export type SealText = (secret: Secret, text: string) => string;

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
  readonly rejoinParents: (cas: readonly string[], say: (line: string) => void) => Promise<void>;
  /** Makes a backup in a directory of this server, unless another one is being made. */
  readonly backUp: (directory: string) => Promise<'made' | 'busy'>;
  /** Copies a large file of this server to the volume, for root only. */
  readonly copyToVolume: (file: string, path: string) => Promise<void>;
  /** Why the real program refuses the desired files; null if it takes them. */
  readonly tryServing: (service: 'nginx' | 'rsyncd', desired: Desired) => Promise<string | null>;
  /** Lets a node's agent try `onVolume.trialOrder`. Returns why Krill refuses it, or null. */
  readonly tryKrill: (node: Ip, self: Ip) => Promise<string | null>;
  /** Whether the ACME certificate is missing, or due for its renewal. */
  readonly isAcmeDue: () => Promise<boolean>;
  /** The agents go on trying, so a failure is no error. @returns why there is none, or null */
  readonly orderAcme: (say: (line: string) => void) => Promise<string | null>;
  readonly bricks: {
    /** Takes a file out of a node's brick and keeps it. The other bricks then replace it. */
    readonly replaceFile: (node: Ip, path: string, right: string) => Promise<void>;
  };
  /** From now on, a local directory stands in for the volume. */
  readonly becomeMirror: () => Promise<void>;
  readonly clock: Clock;
  /** 32 random bytes in hex. */
  readonly randomToken: () => Secret;
  readonly seal: SealText;
}

/** What only steps use. */
export interface StepPorts extends Ports {
  /** Calls a route that an agent has only for root. @throws Error if it does not answer */
  readonly askControl: (node: Ip, path: string) => Promise<unknown>;
  /** Saves the ROAs that this data is about to replace. It never throws. */
  readonly saveRoas: (restored: string, say: (line: string) => void) => Promise<void>;
  /** Writes the operator's files on this server. */
  readonly saveConfiguration: (
    desired: Pick<Desired, 'configuration' | 'krillSecrets'>,
  ) => Promise<void>;
}
