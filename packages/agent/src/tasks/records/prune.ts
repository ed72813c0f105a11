import { allRoles, dayMs, defaultOf, hourMs, paths } from '@krillmanager/core';
import { timeInName } from '@krillmanager/host';
import { keepEventsMs } from '@krillmanager/logs/events/event-log';
import { damagedDirOf } from '@krillmanager/storage/brick/brick-layout';
import { storeKeptKeys } from '@krillmanager/storage/keys/collect-keys';
import type { Task } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';

/** A directory, and a pattern that captures the time in a file's name. */
const logs = [paths.logs, /^init-(\d{8}-\d{6})\.jsonl$/] as const;
const corruptFiles = [damagedDirOf(paths.brick), /\.(\d{8}-\d{6})$/] as const;

/** Removes old events, and with them the logs of plans and the corrupt files that they name. */
export const pruneRecords = ({ local, keys, clock, link, actions }: TaskPorts): Task => ({
  name: 'prune',
  roles: allRoles,
  everyMs: dayMs,
  timeoutMs: hourMs,
  // A clock is most often wrong at a boot.
  firstAfterMs: hourMs,
  run: async (view) => {
    if (!link.sharesTime(view)) return;
    await actions.removeExpired();
    const oldestTime = timeInName(new Date(clock.now() - keepEventsMs));
    const { settings } = view.localState;
    const prunesCopies = settings !== null && defaultOf('pruneCopies', settings);
    // A corrupt file's copy may be the last copy of a key.
    if (prunesCopies) await storeKeptKeys(await keys.openStore(), keys.brickFiles);
    const kinds = prunesCopies ? [logs, corruptFiles] : [logs];
    for (const [directory, pattern] of kinds) {
      for (const name of await local.list(directory)) {
        const time = pattern.exec(name)?.[1];
        if (time !== undefined && time < oldestTime) await local.remove(`${directory}/${name}`);
      }
    }
  },
});
