import { unwatchFile, watchFile } from 'node:fs';
import { join } from 'node:path';
import { paths, supervisorReports } from '@krillmanager/core';

/** A poll costs one stat(2). inotify would use up one of the machine's few instances. */
const pollEveryMs = 500;

/**
 * Calls `onKill` when Krill's supervisor on this node reports that it has killed Krill after losing
 * its locks on the volume. Without this, the agent could take 10 s to notice the volume's failure.
 * @returns a function that stops the watch
 */
export const watchKrillKill = (onKill: () => void, directory: string = paths.supervisor) =>
  watchReport(join(directory, supervisorReports.killed), onKill);

/** The same when the supervisor begins to refuse Krill's start, which a repair may wait for. It repeats that report every second. */
export const watchKrillRefusal = (onRefusal: () => void) =>
  watchReport(join(paths.supervisor, supervisorReports.refusal), (isNew) => isNew && onRefusal());

/** The same when krillsync holds an update, because all changes wait for its review. */
export const watchHeldUpdate = (onHold: () => void) =>
  watchReport(join(paths.publish, 'state/held.json'), onHold);

function watchReport(file: string, onWrite: (isNew: boolean) => void) {
  watchFile(file, { interval: pollEveryMs, persistent: false }, ({ ino }, former) => {
    // Zero: the file does not exist.
    if (ino !== 0) onWrite(former.ino === 0);
  });
  return (): void => unwatchFile(file);
}
