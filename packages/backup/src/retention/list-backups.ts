import { type Clock, type HostFiles, hourMs } from '@krillmanager/core';

/** A backup in `backup.directory`. */
export interface MadeBackup {
  readonly name: string;
  /** ISO 8601. */
  readonly at: string;
}

export const backupNames = /^backup-(\d{4})(\d\d)(\d\d)-(\d\d)(\d\d)(\d\d)(?:\.incomplete)?\.tgz$/;

/** A backup that lacks a key or a command gets another name, so it replaces no complete one. */
export const incompleteName = (file: string): string =>
  file.replace(/(?:\.tgz|\.tar\.gz)?$/, '.incomplete$&');

export const isComplete = (name: string): boolean =>
  !/\.incomplete(?:\.tgz|\.tar\.gz)?$/.test(name);

/** A backup from a removed node has a name of its own, so it neither collides with this node's nor counts among them. */
export const movedName = (name: string): string => unmovedName(name).replace('.', '.moved.');
export const unmovedName = (name: string): string => name.replace('.moved.', '.');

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

/** The archives that this node has taken over from removed ones. */
export const movedBackupsIn = async (
  local: Pick<HostFiles, 'list'>,
  directory: string,
): Promise<readonly MadeBackup[]> =>
  (await local.list(directory))
    .filter((name) => name !== unmovedName(name) && backupNames.test(unmovedName(name)))
    .map((name) => ({ name, at: timeOfBackup(unmovedName(name)) }));
