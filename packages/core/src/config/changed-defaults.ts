/*
 * The migration of stored settings to today's defaults.
 *
 * Invariant: `init` records `defaultsVersion` when it forms a cluster, and only `upgrade --defaults`
 * raises it. So installing a release changes no traffic and deletes no data. A key that the operator
 * has set overrides either default.
 */

import { uriMaxLength } from '../base/validator-limits.ts';
import type { ClusterSettings } from './settings.ts';

/** The version of this release's defaults. Each row of `changedDefaults` says since which version it applies. */
export const defaultsVersion = 7;

interface ChangedDefault {
  readonly value: boolean | number;
  /** Null: Krill's own default. */
  readonly former: boolean | number | null;
  /** The keys that have this default. */
  readonly keys: readonly string[];
  /** What `value` does, for the operator who decides about it. */
  readonly effect: string;
}

interface Migration extends ChangedDefault {
  /** The first `defaultsVersion` with `value`. Earlier ones have `former`. */
  readonly since: number;
  /** The values of `krill.mode` in which it changes nothing. */
  readonly exceptModes?: readonly ClusterSettings['krill']['mode'][];
}

const switchedOn = { value: true, former: false };

const changedDefaults = {
  bgp: {
    since: 2,
    ...switchedOn,
    keys: ['krill.bgp'],
    effect: 'Krill compares ROAs with BGP, and downloads a dump from www.ris.ripe.net each hour',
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
    exceptModes: ['third-party'],
  },
  holdDelayMinutes: {
    since: 3,
    value: 30,
    former: 0,
    keys: ['hold.maxDelayMinutes'],
    effect: 'A hold delays a new ROA by 30 minutes at most',
    exceptModes: ['third-party'],
  },
  passRenewals: {
    since: 4,
    ...switchedOn,
    keys: ['hold.passRenewals'],
    effect: 'A short-lived manifest does not end a hold',
    exceptModes: ['third-party'],
  },
  removeRefusedObjects: {
    since: 4,
    ...switchedOn,
    keys: ['krill.removeRefusedObjects'],
    effect: 'Objects that validators refuse are removed',
    exceptModes: ['third-party'],
  },
  shutOutDegraded: {
    since: 4,
    ...switchedOn,
    keys: ['storage.shutOutDegraded'],
    effect: 'A degraded node is shut out',
  },
  stayCurrent: {
    since: 5,
    ...switchedOn,
    keys: ['serving.stayCurrent'],
    effect: 'A node without the volume follows its peers on ports.https, or refuses clients',
    exceptModes: ['third-party'],
  },
  fastHeal: {
    since: 5,
    ...switchedOn,
    keys: ['storage.fastHeal'],
    effect: 'The volume gets the options with which a brick heals faster',
  },
  maxUriLength: {
    since: 5,
    value: uriMaxLength,
    // The limit of rpki-client on Linux.
    former: 2048,
    keys: [],
    effect: `URIs are limited to ${uriMaxLength} characters, not 2,048`,
    exceptModes: ['third-party'],
  },
  pruneCopies: {
    since: 5,
    ...switchedOn,
    keys: [],
    effect: 'Copies of corrupt files and removed objects are deleted after 90 days',
  },
  waitForKrillSeconds: {
    since: 6,
    value: 120,
    former: 0,
    keys: ['serving.waitForKrillSeconds'],
    effect: 'Requests wait for Krill during a restart or a failover',
  },
  independentPublishers: {
    since: 6,
    ...switchedOn,
    keys: ['publishers.independent'],
    effect: "A third party's withdrawal is not held, and its expiry raises no alert",
    exceptModes: ['third-party'],
  },
  holdEmptiedCas: {
    since: 7,
    ...switchedOn,
    keys: ['hold.emptiedCas'],
    effect: 'An own CA that loses all its VRPs is held',
    exceptModes: ['third-party'],
  },
} as const satisfies Record<string, Migration>;

/** This default has no `since`: the volume's own options show whether TLS is on. */
const storageTls: ChangedDefault = {
  ...switchedOn,
  keys: ['storage.tls'],
  effect: 'GlusterFS uses TLS. This comes last, and cannot be undone',
};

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

const appliesTo = ({ exceptModes }: Migration, { krill }: Settings<'krill'>): boolean =>
  !exceptModes?.includes(krill.mode);

export const withTodaysDefaults = (settings: ClusterSettings): ClusterSettings => ({
  ...settings,
  // After a rollback, the version may be that of a later release.
  defaultsVersion: Math.max(settings.defaultsVersion ?? 1, defaultsVersion),
});

/** A default that `upgrade --defaults` changes. `keys` has only those that are not set. */
export interface FormerDefault extends ChangedDefault {
  readonly name: keyof Table | 'storageTls';
}

/**
 * The former defaults that are in effect, in the order of their migration. A mirror has none.
 * @param tls GlusterFS on this node; absent if it has the operator's own certificates
 */
export function listFormerDefaults(
  settings: ClusterSettings,
  tls: { readonly isOn: boolean } | null | undefined,
): readonly FormerDefault[] {
  if (settings.publication) return [];
  const outdatedRows = Object.entries<Migration>(changedDefaults)
    .filter(([, row]) => (settings.defaultsVersion ?? 1) < row.since && appliesTo(row, settings))
    .flatMap(([name, { value, former, keys: allKeys, effect }]) => {
      const keys = allKeys.filter((key) => !isSet(settings, key));
      const isDecided = allKeys.length > 0 && keys.length === 0;
      return isDecided ? [] : [{ name: name as keyof Table, value, former, keys, effect }];
    });
  const lacksTls = tls?.isOn === false && settings.storage.tls !== false;
  return lacksTls ? [...outdatedRows, { name: 'storageTls', ...storageTls }] : outdatedRows;
}

const isSet = (settings: ClusterSettings, key: string): boolean =>
  key.split('.').reduce<unknown>((section, name) => Object(section)[name], settings) !== undefined;

export const comparesWithBgp = (settings: Settings<'krill'>): boolean =>
  settings.krill.bgp ?? (defaultOf('bgp', settings) && appliesTo(changedDefaults.bgp, settings));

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
