/*
 * The defaults that differ between a new cluster and an upgraded one.
 *
 * `init` records `defaultsVersion` when it forms a cluster, and nothing raises it later. So an upgrade
 * changes no traffic and deletes no data unasked. A key that the operator has set overrides either default.
 */

import { uriMaxLength } from '../base/validator-limits.ts';
import { granularHealOption, hasTlsOptions, healOptions } from './policy.ts';
import type { ClusterSettings } from './settings.ts';

/** Of a new cluster. */
export const defaultsVersion = 7;

export const releaseOfDefaults = {
  2: '1.1.0',
  3: '1.1.0',
  4: '1.2.0',
  5: '1.3.0',
  6: '1.4.0',
  7: '1.5.0',
} as const;

export interface VolumeProperties {
  readonly replica: number;
  readonly options: Readonly<Record<string, string>>;
}

export interface ChangedDefault {
  /** The first `defaultsVersion` with `value`. Earlier ones have `former`. */
  readonly since: keyof typeof releaseOfDefaults;
  readonly value: boolean | number;
  readonly former: boolean | number | null;
  /** An older cluster sets these to `value`. */
  readonly keys: readonly string[];
  /** What a new cluster does, and the place in the manual that explains it. */
  readonly effect: string;
  readonly page: string;
  /** The values of `krill.mode` in which an older cluster lacks nothing. */
  readonly exceptModes?: readonly ClusterSettings['krill']['mode'][];
  /** For a property of the volume. The volume shows whether a cluster lacks it; the version does not. */
  readonly isMissingFrom?: (volume: VolumeProperties) => boolean;
}

const switchedOn = { value: true, former: false };

export const changedDefaults = {
  storageTls: {
    since: 2,
    ...switchedOn,
    keys: ['storage.tls'],
    effect: 'GlusterFS uses TLS',
    page: 'upgrading.md#change-glusterfs-to-tls',
    isMissingFrom: ({ options }) => !hasTlsOptions(options),
  },
  bgp: {
    since: 2,
    ...switchedOn,
    keys: ['krill.bgp'],
    effect: 'Krill compares ROAs with BGP',
    page: 'krill-settings.md#the-comparison-with-bgp',
    // The routes of a test bed are in no dump, and a repository alone has no ROAs.
    exceptModes: ['testbed', 'repository'],
  },
  deltaSeconds: {
    since: 2,
    // The IETF's draft for publication servers advises it. Formerly, Krill's own defaults applied.
    value: 4 * 3600,
    former: null,
    keys: [
      'krill.settings.rrdp_delta_files_min_seconds',
      'krill.settings.rrdp_delta_files_max_seconds',
    ],
    effect: 'Deltas stay for four hours',
    page: 'reference.md#deltas',
    exceptModes: ['third-party'],
  },
  holdDelayMinutes: {
    since: 3,
    value: 30,
    former: 0,
    keys: ['hold.maxDelayMinutes'],
    effect: 'A hold delays a new ROA by 30 minutes at most',
    page: 'holds.md',
    exceptModes: ['third-party'],
  },
  passRenewals: {
    since: 4,
    ...switchedOn,
    keys: ['hold.passRenewals'],
    effect: 'A short-lived manifest does not end a hold',
    page: 'holds.md',
    exceptModes: ['third-party'],
  },
  removeRefusedObjects: {
    since: 4,
    ...switchedOn,
    keys: ['krill.removeRefusedObjects'],
    effect: 'Objects that validators refuse are removed',
    page: 'host-a-customer.md#objects-that-validators-refuse',
    exceptModes: ['third-party'],
  },
  shutOutDegraded: {
    since: 4,
    ...switchedOn,
    keys: ['storage.shutOutDegraded'],
    effect: 'A degraded node is shut out',
    page: 'runbooks/node-degraded.md',
  },
  stayCurrent: {
    since: 5,
    ...switchedOn,
    keys: ['serving.stayCurrent'],
    effect: 'A node without the volume follows its peers, or refuses clients',
    page: 'reference.md#a-node-without-the-volume',
    exceptModes: ['third-party'],
  },
  fastHeal: {
    since: 5,
    ...switchedOn,
    keys: ['storage.fastHeal'],
    effect: 'A grown volume heals as fast as a new one',
    page: 'install.md#replace-a-dead-server',
    isMissingFrom: ({ replica, options }) =>
      replica > 1 &&
      [granularHealOption, ...Object.keys(healOptions)].some((key) => !(key in options)),
  },
  maxUriLength: {
    since: 5,
    value: uriMaxLength,
    // The limit of rpki-client on Linux.
    former: 2048,
    keys: [],
    effect: `URIs are limited to ${uriMaxLength} characters, not 2,048`,
    page: 'host-a-customer.md#objects-that-validators-refuse',
    exceptModes: ['third-party'],
  },
  pruneCopies: {
    since: 5,
    ...switchedOn,
    keys: [],
    effect: 'Copies of corrupt files and removed objects expire',
    page: 'events.md#what-is-deleted-after-90-days',
  },
  waitForKrillSeconds: {
    since: 6,
    value: 120,
    former: 0,
    keys: ['serving.waitForKrillSeconds'],
    effect: 'Requests wait for Krill during a restart or a failover',
    page: 'requests-to-krill.md#while-krill-is-away',
  },
  independentPublishers: {
    since: 6,
    ...switchedOn,
    keys: ['publishers.independent'],
    effect: "A third party's withdrawal is not held, and its expiry raises no alert",
    page: 'host-a-customer.md#third-parties',
    exceptModes: ['third-party'],
  },
  holdEmptiedCas: {
    since: 7,
    ...switchedOn,
    keys: ['hold.emptiedCas'],
    effect: 'An own CA that loses all its VRPs is held',
    page: 'holds.md#which-updates-are-held',
    exceptModes: ['third-party'],
  },
} as const satisfies Record<string, ChangedDefault>;

