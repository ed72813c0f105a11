import { paths } from '@krillmanager/core';
import { volumeChanges } from '@krillmanager/health/heartbeats/volume-changes';
import { monotonicMs } from '@krillmanager/host';
import type { Machine } from '@krillmanager/machine/machine';
import { cachedReads } from '@krillmanager/storage/volume/cached-reads';

/** Caches the volume's files until the local brick shows a change. krillsync is told of such changes, too. */
export function watchVolume(files: Machine['files']) {
  let areBricksInSync = (): boolean => false;
  const changes = volumeChanges({
    brick: paths.brick,
    hintDirectory: paths.heartbeats,
    areBricksInSync: () => areBricksInSync(),
    monotonicMs,
  });
  return {
    ...cachedReads(files, changes.changedAt, monotonicMs),
    /** Until this is called, every read goes to the volume. */
    trustWhile: (condition: () => boolean): void => {
      areBricksInSync = condition;
    },
    renewHints: changes.renewHints,
    close: changes.close,
  };
}
