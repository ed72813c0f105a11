import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type Fault, fault, notificationName, paths } from '@krillmanager/core';
import { countConnections } from '@krillmanager/host';
import { type Lag, lagTracker } from '../cluster/peer-watch.ts';
import { watch } from './periodic.ts';
import { readRsyncVersion, readServedVersion, servesNoObjects } from './read-reports.ts';
import type { View } from './view.ts';

/** krillsync switches the rsync tree at most twice a minute, and must build it first. */
const lateMs = 120_000;

/** Compares the version that rsync clients get with that of RRDP clients. */
export function rsyncWatch(nowMs: () => number, publish: string = paths.publish) {
  const trackLag = lagTracker();
  const found = {
    faults: [] as readonly Fault[],
    /** An expected difference that could look like a problem. */
    note: null as string | null,
  };
  const look = async (view?: Pick<View, 'memory'>): Promise<void> => {
    const name = notificationName(view?.memory.settings);
    const rrdp = await readServedVersion(join(publish, 'rrdp', name));
    const current = join(publish, 'rsync/current');
    const rsync = await readRsyncVersion(current);
    const isEmpty = (await readdir(current).catch(() => [])).length === 0;
    const lag = trackLag(rsync, rrdp === null ? [] : [rrdp], { count: 1, nowMs: nowMs() });
    found.note = null;
    found.faults = [];
    if (rrdp !== null && isEmpty && !(await servesNoObjects(join(publish, 'rrdp'), name))) {
      found.faults = [rsyncBehind(`rsync clients get nothing: ${current} is empty or missing`)];
    } else if (lag !== null) {
      const text = `rsync clients get ${nameOf(lag)}`;
      if (lag.forMs >= lateMs) found.faults = [rsyncBehind(text)];
      else found.note = `${text}: rsync follows at most twice a minute`;
    }
  };
  return Object.assign(found, { look });
}

const rsyncBehind = (what: string): Fault =>
  fault('rsync-behind', what, 'see "krillmanager logs krillsync"');

const nameOf = ({ own, other, forMs }: Lag): string =>
  own.session === other.session
    ? `serial ${own.serial}, ${Math.round(forMs / 1000)} s after RRDP clients got serial ${other.serial}`
    : `an older session, ${Math.round(forMs / 1000)} s after RRDP clients got session ${other.session}`;

const everyMs = 30_000;

/** Reports that rsyncd refuses clients because it has too many connections, twice in a row. */
export function rsyncPlaces(
  nowMs: () => number,
  count: typeof countConnections = countConnections,
) {
  let isFull = false;
  return watch(everyMs, nowMs, async ({ memory: { settings } }: Pick<View, 'memory'>) => {
    if (settings === null) return [];
    const { ports, rsync } = settings;
    const wasFull = isFull;
    isFull = (await count(ports.rsync).catch(() => 0)) >= rsync.maxConnections;
    return wasFull && isFull ? [refusing(rsync.maxConnections)] : [];
  });
}

const refusing = (most: number): Fault =>
  fault(
    'rsyncd-full',
    `rsyncd refuses clients, because all its ${most} connections are taken`,
    'see "krillmanager logs rsyncd" for the clients, or raise rsync.maxConnections',
  );
