import { basename } from 'node:path';
import type { ProxySettings } from '@krillmanager/core';
import { below, hasOtherPassword } from '@krillmanager/host';
import { timeOfBackup } from '../retention/list-backups.ts';
import { otherPassword } from '../retention/off-site.ts';
import { listCopies } from '../retention/remote-copies.ts';
import type { StoredBackup } from './node-backups.ts';

/**
 * The uploaded backups of all servers, including former ones. This lists them by name, and reads none.
 * @throws UserError with rclone's message
 */
export async function findRemoteBackups(remote: string, proxy: ProxySettings | undefined) {
  const [copies, isMixed] = await Promise.all([
    listCopies(remote, 2, proxy),
    // With a wrong password, rclone lists nothing, and reports success.
    hasOtherPassword(remote, { proxy }).catch(() => false),
  ]);
  const backups = copies.map(
    ({ name, bytes }): StoredBackup => ({
      file: below(remote, name),
      madeAt: timeOfBackup(basename(name)),
      bytes,
    }),
  );
  return { backups, notes: isMixed ? [otherPassword(remote)] : [] };
}
