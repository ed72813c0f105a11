import { unwatchFile, watchFile } from 'node:fs';
import { join } from 'node:path';
import { paths, supervisorReports } from '@krillmanager/core';

/** One system call each time. inotify would need one of the machine's few instances. */
const pollEveryMs = 500;

/**
 * Calls back when the supervisor on this node has killed Krill, because it may have lost the
 * volume. The agent's own next look at the volume may be 10 s away.
 * @returns a function that ends the watch
 */
export function watchKrillKill(onKill: () => void, directory: string = paths.supervisor) {
  const file = join(directory, supervisorReports.killed);
  watchFile(file, { interval: pollEveryMs, persistent: false }, ({ ino }) => {
    // Zero: the file does not exist.
    if (ino !== 0) onKill();
  });
  return (): void => unwatchFile(file);
}
