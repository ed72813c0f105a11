import type { Clock, HostFiles } from '@krillmanager/core';
import { hourMs } from '@krillmanager/core';

/** A backup in `backup.directory`. */
export interface MadeBackup {
  readonly name: string;
  /** ISO 8601. */
  readonly at: string;
}

export const backupNames = /^backup-(\d{4})(\d\d)(\d\d)-(\d\d)(\d\d)(\d\d)\.tgz$/;

/**
 * The archives in a directory, the oldest first, with the times in their names. One from a clock that
 * was ahead is left out, because it would count as the newest until its day comes.
 */
export async function backupsIn(
  { local, clock }: { readonly local: Pick<HostFiles, 'list'>; readonly clock: Pick<Clock, 'now'> },
  directory: string,
): Promise<readonly MadeBackup[]> {
  return (await local.list(directory)).flatMap((name) => {
    const [, year, month, day, hour, minute, second] = backupNames.exec(name) ?? [];
    if (year === undefined) return [];
    const at = `${year}-${month}-${day}T${hour}:${minute}:${second}Z`;
    return Date.parse(at) > clock.now() + hourMs ? [] : [{ name, at }];
  });
}

/** Whether a backup of this time is missing, or at least so many hours old. */
export const isOlder = (at: string | null, hours: number, nowMs: number): boolean =>
  at === null || nowMs - Date.parse(at) >= hours * hourMs;
