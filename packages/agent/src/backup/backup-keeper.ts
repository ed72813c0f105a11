import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type BrickReport,
  type Clock,
  type ClusterSettings,
  type Fault,
  fault,
  type HostFiles,
  hourMs,
  type Ip,
  messageOf,
  minuteMs,
  paths,
  until,
} from '@krillmanager/core';
import { watch } from '../node/periodic.ts';
import { ownAddress } from '../node/view.ts';
import { type MadeBackup, type OffSitePorts, offSiteKeeper } from './off-site-keeper.ts';

const lookEveryMs = 60_000;
/** A new cluster is left alone at first. After failures, the pause doubles from a minute up to this. */
const restMs = hourMs;
/** Backups after a new key: the least time since the last attempt, and how many in one interval. */
const extra = { restMs: 5 * minuteMs, most: 3 };
/** The number of nodes that make backups. */
const keepers = 2;
/** If a node does not answer for this long, the next one in the list makes backups in its place. */
const awayMs = hourMs;

interface BackupPorts extends OffSitePorts {
  readonly clock: Clock;
  readonly local: Pick<HostFiles, 'directory' | 'list'>;
  /** Busy: Krill gives one copy at a time, and another backup has it. */
  readonly backUp: (directory: string) => Promise<'made' | 'busy'>;
  readonly brick: { readonly report: () => Promise<BrickReport | null> };
  /** When a CA last got a new key; 0 if that is not known. */
  readonly keysSinceMs: () => number;
  /** The path of the last backup from before a held update. Later ones must not push it out. */
  readonly neededBackup: () => string | null;
  /** The other nodes, as their heartbeats show them. */
  readonly others: () => Readonly<Record<string, { readonly seenMs: number } | null>>;
}

interface Seen {
  readonly addresses: readonly Ip[];
  readonly memory: {
    readonly settings:
      | (Pick<ClusterSettings, 'backup' | 'nodes' | 'stopped'> &
          Partial<Pick<ClusterSettings, 'proxy'>>)
      | null;
  };
}

/**
 * Makes backups on the disks of the first two nodes that are up, each by its own clock, and deletes
 * the oldest.
 * It copies them to `backup.remote`. It reports a problem if the newest one is twice as old as it
 * should be, here or there.
 */
