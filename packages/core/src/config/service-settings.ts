import { type Configuration, configurationSchema } from './schema.ts';
import type { ClusterSettings, ServiceSettings } from './settings.ts';

/** The settings for all nodes, without their list and without files of this server. */
export function serviceSettings(configuration: Configuration): ServiceSettings {
  const { nodes: _nodes, publication, krill, ...settings } = configuration;
  const { adminTokenFile: _, ...kept } = krill;
  return { ...settings, krill: kept, ...(publication.mode === 'mirror' && { publication }) };
}

/** The settings without what `init` and other commands record beside them. */
export function servicesOf(settings: ClusterSettings): ServiceSettings {
  const { release: _r, nodes: _n, stopped: _s, drained: _d, restarts: _t, ...others } = settings;
  const { defaultsVersion: _v, originAuthorities: _a, ...services } = others;
  return services;
}

const {
  domains: _domains,
  krill: _krill,
  ...usual
} = serviceSettings(
  configurationSchema.parse({ domains: 'example.net', tls: { mode: 'private' } }),
);

/** The settings that result from the smallest configuration, without names and mode. */
export const usualSettings = usual;

type Section = Readonly<Record<string, unknown>>;

/**
 * Opens settings stored on the volume or on a node's disk. A key that the writing release did not
 * know gets its default. A key that only a later release knows stays.
 */
export function openSettings(stored: object): ClusterSettings {
  const settings: Section = isFormat1(stored) ? fromFormat1(stored) : { ...stored };
  const usual = Object.entries(usualSettings).map(([key, value]) => [
    key,
    { ...Object(value), ...Object(settings[key]) },
  ]);
  return { ...settings, ...Object.fromEntries(usual) } as ClusterSettings;
}

/** The format that the first build of 1.0.0 writes. */
interface Format1 {
  readonly tls: { readonly mode: string; readonly files?: Section };
  readonly rsyncMaxConnections: number;
  readonly retentionSeconds: number;
  readonly memoryMiB: Readonly<Record<string, number>>;
  readonly logLevel: string;
}

const isFormat1 = (stored: object): stored is Format1 => 'memoryMiB' in stored;

function fromFormat1(stored: Format1): Section {
  const { tls, rsyncMaxConnections, retentionSeconds, memoryMiB, logLevel, ...same } = stored;
  return {
    ...same,
    tls: { mode: tls.mode, ...tls.files },
    rsync: { maxConnections: rsyncMaxConnections },
    retention: { replacedSeconds: retentionSeconds },
    limits: Object.fromEntries(
      Object.entries(memoryMiB).map(([name, mebibytes]) => [`${name}MiB`, mebibytes]),
    ),
    log: { level: logLevel },
  };
}
