import { krillNumber } from './krill-settings.ts';
import type { ClusterSettings } from './settings.ts';

/**
 * Each serial means a new snapshot on every node, which keeps it for two hours. A snapshot of this
 * size is made once a second at most, and one of twice the size every two seconds.
 */
const snapshotBytesPerSecond = 2_000_000;

/** The size of an object in a snapshot. */
export const usualObjectBytes = 2500;

/** The minimum of seconds between two serials, if Krill starts with a snapshot of this size. */
export const serialSeconds = (
  settings: Pick<ClusterSettings, 'krill'>,
  snapshotBytes: number,
): number =>
  krillNumber(
    settings,
    'rrdp_delta_interval_min_seconds',
    Math.floor(snapshotBytes / snapshotBytesPerSecond),
  );

/** A note if the repository has outgrown the interval with which Krill was started. */
export function outgrownIntervalNotes(
  settings: Pick<ClusterSettings, 'krill'>,
  snapshotBytes: number,
  currentSeconds: number,
): readonly string[] {
  const seconds = serialSeconds(settings, snapshotBytes);
  // Only if the interval should be 1.5 times as long, plus 5 s. Slower growth is not worth a restart of Krill.
  if (seconds < 1.5 * currentSeconds + 5) return [];
  return [
    `the repository has grown, so its snapshots may fill the disks: Krill waits ${currentSeconds} s between serials, and should wait ${seconds} s; run "krillmanager restart krill"`,
  ];
}
