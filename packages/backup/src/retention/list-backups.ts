import { type Clock, type HostFiles, hourMs } from '@krillmanager/core';

/** A backup in `backup.directory`. */
export interface MadeBackup {
  readonly name: string;
  /** ISO 8601. */
  readonly at: string;
}

export const backupNames = /^backup-(\d{4})(\d\d)(\d\d)-(\d\d)(\d\d)(\d\d)(?:\.incomplete)?\.tgz$/;

/** A backup that lacks a key gets another name, so it replaces no complete one. */
export const incompleteName = (file: string): string =>
  file.replace(/(?:\.tgz|\.tar\.gz)?$/, '.incomplete$&');

export const isComplete = (name: string): boolean =>
  !/\.incomplete(?:\.tgz|\.tar\.gz)?$/.test(name);

/**
 * The backups beyond the newest `keep`. Only complete ones push out a complete one.
 * @param names the oldest first
 */
export function surplusBackups(names: readonly string[], keep: number): readonly string[] {
  const keptNames = new Set([...names.slice(-keep), ...names.filter(isComplete).slice(-keep)]);
  return names.filter((name) => !keptNames.has(name));
}

/** The time in a backup's name, ISO 8601. */
export const timeOfBackup = (name: string): string =>
  name.replace(backupNames, '$1-$2-$3T$4:$5:$6Z');

/**
 * The archives in a directory, the oldest first, with the times in their names. One from a clock that
 * was ahead is left out, because it would count as the newest until its day comes.
 */
export async function backupsIn(
  { local, clock }: { readonly local: Pick<HostFiles, 'list'>; readonly clock: Pick<Clock, 'now'> },
  directory: string,
): Promise<readonly MadeBackup[]> {
  return (await local.list(directory)).flatMap((name) => {
    if (!backupNames.test(name)) return [];
    const at = timeOfBackup(name);
    return Date.parse(at) > clock.now() + hourMs ? [] : [{ name, at }];
  });
}

/** Whether a backup of this time is missing, or at least so many hours old. */
export const isOlder = (at: string | null, hours: number, nowMs: number): boolean =>
  at === null || nowMs - Date.parse(at) >= hours * hourMs;
