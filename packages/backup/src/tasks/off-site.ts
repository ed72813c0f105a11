import { dayMs, fault, hourMs, membersOnly, messageOf } from '@krillmanager/core';
import type { NodeView, Task } from '@krillmanager/tasks';
import { settingsOf } from '@krillmanager/tasks';
import { keptBackups } from '../retention/kept-backup.ts';
import type { MadeBackup } from '../retention/list-backups.ts';
import { isOlder } from '../retention/list-backups.ts';
import type { BackupTaskPorts } from './ports.ts';

/**
 * Copies backups to `backup.remote`: a new one at once, and all that are missing there.
 * @param made this node's backups, the oldest first
 */
export function copyOffSite(
  ports: Pick<BackupTaskPorts, 'local' | 'served' | 'clock' | 'uploadBackups' | 'say'>,
  made: (view: NodeView) => readonly MadeBackup[],
): Task {
  const { clock, uploadBackups, say } = ports;
  let copied: { readonly remote: string; readonly at: string | null } | null = null;
  const remoteOf = (view: NodeView): string => view.memory.settings?.backup.remote ?? '';
  return {
    name: 'off-site',
    roles: membersOnly,
    runsOn: 'first-two',
    everyMs: Number.POSITIVE_INFINITY,
    timeoutMs: dayMs,
    isNeeded: (view) => remoteOf(view) !== '' && made(view).length > 0,
    dependsOn: (view) =>
      JSON.stringify([made(view).at(-1), remoteOf(view), settingsOf(view).proxy]),
    retryMs: hourMs,
    run: async (view) => {
      const [{ backup, proxy }, remote, all] = [settingsOf(view), remoteOf(view), made(view)];
      const names = all.map(({ name }) => name);
      const { isEncrypted } = await uploadBackups(
        { ...backup, remote, proxy, kept: await keptBackups(ports, settingsOf(view)) },
        backup.directory,
        names,
      );
      copied = { remote, at: all.at(-1)?.at ?? null };
      say(`backup copied to ${remote}`);
      return {
        notes: isEncrypted ? [] : [inClear(remote)],
        status: { lastCopiedBackup: copied.at },
      };
    },
    explain: ({ error }, view) => {
      const remote = remoteOf(view);
      const at = copied?.remote === remote ? copied.at : null;
      const what = `backups are not copied to ${remote}${at === null ? '' : ` since ${at}`}: ${messageOf(error)}`;
      const todo = 'check the remote with "rclone lsd" on this node';
      const status = { lastCopiedBackup: at };
      return isOlder(at, 2 * settingsOf(view).backup.everyHours, clock.now())
        ? { status, faults: [fault('backup-not-copied', what, todo)] }
        : { status, notes: [what] };
    },
  };
}

const inClear = (remote: string): string =>
  `backups go to ${remote} without encryption, and they have the CAs' keys: use a remote of type crypt`;
