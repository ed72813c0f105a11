/** A removed server may stay switched on, or go back to its provider. So it should keep none of Krill's keys. */

import { count, type Ip, messageOf, paths } from '@krillmanager/core';
import type { StepContext } from './handler.ts';

const directoryOf = (file: string): string => file.slice(0, file.lastIndexOf('/'));

export const describeBackups = (files: readonly string[]): string =>
  `This server takes over its ${count(files.length, 'backup')} in ${[...new Set(files.map(directoryOf))].join(' and ')}`;

/**
 * Moves a node's key store (its copies of Krill's keys) to a remaining node, and the confirmed backups to this one. A
 * failure does not stop the node's removal. A warning lists the files that stay.
 */
export async function removeKeyCopies(
  node: Ip,
  confirmedBackups: readonly string[],
  { ports: { keys, backups }, desired: { settings }, progress, warn }: StepContext,
): Promise<void> {
  await keys.handOver(node).catch((error: unknown) => warn?.(keyStoreWarning(node, error)));
  let reason = '';
  if (confirmedBackups.length > 0) {
    await backups.takeFrom(node, confirmedBackups, settings, progress).catch((error: unknown) => {
      reason = ` (${messageOf(error)})`;
    });
  }
  const keptFiles = await backups.listOn(node).then(
    ({ automatic, others }) => [...automatic, ...others],
    () => [`any backups in ${settings.backup.directory}`],
  );
  if (keptFiles.length > 0)
    warn?.(
      `${node} keeps ${keptFiles.join(', ')}${reason}. They have private keys: move them, or wipe that disk`,
    );
  if (settings.backup.remote) warn?.(`the backups of ${node} in ${settings.backup.remote} stay`);
}

const keyStoreWarning = (node: Ip, error: unknown): string =>
  `${node} may keep private keys in ${paths.keyStore}: ${messageOf(error)}. Delete that directory once "krillmanager backup" has succeeded`;
