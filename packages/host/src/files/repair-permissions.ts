/**
 * Repairs wrong owners and modes of our files. A row is one path with its expected owner and mode, from `ownedPaths`.
 *
 * Invariants:
 * - A brick is only read. Its files are changed through the volume, so that all bricks get the change.
 * - Krill and krillsync may put a symbolic link into their directories at any moment. So each change
 *   goes to a descriptor that was opened without following a link (docs/adr/0040).
 */
import { chmod, chown } from 'node:fs/promises';
import { relative } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  describeWrongPermissions,
  isFresh,
  messageOf,
  type OwnedPath,
  ownedPaths,
  type Permissions,
  paths,
  repairedMode,
  rowBelow,
} from '@krillmanager/core';
import { type PathScope, readablePath, rowsIn, statEntry } from '../facts/inspect-paths.ts';
import { streamProgram } from '../programs/start-program.ts';
import { openConfined } from './confined-files.ts';
import { errorCode, repeatWhileStale } from './read-text.ts';

export interface RepairRequest extends PathScope {
  /** If false, it only counts. */
  readonly mayRepair: boolean;
}

export interface Tally {
  /** Of files and directories. */
  readonly count: number;
  /** The first one, with what was wrong. */
  readonly example: string;
}

export interface PermissionReport {
  readonly repaired?: Tally;
  readonly unrepaired?: Tally;
}

/** Each change through the volume waits for several round trips. */
const entriesAtATime = 16;
/** GlusterFS and our own programs create a file as root, and set its owner a moment later. */
const settleMs = 2000;

export async function repairPermissions(request: RepairRequest): Promise<PermissionReport> {
  const report: { repaired?: Tally; unrepaired?: Tally } = {};
  const record = (outcome: keyof PermissionReport, example: string): void => {
    const tally = report[outcome] ?? { count: 0, example };
    report[outcome] = { ...tally, count: tally.count + 1 };
  };
  const candidates = findCandidates(request);
  const work = async (): Promise<void> => {
    for await (const row of candidates) {
      const path = readablePath(row.path, request);
      const stats = await settledStats(path);
      const what = stats && describeWrongPermissions(row, stats);
      if (!what) continue;
      const finding = `${path} ${what}`;
      try {
        if (request.mayRepair) await repair(row, stats, request);
        record(request.mayRepair ? 'repaired' : 'unrepaired', finding);
      } catch (error) {
        const isGone = errorCode(error) === 'ENOENT';
        if (!isGone) record('unrepaired', `${finding}, and cannot be changed: ${reasonOf(error)}`);
      }
    }
  };
  await Promise.all(Array.from({ length: entriesAtATime }, work));
  return report;
}

async function settledStats(path: string) {
  const stats = await statEntry(path);
  if (stats === null || !isFresh(Date.now() - Math.floor(stats.ctimeMs), settleMs)) return stats;
  await sleep(settleMs);
  return statEntry(path);
}

/** The rows, and the entries below them, that are wrong at first sight. */
async function* findCandidates(scope: PathScope): AsyncGenerator<OwnedPath> {
  for (const row of rowsIn(scope)) {
    const stats = await statEntry(readablePath(row.path, scope));
    if (stats && describeWrongPermissions(row, stats)) yield row;
    if (row.contents && stats?.isDirectory()) yield* findBelow(row, scope);
  }
}

async function* findBelow(parent: OwnedPath, scope: PathScope): AsyncGenerator<OwnedPath> {
  const innerRows = ownedPaths.filter(({ path }) => path.startsWith(`${parent.path}/`));
  const innerTrees = innerRows.filter(({ contents }) => contents).map(({ path }) => path);
  const pruned = [...innerTrees, ...(parent.except ?? [])].map((path) => readablePath(path, scope));
  for await (const entry of listTree(readablePath(parent.path, scope), pruned)) {
    const row = rowBelow(parent, `${parent.path}/${entry.path}`, entry.isDirectory);
    const isWrong = describeWrongPermissions(row, entry) !== null;
    if (isWrong && !innerRows.some(({ path }) => path === row.path)) yield row;
  }
}

/** The files and directories below one, on its own file system. A repository may have millions. */
async function* listTree(directory: string, pruned: readonly string[]) {
  const find = streamProgram([
    'find',
    ...[directory, '-mindepth', '1', '-xdev'],
    ...pruned.flatMap((path) => ['-path', path, '-prune', '-o']),
    ...['-type', 'd,f', '-printf', '%y %U %m %P\\0'],
  ]);
  const errors = text(find.stderr);
  let rest = '';
  for await (const chunk of find.stdout.setEncoding('utf8')) {
    const records = `${rest}${chunk}`.split('\0');
    rest = records.pop() ?? '';
    for (const record of records) {
      const [, type, uid, mode = '', path = ''] = /^(.) (\d+) (\d+) (.*)$/s.exec(record) ?? [];
      yield { path, isDirectory: type === 'd', uid: Number(uid), mode: Number.parseInt(mode, 8) };
    }
  }
  const { failed, exitCode, shortMessage } = await find;
  if (failed && exitCode === undefined) throw new Error(shortMessage);
  // The services remove files all the time.
  const failure = (await errors).split('\n').find((line) => !/^$|No such file/.test(line));
  if (failure !== undefined) throw new Error(failure);
}

/** Only root can change the directories above these. The longest one that fits comes first. */
const trustedRoots = [
  paths.volume,
  paths.release,
  paths.releases,
  paths.state,
  paths.logs,
  paths.run,
];

/** @param actual as read on the brick, because the volume may show another brick's owner and mode */
async function repair(row: OwnedPath, actual: Permissions, { prefix = '' }: PathScope) {
  const root = trustedRoots.find((each) => `${row.path}/`.startsWith(`${each}/`));
  if (root === undefined) throw new Error('it is below none of our directories');
  const mode = repairedMode(row, actual.mode);
  await repeatWhileStale(async () => {
    await using entry = await openConfined(`${prefix}${root}/`, relative(root, row.path));
    const stats = await entry.stat();
    if (!stats.isFile() && !stats.isDirectory()) throw new Error('it was replaced meanwhile');
    const descriptorPath = `/proc/self/fd/${entry.fd}`;
    if (actual.uid !== row.uid) await chown(descriptorPath, row.uid, row.uid);
    if (mode !== actual.mode) await chmod(descriptorPath, mode & 0o1777);
  });
}

const reasons: Readonly<Record<string, string>> = {
  EPERM: 'it is immutable',
  EROFS: 'its file system is read-only',
  ENOTDIR: 'there is a symbolic link in its path',
  ENOTCONN: 'the volume does not answer',
};

function reasonOf(error: unknown): string {
  const code = errorCode(error);
  // The message of a system call has the path of a descriptor, which tells the operator nothing.
  return code === null ? messageOf(error) : (reasons[code] ?? code);
}
