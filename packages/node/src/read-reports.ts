import { constants } from 'node:fs';
import { lstat, open, readdir, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import {
  caNeeds,
  type Fault,
  type HeldLoss,
  type HeldUpdate,
  hourMs,
  type KrillRefusal,
  otherFault,
  paths,
  printable,
  type RepositoryVersion,
  sessionAndSerial,
  snapshotPath,
  supervisorReports,
} from '@krillmanager/core';

/** A container can write anything there. Links are not followed, and a pipe does not block. */
const carefully = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;

async function readHead(path: string, bytes: number) {
  await using file = await open(path, carefully);
  const found = await file.stat();
  if (!found.isFile()) throw new Error(`${path} is no file`);
  const { buffer, bytesRead } = await file.read(Buffer.alloc(bytes), 0, bytes, 0);
  return { text: buffer.toString('utf8', 0, bytesRead), isWhole: found.size <= bytes };
}

/** For krillsync's reports. Those of Krill's supervisor are smaller. */
const usualBytes = 64 * 1024;

/** A small JSON object that a container wrote; one without keys if the file is not valid. */
export async function readReport(
  path: string,
  largestBytes = usualBytes,
): Promise<Readonly<Record<string, unknown>>> {
  try {
    const { text, isWhole } = await readHead(path, largestBytes);
    return isWhole ? Object(JSON.parse(text)) : {};
  } catch {
    return {};
  }
}

/** The supervisor repeats these reports every second, and the volume may delay it. */
const everySecond = { freshMs: 15_000, largestBytes: 4096 };
/** The supervisor repeats its report every 20 s, and may wait for Krill's answers meanwhile. */
const everyLook = { freshMs: 90_000, largestBytes: 16 * 1024 };
/** An event stays in `status` until the operator who was paged has looked. */
const once = { freshMs: hourMs, largestBytes: 4096 };

/** A report of Krill's supervisor; one without keys if it is older. */
async function readFresh(path: string, nowMs: number, limits: typeof everySecond) {
  const { freshMs, largestBytes } = limits;
  const report = await readReport(path, largestBytes);
  // It may be newer than `nowMs`, or the clock was set back since.
  return Math.abs(nowMs - Number(report['atMs'])) < freshMs ? report : {};
}

/** Why the supervisor on this node does not start Krill; null if nothing prevents it. */
export async function readKrillRefusal(
  nowMs: number,
  directory: string = paths.supervisor,
): Promise<KrillRefusal | null> {
  const file = join(directory, supervisorReports.refusal);
  const { code, because, todo, startOver, waits, atMs } = await readFresh(file, nowMs, everySecond);
  if (typeof because !== 'string' || typeof todo !== 'string') return null;
  return {
    ...(isCode(code) && { code }),
    because: printable(because),
    todo: printable(todo),
    startOver: startOver === true,
    ...(waits === true && { waits }),
    atMs: Number(atMs),
  };
}

/** The progress of a Krill that starts on this node; undefined if none does. */
export async function readKrillStart(
  nowMs: number,
  directory: string = paths.supervisor,
): Promise<string | undefined> {
  const file = join(directory, supervisorReports.start);
  const { done } = await readFresh(file, nowMs, everySecond);
  return typeof done === 'string' ? printable(done) : undefined;
}

/** The supervisor's reports on a Krill that runs, is silent, or ends repeatedly. */
export async function readKrillTroubles(nowMs: number, directory: string = paths.supervisor) {
  const read = (name: string, limits: typeof everySecond) =>
    readFresh(join(directory, name), nowMs, limits);
  const reports = await Promise.all([
    read(supervisorReports.troubles, everyLook),
    read(supervisorReports.silence, everySecond),
    read(supervisorReports.replaced, once),
  ]);
  const [{ damage }] = reports;
  return {
    faults: reports.flatMap(({ faults, problems }) => faultsIn(faults, problems)),
    notes: reports.flatMap(({ notes }) => textsIn(notes)),
    ...(typeof damage === 'string' && { damage: printable(damage) }),
  };
}

/** If not, the problems of a running Krill are unknown. */
export async function hasFreshTroubles(
  nowMs: number,
  directory: string = paths.supervisor,
): Promise<boolean> {
  return 'atMs' in (await readFresh(join(directory, supervisorReports.troubles), nowMs, everyLook));
}

/** The supervisor's report on Krill's CA; `ca` is absent if there is none. */
export async function readCaReport(nowMs: number, directory: string = paths.supervisor) {
  const file = join(directory, supervisorReports.ca);
  const { handle, lacks, faults, problems, notes } = await readFresh(file, nowMs, everyLook);
  const need = caNeeds.find((each) => each === lacks) ?? null;
  return {
    ...(typeof handle === 'string' && { ca: { handle: printable(handle), lacks: need } }),
    faults: faultsIn(faults, problems),
    notes: textsIn(notes),
  };
}

/** A supervisor of an earlier release writes only texts. */
const faultsIn = (faults: unknown, problems: unknown): readonly Fault[] =>
  Array.isArray(faults) && faults.every(isFault)
    ? faults.map(({ code, what, todo }) => ({ code, what: printable(what), todo: printable(todo) }))
    : textsIn(problems).map(otherFault);

const isFault = (value: Partial<Fault> | null): value is Fault =>
  isCode(value?.code) && typeof value.what === 'string' && typeof value.todo === 'string';

/** A code is printed, and becomes the label of a metric. */
const isCode = (value: unknown): value is string =>
  typeof value === 'string' && /^[a-z\d-]{1,60}$/.test(value);

const textsIn = (found: unknown): readonly string[] =>
  Array.isArray(found) ? found.filter((each) => typeof each === 'string').map(printable) : [];

/** The update that krillsync on this node holds; null if there is none. */
export async function readHeldUpdate(
  directory: string = join(paths.publish, 'state'),
): Promise<HeldUpdate | null> {
  const held = await readReport(join(directory, 'held.json'));
  const { session, serial, of, removed, points, losses, since, endsAt } = held;
  if (typeof session !== 'string' || !Array.isArray(points)) return null;
  if (!isCount(serial) || !isCount(of) || !isCount(removed)) return null;
  return {
    session: printable(session),
    serial,
    of,
    removed,
    points: textsIn(points),
    ...(Array.isArray(losses) && losses.every(isLoss) && { losses: losses.map(printableLoss) }),
    ...(typeof since === 'string' && { since: printable(since) }),
    ...(typeof endsAt === 'string' && { endsAt: printable(endsAt) }),
  };
}

const isLoss = (value: Partial<HeldLoss> | null): value is HeldLoss =>
  typeof value?.what === 'string' && isCount(value.lost) && isCount(value.of);

const printableLoss = ({ what, lost, of }: HeldLoss): HeldLoss => ({
  what: printable(what),
  lost,
  of,
});

const isCount = (value: unknown): value is number =>
  Number.isSafeInteger(value) && Number(value) >= 0;

/** The first tags of a notification contain the version and the snapshot. The rest may be long. */
const headBytes = 4096;
/** A snapshot with a single object is larger: its certificate alone has more than a kilobyte. */
const emptySnapshotBytes = 1000;

/** The path of the snapshot that the notification in this directory names. */
export async function readSnapshotPath(
  rrdp: string,
  notification = 'notification.xml',
): Promise<string> {
  const file = join(rrdp, notification);
  const path = snapshotPath((await readHead(file, headBytes)).text);
  if (path === null) throw new Error(`${file} names no snapshot`);
  return join(rrdp, path);
}

/** Tells whether the repository itself is empty, as that of a new CA without a parent. */
async function servesNoObjects(rrdp: string, notification: string): Promise<boolean> {
  try {
    return (await lstat(await readSnapshotPath(rrdp, notification))).size < emptySnapshotBytes;
  } catch {
    return false;
  }
}

/** The version that NGINX serves here, read from its file; null if there is none. */
export async function readServedVersion(
  file: string = join(paths.publish, 'rrdp/notification.xml'),
): Promise<RepositoryVersion | null> {
  try {
    return sessionAndSerial((await readHead(file, headBytes)).text);
  } catch {
    return null;
  }
}

/** The version that rsyncd serves here; null if there is none. krillsync names each tree by it. */
export async function readRsyncVersion(
  current: string = join(paths.publish, 'rsync/current'),
): Promise<RepositoryVersion | null> {
  const tree = await readlink(current).catch(() => '');
  const [, session, serial] = /^session_([0-9a-f-]{36})_serial_(\d+)/i.exec(tree) ?? [];
  return session === undefined ? null : { session: session.toLowerCase(), serial: Number(serial) };
}

/** What krillsync has written below its directory. */
export const servedBelow = (publish: string) => ({
  rrdp: (notification = 'notification.xml') =>
    readServedVersion(join(publish, 'rrdp', notification)),
  rsync: () => readRsyncVersion(join(publish, 'rsync/current')),
  /** The rsync tree is empty, although the repository is not. */
  lacksTree: async (notification: string): Promise<boolean> =>
    (await readdir(join(publish, 'rsync/current')).catch(() => [])).length === 0 &&
    !(await servesNoObjects(join(publish, 'rrdp'), notification)),
  held: () => readHeldUpdate(join(publish, 'state')),
  health: () => readReport(join(publish, 'state/health.json')),
});

/** What an audit depends on, apart from the time and from other repositories. */
export async function auditState(release: string, rsync = readRsyncVersion): Promise<string> {
  const served = await rsync();
  return `${release} ${served?.session} ${served?.serial}`;
}
