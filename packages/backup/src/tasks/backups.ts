import { join } from 'node:path';
import type { View } from '@krillmanager/agent/reconcile/view';
import { settingsOf } from '@krillmanager/agent/reconcile/view';
import type { TaskPorts } from '@krillmanager/agent/tasks/task-ports';
import type { Ip } from '@krillmanager/core';
import {
  fault,
  hourMs,
  membersOnly,
  messageOf,
  minuteMs,
  ownAddress,
  paths,
  until,
} from '@krillmanager/core';
import type { Findings, Task } from '@krillmanager/tasks';
import { backOff } from '@krillmanager/tasks';
import { keepBackup, readKeptBackup } from '../retention/kept-backup.ts';
import type { MadeBackup } from '../retention/list-backups.ts';
import { backupsIn, isOlder } from '../retention/list-backups.ts';
import { copyOffSite } from './off-site.ts';

/** A new cluster is left alone for this long. It is also the longest pause after failures. */
const restMs = hourMs;
/** Backups after a new key: the least time since the last one, and how many in one interval. */
const extra = { restMs: 5 * minuteMs, most: 3 };
/** The number of nodes that make backups. */
const keepers = 2;
/** If a node does not answer for this long, the next one in the list makes backups in its place. */
const awayMs = hourMs;

type BackupPorts = Pick<
  TaskPorts,
  | 'local'
  | 'files'
  | 'clock'
  | 'monotonicMs'
  | 'backUp'
  | 'uploadBackups'
  | 'brick'
  | 'link'
  | 'shared'
  | 'say'
>;

/** The first two nodes that are up make backups on their own disks, and delete the oldest. */
export function backupTasks(ports: BackupPorts): readonly Task[] {
  const { local, clock, monotonicMs, link, shared, say } = ports;
  const startedAtMs = monotonicMs();
  const upMs = (): number => monotonicMs() - startedAtMs;
  /** Null until they are listed. */
  let made: readonly MadeBackup[] | null = null;
  let extraAtMs: readonly number[] = [];
  const lastAt = (): string | null => made?.at(-1)?.at ?? null;
  const doneAtMs = (): number | null => Date.parse(lastAt() ?? '') || null;

  const isUp = (ip: Ip): boolean => {
    const seen = link.seen().nodes[ip];
    return seen === undefined || (seen?.seenMs ?? upMs()) < awayMs;
  };
  const isKeeper = ({ addresses, memory: { settings } }: View): boolean => {
    const nodes = settings?.nodes ?? [];
    const self = ownAddress(nodes, addresses);
    if (self === null || settings?.backup.everyHours === 0) return false;
    return nodes.slice(0, nodes.indexOf(self)).filter(isUp).length < keepers;
  };

  /** A backup without a CA's present key is of little use. But extra ones must not push out all others. */
  const wantsExtra = (view: View): boolean =>
    (doneAtMs() ?? 0) < shared.keysSinceMs &&
    monotonicMs() - (extraAtMs.at(-extra.most) ?? -Infinity) >=
      settingsOf(view).backup.everyHours * hourMs;

  /** If the volume does not answer, the former one stays. */
  const keepIfGood = async (backup: MadeBackup | undefined): Promise<readonly string[]> => {
    if (backup === undefined || ['awaited', 'unsynchronised'].includes(shared.clock.state))
      return [];
    return keepBackup(backup.name, ports).catch(() => []);
  };

  const list: Task = {
    name: 'backup-list',
    roles: membersOnly,
    everyMs: minuteMs,
    deadlineMs: 5 * minuteMs,
    isNeeded: isKeeper,
    dependsOn: (view) => `${settingsOf(view).backup.directory} ${lastAt()}`,
    run: async (view) => {
      const { directory } = settingsOf(view).backup;
      made = await backupsIn(ports, directory);
      const last = made.at(-1);
      const file = last && { lastBackupFile: join(directory, last.name) };
      return { notes: await keepIfGood(last), status: { lastBackup: lastAt(), ...file } };
    },
    explain: ({ error }, view) => backupFails(messageOf(error), view),
  };

  const make: Task = {
    name: 'backup',
    roles: membersOnly,
    everyMs: (_, view) => {
      if (wantsExtra(view)) return extra.restMs;
      return lastAt() === null ? restMs : settingsOf(view).backup.everyHours * hourMs;
    },
    deadlineMs: 3 * hourMs,
    isNeeded: async (view) => {
      if (!isKeeper(view) || made === null) return false;
      if (upMs() >= restMs) return true;
      if (upMs() < extra.restMs || !wantsExtra(view)) return false;
      // A new server would read from Krill, which stands still for that while the volume is busiest.
      return lastAt() !== null || (await ports.brick.report())?.complete !== false;
    },
    doneAtMs,
    retryMs: backOff(minuteMs, restMs),
    run: async (view) => {
      const { directory, keep } = settingsOf(view).backup;
      const isExtra = wantsExtra(view);
      await backUpInTurn(ports, directory);
      if (isExtra) extraAtMs = [...extraAtMs, monotonicMs()].slice(-extra.most);
      const all = await backupsIn(ports, directory);
      await keepIfGood(all.at(-1));
      const kept = await readKeptBackup(local);
      for (const { name } of all.slice(0, -keep)) {
        const file = join(directory, name);
        if (file !== shared.hold.backup && name !== kept?.name) await local.remove(file);
      }
      made = await backupsIn(ports, directory);
      say(`backup made in ${directory}`);
    },
    explain: ({ error }, view) => {
      // The command's progress comes before its error.
      const why = messageOf(error).replace(/^.*?✗ /s, '');
      const last = lastAt();
      if (!isOlder(last, 2 * settingsOf(view).backup.everyHours, clock.now()))
        return { notes: [`the last backup has failed: ${why}`] };
      const which = last === null ? 'there is no backup' : `the last backup was made at ${last}`;
      return backupFails(`${which}: ${why}`, view);
    },
  };
  return [list, make, copyOffSite(ports, (view) => (isKeeper(view) ? (made ?? []) : []))];
}

function backupFails(what: string, view: View): Findings {
  const { directory } = settingsOf(view).backup;
  const command = `krillmanager backup${directory === paths.backups ? '' : ` ${directory}`}`;
  return { faults: [fault('backup-fails', what, `run "${command}" on this node`)] };
}

/** Agents that started together want their backups at the same time. Krill gives one at a time. */
const backUpInTurn = ({ backUp, clock }: BackupPorts, directory: string): Promise<void> =>
  until(async () => (await backUp(directory)) === 'made', {
    clock,
    withinMs: restMs,
    everyMs: minuteMs,
    what: 'another backup to end',
  });
