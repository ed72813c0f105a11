import { messageOf, minuteMs } from '@krillmanager/core';
import { type NodeView, settingsOf, type Task } from '@krillmanager/tasks';
import { type CleartextPorts, cleartextFault } from '../retention/cleartext-remote.ts';

/**
 * Reports a `backup.remote` that this node refuses. It also runs where no backup is scheduled, because
 * `krillmanager backup` works on any node.
 * @param lastBackup the last backup's time. A new one repeats the check, because rclone.conf may have changed
 */
export function checkEncryption(ports: CleartextPorts, lastBackup: () => string | null) {
  let isRefused = false;
  const remoteOf = (view: NodeView): string => view.localState.settings?.backup.remote ?? '';
  const task: Task = {
    name: 'backup-encryption',
    everyMs: () => (isRefused ? 1 : 10) * minuteMs,
    timeoutMs: 10 * minuteMs,
    isNeeded: (view) => view.localState.cluster !== null && remoteOf(view) !== '',
    dependsOn: (view) => `${remoteOf(view)} ${lastBackup()}`,
    run: async (view) => {
      const remote = remoteOf(view);
      try {
        const cleartext = await ports.cleartextOf(remote);
        isRefused = cleartext !== null;
        return cleartext === null ? {} : { faults: [cleartextFault(remote, cleartext)] };
      } catch (error) {
        isRefused = false;
        // With a schedule, the task "off-site" has the same error, and reports it.
        if (settingsOf(view).backup.everyHours > 0) return {};
        return { notes: [`this node cannot copy backups to ${remote}: ${messageOf(error)}`] };
      }
    },
  };
  return { task, isRefused: (): boolean => isRefused };
}