type Table = typeof changedDefaults;
type Settings<Section extends keyof ClusterSettings = never> = Pick<
  ClusterSettings,
  Section | 'defaultsVersion'
>;

/** The default of this cluster, whatever the operator has set. */
export function defaultOf<Name extends keyof Table>(
  name: Name,
  { defaultsVersion: version = 1 }: Settings,
): Table[Name]['value'] | Table[Name]['former'] {
  const row = changedDefaults[name];
  return version >= row.since ? row.value : row.former;
}

export const appliesTo = ({ exceptModes }: ChangedDefault, { krill }: Settings<'krill'>): boolean =>
  !exceptModes?.includes(krill.mode);

export const comparesWithBgp = (settings: Settings<'krill'>): boolean =>
  settings.krill.bgp ?? (defaultOf('bgp', settings) && appliesTo(changedDefaults.bgp, settings));

export const isBgpOffByOldDefault = (settings: Settings<'krill'>): boolean =>
  comparesWithBgp({ ...settings, defaultsVersion }) && !comparesWithBgp(settings);

/** How long a hold may delay a new or repaired VRP; 0: no limit. */
export const holdDelayMinutes = (settings: Settings<'hold'>): number =>
  settings.hold.maxDelayMinutes ?? defaultOf('holdDelayMinutes', settings);

export const holdPassesRenewals = (settings: Settings<'hold'>): boolean =>
  settings.hold.passRenewals ?? defaultOf('passRenewals', settings);

export const holdsEmptiedCas = (settings: Settings<'hold'>): boolean =>
  settings.hold.emptiedCas ?? defaultOf('holdEmptiedCas', settings);

export const removesRefusedObjects = (settings: Settings<'krill'>): boolean =>
  settings.krill.removeRefusedObjects ?? defaultOf('removeRefusedObjects', settings);

export const shutsOutDegraded = (settings: Settings<'storage'>): boolean =>
  settings.storage.shutOutDegraded ?? defaultOf('shutOutDegraded', settings);

export const staysCurrent = (settings: Settings<'serving'>): boolean =>
  settings.serving?.stayCurrent ?? defaultOf('stayCurrent', settings);

export const waitForKrillSeconds = (settings: Settings<'serving'>): number =>
  settings.serving?.waitForKrillSeconds ?? defaultOf('waitForKrillSeconds', settings);

export const healsFast = (settings: Settings<'storage'>): boolean =>
  settings.storage.fastHeal ?? defaultOf('fastHeal', settings);

export const hasIndependentPublishers = (settings: Settings<'publishers'>): boolean =>
  settings.publishers?.independent ?? defaultOf('independentPublishers', settings);
