import { existsSync, readdirSync, rmdirSync, rmSync, statfsSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { filesOf, type Notification } from '@krillmanager/rrdp/notification';
import { isSession } from '@krillmanager/rrdp/rrdp-root';
import { compressedSuffix } from '@krillmanager/rrdp/uri';
import { yieldToEvents } from '@krillmanager/rrdp/yield-to-events';
import { minOldAgeMs } from '../limits.ts';
import type { Setup } from '../setup.ts';
import { currentTree, removeTree, treesIn } from '../tree/rsync-directory.ts';
import { walkTree } from '../tree/walk-tree.ts';
import type { State } from './state.ts';

/** The state after the removal, and whether there is still too little space. */
export interface Room {
  readonly state: State;
  /** Why files or trees were removed early, or would have to be. Undefined if space suffices. */
  readonly shortage: string | undefined;
}

/**
 * Removes files and trees that have been out of use for the cleanup time. For those newly out of use,
 * this time begins now. So clients with an older notification, or with an rsync session in an older
 * tree, can finish.
 *
 * @param served the current notification; its files and the tree of `current` always stay.
 * @param sourceDeltas hashes of all deltas in the source's notification.
 */
export async function clean(
  setup: Setup,
  served: Notification,
  state: State,
  sourceDeltas: readonly string[],
): Promise<Room> {
  const inUse = new Set([...filesOf(served).map(({ path }) => path), setup.notification.fileName]);
  const files = await withOrphans(setup, state);
  for (const [path, record] of files) {
    const unreferencedSince = inUse.has(path) ? null : sinceWhen(setup, record.unreferencedSince);
    files.set(path, { ...record, unreferencedSince });
  }
  const offeredHashes = new Set(sourceDeltas);
  const refused = new Map([...state.refused].filter(([hash]) => offeredHashes.has(hash)));
  const isExpired = (since: number) => setup.now() - since >= setup.cleanupAfterMs;
  if (!setup.rsync) return makeRoom(setup, { ...state, files, refused }, isExpired);
  const { dir } = setup.rsync;
  const treesOnDisk = new Set(treesIn(dir));
  const trees = new Map([...state.trees].filter(([name]) => treesOnDisk.has(name)));
  treesOnDisk.delete(currentTree(dir) ?? '');
  const oldTrees = new Map(
    [...treesOnDisk].map((name) => [name, sinceWhen(setup, state.oldTrees.get(name))]),
  );
  return makeRoom(setup, { files, trees, oldTrees, refused }, isExpired);
}

/** If the clock was set back, a time in the future would keep files for too long. */
const sinceWhen = (setup: Setup, since: number | null | undefined): number =>
  Math.min(since ?? setup.now(), setup.now());

/** Adds unknown files below a session's directory. Only krillsync and krill-sync write there. */
async function withOrphans({ rrdpDir, thorough, stop }: Setup, state: State) {
  const files = new Map(state.files);
  if (!thorough) return files;
  for (const session of sessionDirectories(rrdpDir)) {
    // Node's own recursive readdir follows links.
    for await (const { directory, entries } of walkTree(join(rrdpDir, session), stop)) {
      for (const entry of entries.filter((one) => !one.isDirectory())) {
        const path = relative(rrdpDir, join(directory, entry.name));
        if (isCopyOfKnown(path, files)) continue;
        if (!files.has(path)) files.set(path, { hash: null, size: 0, unreferencedSince: null });
      }
    }
  }
  return files;
}

/** Only real directories. A link may lead to files that are not ours. */
const sessionDirectories = (rrdpDir: string): readonly string[] =>
  readdirSync(rrdpDir, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && isSession(entry.name))
    .map(({ name }) => name);

const isCopyOfKnown = (path: string, files: ReadonlyMap<string, unknown>): boolean =>
  path.endsWith(compressedSuffix) && files.has(path.slice(0, -compressedSuffix.length));

function removeFile(rrdpDir: string, path: string): void {
  rmSync(join(rrdpDir, path), { force: true });
  rmSync(join(rrdpDir, path + compressedSuffix), { force: true });
  for (let parent = dirname(path); parent !== '.'; parent = dirname(parent)) {
    try {
      rmdirSync(join(rrdpDir, parent));
    } catch {
      return; // Not empty, so the directory is still in use.
    }
  }
}

interface UnusedEntry {
  readonly kind: 'tree' | 'file';
  readonly name: string;
  /** In ms since 1970. */
  readonly since: number;
}

/**
 * Removes unused trees and files early if there are too many trees or too few free bytes or inodes. The
 * oldest go first. Those that became unused less than ten minutes ago stay, because clients may still
 * read them. rsyncd opens files one by one, so we cannot know whether a client does.
 *
 * @param isExpired whether an entry that is unused since that time is removed even without a shortage.
 */
export async function makeRoom(
  setup: Setup,
  state: State,
  isExpired: (since: number) => boolean = () => false,
): Promise<Room> {
  const unusedEntries = listUnused(setup, state);
  const remainingEntries = new Set(unusedEntries);
  const remove = async (one: UnusedEntry) => {
    if (one.kind === 'file') removeFile(setup.rrdpDir, one.name);
    else if (setup.rsync) await removeTree(setup.rsync.dir, one.name);
    remainingEntries.delete(one);
    await yieldToEvents(setup.stop);
  };
  for (const one of unusedEntries) if (isExpired(one.since)) await remove(one);
  let shortage: string | undefined;
  let hasWarned = false;
  const removeWhile = async (
    kinds: readonly UnusedEntry['kind'][],
    reason: () => string | undefined,
  ) => {
    for (const one of [...remainingEntries].filter(({ kind }) => kinds.includes(kind))) {
      const currentShortage = reason();
      if (currentShortage === undefined) return;
      shortage = currentShortage;
      if (setup.now() - one.since < minOldAgeMs) return;
      if (!hasWarned) setup.log.warn(`${currentShortage}: old trees and files are removed early`);
      hasWarned = true;
      await remove(one);
    }
  };
  const { maxTrees = Infinity } = setup;
  await removeWhile(['tree'], () => {
    const trees = [...remainingEntries].filter(({ kind }) => kind === 'tree').length + 1;
    return trees > maxTrees ? `more than ${maxTrees} trees` : undefined;
  });
  await removeWhile(['tree', 'file'], () => tooLittleFree(setup));
  const removedNames = new Set(
    unusedEntries.filter((one) => !remainingEntries.has(one)).map(({ name }) => name),
  );
  const withoutRemoved = <T>(records: ReadonlyMap<string, T>) =>
    new Map([...records].filter(([name]) => !removedNames.has(name)));
  const { files, trees, oldTrees } = state;
  const remainingState = {
    files: withoutRemoved(files),
    trees: withoutRemoved(trees),
    oldTrees: withoutRemoved(oldTrees),
  };
  return { state: { ...state, ...remainingState }, shortage };
}

function listUnused({ rsync }: Setup, { files, oldTrees }: State): readonly UnusedEntry[] {
  const current = rsync && currentTree(rsync.dir);
  // The state may come from another rsync directory.
  const treesOnDisk = new Set(rsync ? treesIn(rsync.dir) : []);
  const unusedEntries: UnusedEntry[] = [];
  for (const [name, since] of oldTrees) {
    if (treesOnDisk.has(name) && name !== current)
      unusedEntries.push({ kind: 'tree', name, since });
  }
  for (const [name, { unreferencedSince: since }] of files) {
    if (since !== null) unusedEntries.push({ kind: 'file', name, since });
  }
  return unusedEntries.toSorted((a, b) => a.since - b.since);
}

function tooLittleFree({ minFree, rrdpDir, rsync }: Setup): string | undefined {
  if (minFree === undefined) return undefined;
  for (const dir of [rrdpDir, ...(rsync ? [rsync.dir] : [])].filter((path) => existsSync(path))) {
    const { bavail, blocks, ffree, files } = statfsSync(dir);
    if (bavail * 100 < blocks * minFree)
      return `less than ${minFree} % of the bytes free in ${dir}`;
    // Some file systems have no fixed number of inodes and report zero.
    if (ffree * 100 < files * minFree) return `less than ${minFree} % of the inodes free in ${dir}`;
  }
  return undefined;
}
