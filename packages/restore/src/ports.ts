import type {
  Clock,
  ClusterSettings,
  Containers,
  HostFiles,
  VolumeFiles,
} from '@krillmanager/core';

export interface RestorePorts {
  readonly clock: Clock;
  readonly containers: Containers;
  readonly files: VolumeFiles;
  /** The intact copies of these keys in the cluster's key stores, by their ids. */
  readonly keys: {
    readonly findCopies: (ids: readonly string[]) => Promise<ReadonlyMap<string, string>>;
  };
  readonly local: HostFiles;
  /** The data directory that the restore replaces. */
  readonly currentData: () => Promise<string>;
  /** Returns why a real Krill refuses these settings, or null. */
  readonly tryKrillOffline: (settings: ClusterSettings, secrets: string) => Promise<string | null>;
}
