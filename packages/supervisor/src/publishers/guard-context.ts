import type { ClusterSettings, KrillCapabilities } from '@krillmanager/core';
import type { RepositoryStats } from '@krillmanager/krill-api';
import type { KrillPaths } from '../paths.ts';
import type { Supervision } from '../supervision.ts';

export interface GuardContext extends Pick<Supervision, 'api' | 'log'> {
  readonly paths: Pick<
    KrillPaths,
    'data' | 'removed' | 'refusedDeltas' | 'publisherList' | 'actions' | 'pause'
  >;
  readonly settings: Pick<ClusterSettings, 'krill' | 'limits' | 'defaultsVersion'>;
  readonly can: Pick<KrillCapabilities, 'limitsObjects' | 'keepsScratchLocal'>;
  /** How long Krill may collect changes for one serial. */
  readonly delayMs: number;
}

/** What Krill has reported about its publishers, at one check of the guard. */
export interface Repository {
  readonly stats: RepositoryStats;
  /** The publishers of this Krill's CAs and trust anchor. */
  readonly localNames: ReadonlySet<string>;
}
