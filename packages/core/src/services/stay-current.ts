import type { ClusterSettings } from '../model/cluster.ts';

/** `serving.stayCurrent`. It changes traffic, so an upgrade does not switch it on. */
export const staysCurrent = ({
  serving,
  defaultsVersion = 1,
}: Pick<ClusterSettings, 'serving' | 'defaultsVersion'>): boolean =>
  serving?.stayCurrent ?? defaultsVersion >= 5;
