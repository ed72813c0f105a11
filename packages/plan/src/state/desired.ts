import type {
  AcmeFiles,
  ClusterSettings,
  GivenCertificate,
  Ip,
  Release,
  Secret,
  ServingSpec,
  VolumeSpec,
} from '@krillmanager/core';

/** The desired state, from the configuration and the command line, before any observation. */
export interface Desired {
  readonly self: Ip;
  readonly nodes: readonly Ip[];
  readonly settings: ClusterSettings;
  /** Used if `init` creates a new cluster. */
  readonly newClusterId: string;
  /** `replica` is the desired number of bricks. Existing bricks may stay. */
  readonly volume: VolumeSpec;
  readonly release: Release;
  readonly serving: ServingSpec;
  readonly managers: number;
  readonly slaveTimeoutSeconds: number;
  readonly adminToken?: Secret;
  /** The text of `krill.secretsFile`; if absent, the stored secrets stay. */
  readonly krillSecrets?: Secret;
  /** The record of the stored users, and the description of its step. If absent, the stored record stays. */
  readonly users?: { readonly text: Secret; readonly change: string };
  /** The users in the operator's files, by the fingerprints of their passwords. */
  readonly passwords?: Readonly<Record<'wanted' | 'applied', ReadonlyMap<string, string>>>;
  /** The operator's files may bring back a former admin token or password. */
  readonly allowsRevoked?: boolean;
  readonly certificate?: GivenCertificate;
  readonly acmeFiles?: AcmeFiles;
  /** The file that `init` applies. Its comments may be secret. */
  readonly configuration?: Secret;
}
