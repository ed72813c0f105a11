import {
  type Clock,
  type ClusterSettings,
  hourMs,
  messageOf,
  type ProxySettings,
} from '@krillmanager/core';
import type { uploadBackups } from './off-site.ts';

/** After a failure the next attempt waits as long. */
const restMs = hourMs;

/** A backup in `backup.directory`. */
export interface MadeBackup {
  readonly name: string;
  /** ISO 8601. */
  readonly at: string;
}

export interface OffSitePorts {
  readonly clock: Pick<Clock, 'now'>;
  readonly uploadBackups: typeof uploadBackups;
}

/** Copies backups to `backup.remote`: a new one at once, and all that are missing there. */
export function offSiteKeeper({ clock, uploadBackups }: OffSitePorts, say: (line: string) => void) {
  let tried = { what: '', atMs: 0 };
  let copied: Readonly<{ remote: string; at: string; isEncrypted: boolean }> | null = null;
  let failure: string | null = null;

  /** Returns the newest backup on the remote, if it is known, and why the last copy failed. */
  return async (
    { remote, keepRemote, directory }: ClusterSettings['backup'],
    made: readonly MadeBackup[],
    proxy?: ProxySettings,
  ) => {
    const newest = made.at(-1);
    if (remote === undefined || newest === undefined) return null;
    const what = `${newest.name} ${remote} ${JSON.stringify(proxy)}`;
    const mayWait = failure === null || clock.now() - tried.atMs < restMs;
    if (tried.what !== what || !mayWait) {
      tried = { what, atMs: clock.now() };
      const names = made.map(({ name }) => name);
      failure = await uploadBackups({ remote, keepRemote, proxy }, directory, names).then(
        ({ isEncrypted }) => {
          copied = { remote, at: newest.at, isEncrypted };
          return null;
        },
        messageOf,
      );
      say(failure === null ? `backup copied to ${remote}` : `no copy in ${remote}: ${failure}`);
    }
    const there = copied?.remote === remote ? copied : null;
    return { at: there?.at ?? null, failure, isInClear: there?.isEncrypted === false };
  };
}
