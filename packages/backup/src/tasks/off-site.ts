import { join } from 'node:path';
import { dayMs, fault, hourMs, messageOf, minuteMs } from '@krillmanager/core';
import { allAddressesOf, remoteAdvice } from '@krillmanager/host';
import { backOff, type NodeView, settingsOf, type Task } from '@krillmanager/tasks';
import { CleartextRemote } from '../retention/cleartext-remote.ts';
import { loadCopies } from '../retention/copies-record.ts';
import { keptBackups } from '../retention/kept-backup.ts';
import { isOlder, type MadeBackup, timeOfBackup } from '../retention/list-backups.ts';
import type { BackupTaskPorts } from './ports.ts';

/**
 * Copies backups to `backup.remote`: a new one at once, and all that are missing there. A node without
 * backups checks the remote, so that a mistake shows before the node has to take over.
 * @param localBackups this node's backups, the oldest first
 * @param isRefused whether the task "backup-encryption" reports the remote
 */
export function copyOffSite(
  ports: BackupTaskPorts,
  localBackups: () => readonly MadeBackup[],
  isRefused: () => boolean,
): Task {
  const { clock, local, isChosen, log, offSite } = ports;
  /** When the newest backup that is off site was made. */
  let copiedAt: string | null = null;
  const remoteOf = (view: NodeView): string => view.localState.settings?.backup.remote ?? '';
  const makesBackups = (view: NodeView): boolean => isChosen('first-two', view);
  const backupsOf = (view: NodeView) => (makesBackups(view) ? localBackups() : []);
  const statusOf = (view: NodeView) =>
    backupsOf(view).length === 0 ? {} : { lastCopiedBackup: copiedAt };

  const copy = async (view: NodeView) => {
    const [settings, remote] = [settingsOf(view), remoteOf(view)];
    const { backup } = settings;
    const cluster = view.localState.cluster?.id ?? '';
    const archives = backupsOf(view).map(({ name }) => ({
      name,
      file: join(backup.directory, name),
    }));
    try {
      const kept = await keptBackups(ports, settings);
      const nodes = await allAddressesOf(settings.nodes, ports.agents);
      return await offSite.uploadBackups(
        { ...settings, ...backup, remote, cluster, kept, nodes },
        archives,
        local,
      );
    } finally {
      const { last } = await loadCopies(local);
      copiedAt =
        last?.remote === remote && last.cluster === cluster ? timeOfBackup(last.name) : null;
    }
  };

  return {
    name: 'off-site',
    everyMs: Number.POSITIVE_INFINITY,
    timeoutMs: dayMs,
    isNeeded: (view) =>
      view.localState.cluster !== null &&
      remoteOf(view) !== '' &&
      settingsOf(view).backup.everyHours > 0,
    dependsOn: (view) => {
      const { backup, proxy } = settingsOf(view);
      return JSON.stringify([
        backupsOf(view).at(-1),
        backup.remote,
        backup.keepRemote,
        proxy,
        isRefused(),
      ]);
    },
    retryMs: backOff(minuteMs, hourMs),
    run: async (view) => {
      const hasBackups = backupsOf(view).length > 0;
      const { isOffSite, notes } = await copy(view);
      if (hasBackups)
        log(`backup copied to ${remoteOf(view)}${isOffSite ? '' : ', which is not off site'}`);
      return { notes, status: statusOf(view) };
    },
    explain: ({ error }, view) => {
      if (error instanceof CleartextRemote)
        return { status: statusOf(view), faults: isRefused() ? [] : [error.fault] };
      const remote = remoteOf(view);
      const [why, remedy] = [messageOf(error), remoteAdvice(error, remote)];
      if (!makesBackups(view))
        return {
          notes: [`this node could not take over the copies to ${remote}: ${why}; ${remedy}`],
        };
      const what = `backups are not copied to ${remote}${copiedAt === null ? '' : ` since ${copiedAt}`}: ${why}`;
      const status = statusOf(view);
      return isOlder(copiedAt, 2 * settingsOf(view).backup.everyHours, clock.now())
        ? { status, faults: [fault('backup-not-copied', what, remedy)] }
        : { status, notes: [`${what}; ${remedy}`] };
    },
  };
}