export function backupKeeper(ports: BackupPorts, say: (line: string) => void) {
  const { local, clock, others } = ports;
  const startedAtMs = clock.now();
  const copy = offSiteKeeper(ports, say);
  let triedAtMs = startedAtMs;
  let failure = '';
  let failures = 0;
  const pauseMs = () =>
    failures === 0 ? restMs : Math.min(restMs, minuteMs * 2 ** (failures - 1));

  const backUpNow = async (directory: string, keep: number): Promise<void> => {
    triedAtMs = clock.now();
    try {
      await local.directory(directory, { mode: 0o700, uid: 0, gid: 0 });
      await backUpInTurn(ports, directory);
      [failure, failures] = ['', 0];
      const made = await backupsIn(ports, directory);
      const surplus = made.slice(0, -keep).map(({ name }) => join(directory, name));
      for (const file of surplus) if (file !== ports.neededBackup()) await rm(file);
      say(`backup made in ${directory}`);
    } catch (error) {
      // The command's progress comes before its error.
      const reason = messageOf(error).replace(/^.*?✗ /s, '');
      [failure, failures] = [`: ${reason}`, failures + 1];
      say(`no backup${failure}`);
    }
  };

  /** A backup without a CA's present key is of little use. But extra ones must not push out all others. */
  let extraAtMs: readonly number[] = [];
  const takesExtra = (newest: string | null, everyHours: number): boolean => {
    const nowMs = clock.now();
    const lacksKey = (newest === null ? 0 : Date.parse(newest)) < ports.keysSinceMs();
    extraAtMs = extraAtMs.filter((atMs) => nowMs - atMs < everyHours * hourMs);
    if (!lacksKey || nowMs - triedAtMs < extra.restMs || extraAtMs.length >= extra.most)
      return false;
    extraAtMs = [...extraAtMs, nowMs];
    return true;
  };

  const isUp = (ip: Ip): boolean => {
    const seen = others()[ip];
    return seen === undefined || (seen?.seenMs ?? clock.now() - startedAtMs) < awayMs;
  };
  const isKeeper = (self: Ip, nodes: readonly Ip[]): boolean =>
    nodes.slice(0, nodes.indexOf(self)).filter(isUp).length < keepers;

  const look = async ({ addresses, memory: { settings } }: Seen): Promise<readonly Fault[]> => {
    const self = ownAddress(settings?.nodes ?? [], addresses);
    const keeps = settings !== null && self !== null && isKeeper(self, settings.nodes);
    if (!keeps || settings.backup.everyHours === 0) {
      Object.assign(found, nothing);
      return [];
    }
    const { everyHours, keep, directory, remote } = settings.backup;
    const isOlder = (at: string | null, hours: number): boolean =>
      at === null || clock.now() - Date.parse(at) >= hours * hourMs;
    const newest = async () => (await backupsIn(ports, directory)).at(-1)?.at ?? null;
    const before = await newest();
    const isDue = isOlder(before, everyHours) && clock.now() - triedAtMs >= pauseMs();
    // A new server would read from Krill, which stands still for that while the volume is busiest.
    const isNew = before === null && (await ports.brick.report())?.complete === false;
    if (isDue || (!isNew && takesExtra(before, everyHours))) await backUpNow(directory, keep);
    const made = await backupsIn(ports, directory);
    const last = made.at(-1)?.at ?? null;
    found.last = last;
    found.lastFile = last === null ? undefined : join(directory, made.at(-1)?.name ?? '');
    const copied = await copy(settings.backup, made, settings.proxy);
    found.copied = copied?.at;
    const faults: Fault[] = [];
    if (failure !== '' && isOlder(last, 2 * everyHours)) {
      const which = last === null ? 'there is no backup' : `the last backup was made at ${last}`;
      faults.push(backupFails(`${which}${failure}`, directory));
    }
    found.note = copied?.isInClear ? inClear(remote) : null;
    if (copied !== null && copied.failure !== null) {
      const since = copied.at === null ? '' : ` since ${copied.at}`;
      const missing = `backups are not copied to ${remote}${since}: ${copied.failure}`;
      const todo = 'check the remote with "rclone lsd" on this node';
      if (isOlder(copied.at, 2 * everyHours))
        faults.push(fault('backup-not-copied', missing, todo));
      else found.note = missing;
    }
    if (failure !== '' && faults.length === 0) found.note = `the last backup has failed${failure}`;
    return faults;
  };
  const found = Object.assign(
    watch(
      () => lookEveryMs,
      clock.now,
      (seen: Seen) => look(seen).catch((error: unknown) => [backupFails(messageOf(error))]),
    ),
    nothing,
  );
  return found;
}

const inClear = (remote = ''): string =>
  `backups go to ${remote} without encryption, and they have the CAs' keys: use a remote of type crypt`;

const backupFails = (what: string, directory: string = paths.backups): Fault =>
  fault(
    'backup-fails',
    what,
    `run "krillmanager backup${directory === paths.backups ? '' : ` ${directory}`}" on this node`,
  );

/** Agents that started together want their backups at the same time. */
const backUpInTurn = ({ backUp, clock }: BackupPorts, directory: string): Promise<void> =>
  until(async () => (await backUp(directory)) === 'made', {
    clock,
    withinMs: restMs,
    everyMs: lookEveryMs,
    what: 'another backup to end',
  });

const nothing: {
  /** The times of the newest backup here and on the remote; undefined if there should be none. */
  last?: string | null | undefined;
  lastFile?: string | undefined;
  copied?: string | null | undefined;
  note: string | null;
} = { last: undefined, lastFile: undefined, copied: undefined, note: null };

const named = /^backup-(\d{4})(\d\d)(\d\d)-(\d\d)(\d\d)(\d\d)\.tgz$/;

/**
 * The archives in a directory, the oldest first, with the times in their names. One from a clock that
 * was ahead is left out, because it would count as the newest until its day comes.
 */
export async function backupsIn(
  { local, clock }: { readonly local: Pick<HostFiles, 'list'>; readonly clock: Pick<Clock, 'now'> },
  directory: string,
): Promise<readonly MadeBackup[]> {
  return (await local.list(directory)).flatMap((name) => {
    const [, year, month, day, hour, minute, second] = named.exec(name) ?? [];
    if (year === undefined) return [];
    const at = `${year}-${month}-${day}T${hour}:${minute}:${second}Z`;
    return Date.parse(at) > clock.now() + hourMs ? [] : [{ name, at }];
  });
}
