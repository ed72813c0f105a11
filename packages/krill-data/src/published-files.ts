import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { snapshotPath } from '@krillmanager/core';
import { orWhenMissing, readText } from '@krillmanager/host';
import { layout } from './layout.ts';

/** The notification that Krill has written last; null if there is none. */
export const readNotification = (data: string): Promise<string | null> =>
  orWhenMissing(null, readText(join(data, layout.rrdp, 'notification.xml')));

/**
 * The size of the last published snapshot; 0 if there is none. Restored data has no files yet, but
 * Krill's record of the objects, which is as large.
 */
export async function snapshotBytes(data: string): Promise<number> {
  const path = snapshotPath((await readNotification(data).catch(() => null)) ?? '');
  const file = path === null ? join(layout.repository, 'snapshot.json') : join(layout.rrdp, path);
  return (await stat(join(data, file)).catch(() => null))?.size ?? 0;
}

/** Krill's own rsync tree, whose root is the repository's base URI. In a cluster, no service reads it. */
export const krillsRsyncTree = (data: string): string => join(data, 'repo/rsync/current');
