import { join } from 'node:path';
import { fault, hourMs, messageOf, minuteMs, paths, until } from '@krillmanager/core';
import type { Findings, NodeView, Task } from '@krillmanager/tasks';
import { backOff, settingsOf, staggeredStartMs } from '@krillmanager/tasks';
import { backupJob } from '../jobs.ts';
import { keepBackup } from '../retention/kept-backup.ts';
import { backupsIn, isComplete, isOlder, type MadeBackup } from '../retention/list-backups.ts';
import { deleteOldBackups } from '../retention/rotate.ts';
import { postponedMessage } from '../source/source-options.ts';
import { checkEncryption } from './check-encryption.ts';
import { copyOffSite } from './off-site.ts';
import type { BackupTaskPorts } from './ports.ts';

/** A new cluster makes no scheduled backup for this long. This is also the longest pause after failures. */
const gracePeriodMs = hourMs;
/**
 * An extra backup follows a new CA key. Its limits: the pause since the last backup, and the count per `everyHours`.
 */
const extraBackupLimits = { restMs: 5 * minuteMs, most: 3 };

/** The first two nodes that are up make backups on their own disks, and delete the oldest. */
export function backupTasks(ports: BackupTaskPorts): readonly Task[] {
  const { clock, monotonicMs, log, state } = ports;
  const startedAtMs = monotonicMs();
  const upMs = (): number => monotonicMs() - startedAtMs;
  /** This node's backups, the oldest first. Null until they are listed. */
  let backups: readonly MadeBackup[] | null = null;
  let extraTimesMs: readonly number[] = [];
  const lastAt = (): string | null => backups?.at(-1)?.at ?? null;
  const doneAtMs = (): number | null => Date.parse(lastAt() ?? '') || null;

  /** A backup without a CA's current key is of little use. But extra ones must not push out all others. */
  const wantsExtra = (view: NodeView): boolean =>
    (doneAtMs() ?? 0) < state.keysSinceMs &&
    monotonicMs() - (extraTimesMs.at(-extraBackupLimits.most) ?? -Infinity) >=
      settingsOf(view).backup.everyHours * hourMs;

  /** Protects a good backup from rotation, in place of the former one. Not if the clock or the volume is in doubt. */
  const keepIfGood = async (
    view: NodeView,
    backup: MadeBackup | undefined,
  ): Promise<readonly string[]> => {
    if (backup === undefined || ['awaited', 'unsynchronised'].includes(state.clockReport.state))
      return [];
    if (!isComplete(backup.name)) return [`the last backup, ${backup.name}, is incomplete`];
    return keepBackup(backup.name, settingsOf(view), ports).catch(() => []);
  };

  const list: Task = {
    name: 'backup-list',
    runsOn: 'first-two',
    everyMs: minuteMs,
    isNeeded: isScheduled,
    dependsOn: (view) => `${settingsOf(view).backup.directory} ${lastAt()}`,
    run: async (view) => {
      const { directory } = settingsOf(view).backup;
      backups = await backupsIn(ports, directory);
      const last = backups.at(-1);
      const file = last && { lastBackupFile: join(directory, last.name) };
      return { notes: await keepIfGood(view, last), status: { lastBackup: lastAt(), ...file } };
    },
    explain: ({ error }, view) => backupFails(messageOf(error), view),
  };

  const make: Task = {
    name: 'backup',
    runsOn: 'first-two',
    everyMs: (_, view) => {
      if (wantsExtra(view)) return extraBackupLimits.restMs;
      return lastAt() === null ? gracePeriodMs : settingsOf(view).backup.everyHours * hourMs;
    },
    timeoutMs: 3 * hourMs,
    isNeeded: async (view) => {
      if (!isScheduled(view) || backups === null) return false;
      if (upMs() >= gracePeriodMs) return true;
      if (upMs() < staggeredStartMs('backup', view) || !wantsExtra(view)) return false;
      // Wait while a new server's brick is filled: a backup would have to pause Krill while the volume is busiest.
      return lastAt() !== null || (await ports.brick.report())?.complete !== false;
    },
    doneAtMs,
    retryMs: backOff(minuteMs, gracePeriodMs),
    run: async (view) => {
      const { directory } = settingsOf(view).backup;
      const isExtra = wantsExtra(view);
      await backUpInTurn(ports, directory);
      if (isExtra) extraTimesMs = [...extraTimesMs, monotonicMs()].slice(-extraBackupLimits.most);
      await keepIfGood(view, (await backupsIn(ports, directory)).at(-1));
      await deleteOldBackups(ports, settingsOf(view), view.localState.cluster?.id);
      backups = await backupsIn(ports, directory);
      log(`backup made in ${directory}`);
    },
    explain: ({ error, forMs }, view) => {
      const why = messageOf(error);
      const last = lastAt();
      const overdueHours = 2 * settingsOf(view).backup.everyHours;
      const isOverdue = isOlder(last, overdueHours, clock.now());
      if (
        why === postponedMessage &&
        (!isOverdue || (last === null && forMs < overdueHours * hourMs))
      )
        return { notes: [`a backup is due: ${why}`] };
      if (!isOverdue) return { notes: [`the last backup has failed: ${why}`] };
      const which = last === null ? 'there is no backup' : `the last backup was made at ${last}`;
      return backupFails(`${which}: ${why}`, view);
    },
  };
  const encryption = checkEncryption(ports.offSite, lastAt);
  return [
    list,
    make,
    encryption.task,
    copyOffSite(ports, () => backups ?? [], encryption.isRefused),
  ];
}

const isScheduled = ({ localState }: NodeView): boolean =>
  (localState.settings?.backup.everyHours ?? 0) > 0;

function backupFails(what: string, view: NodeView): Findings {
  const { directory } = settingsOf(view).backup;
  const command = `krillmanager backup${directory === paths.backups ? '' : ` ${directory}`}`;
  return { faults: [fault('backup-fails', what, `run "${command}" on this node`)] };
}

/** Agents that started together want their backups at the same time. Krill gives one export at a time. */
function backUpInTurn(ports: BackupTaskPorts, directory: string): Promise<void> {
  const { jobs, clock, isDegraded, hasShutOut } = ports;
  const isMade = async (): Promise<boolean> =>
    (await jobs.run(backupJob, { directory, isBrickOnly: isDegraded() && !hasShutOut() })) ===
    'made';
  return until(isMade, {
    clock,
    timeoutMs: gracePeriodMs,
    everyMs: minuteMs,
    what: 'another backup to end',
  });
}
