import type { Ip } from '../base/ip.ts';
import type { Configuration } from './schema.ts';
import type { ServiceName } from './services.ts';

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

export type LogSettings = ServiceSettings['log'];

/** The operator's certificate and key, on the nodes that have them; absolute paths. */
export type PairFiles = Pick<Extract<TlsSettings, { mode: 'own' }>, 'certificate' | 'key'>;

/** What `init` last applied. It is on the volume, and every agent copies it to its own disk. */
export interface ClusterSettings extends ServiceSettings {
  readonly release: string;
  /** The node that ran the first `init` is first. */
  readonly nodes: readonly Ip[];
  /** The defaults in effect; absent: those of the first two builds of 1.0.0. */
  readonly defaultsVersion?: number;
  /** On a mirror: the text of `publication.originAuthority`, unless these are the public ones. */
  readonly originAuthorities?: string;
  /** Set after `krillmanager stop`: nothing is served, and Krill does not run. */
  readonly stopped?: true;
  /** Set by `krillmanager drain`, also while these nodes are off; absent if none is drained. */
  readonly drained?: readonly Ip[];
  readonly restarts?: Readonly<Partial<Record<ServiceName, number>>>;
}

/** The restart count of a service. Without restarts, the specification stays unchanged. */
export const restartsOf = (
  service: ServiceName,
  { restarts }: ClusterSettings,
): { restarts?: number } =>
  restarts?.[service] === undefined ? {} : { restarts: restarts[service] };

export const withRestarted = (
  settings: ClusterSettings,
  names: readonly ServiceName[],
): ClusterSettings => ({
  ...settings,
  restarts: {
    ...settings.restarts,
    ...Object.fromEntries(names.map((name) => [name, (settings.restarts?.[name] ?? 0) + 1])),
  },
});
