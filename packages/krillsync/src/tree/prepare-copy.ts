// Prepares the rsync tree of the next update in advance. The live tree is the one that `current` points
// to. A spare tree is a former live one whose cleanup time has passed.
//
// Invariant: the live tree is never changed, and the copy has as many files as the live tree.
import { lstatSync, renameSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Notification } from '@krillmanager/rrdp/notification';
import { chainFrom } from '@krillmanager/rrdp/notification';
import type { Piece } from '@krillmanager/rrdp/piece';
import { messageOf } from '../krillsync-error.ts';
import type { BaseTree, RsyncSetup, Setup } from '../setup.ts';
import { isPlaced } from '../update/rrdp-directory.ts';
import type { State } from '../update/state.ts';
import { DeltaMismatch } from './apply-deltas.ts';
import { currentTree, temporaryPrefix, versionOf } from './rsync-directory.ts';
import { poolFor, type WorkerPool } from './thread-pool.ts';
import { countFiles, linkTree } from './walk-tree.ts';

export const nextTreeName = `${temporaryPrefix}next`;

export function liveTree(rsync: RsyncSetup, state: State): BaseTree | undefined {
  return baseTree(rsync, currentTree(rsync.dir) ?? '', state);
}

/** The youngest of the expired trees, because it needs the fewest deltas. */
function spareTree(setup: Setup, rsync: RsyncSetup, state: State): BaseTree | undefined {
  const current = currentTree(rsync.dir);
  const isExpired = (since: number): boolean => setup.now() - since >= setup.cleanupAfterMs;
  const [youngest] = [...state.oldTrees]
    .filter(([name, since]) => name !== current && isExpired(since))
    .toSorted(([, a], [, b]) => b - a);
  return youngest && baseTree(rsync, youngest[0], state);
}

function baseTree(rsync: RsyncSetup, name: string, state: State): BaseTree | undefined {
  const knownTree = state.trees.get(name);
  const version = versionOf(name);
  const path = join(rsync.dir, name);
  if (!version || knownTree?.includesHost !== rsync.includesHost) return undefined;
  if (!lstatSync(path, { throwIfNoEntry: false })?.isDirectory()) return undefined;
  const { objects, lineage } = knownTree;
  return { version, path, objects, lineage, isReady: false };
}

/** Moves the base to `path`, or makes a copy of it there and checks the number of files. */
export async function copyBaseTree(base: BaseTree, path: string, pool: WorkerPool): Promise<void> {
  if (base.isReady) return renameSync(base.path, path);
  const fileCount = await linkTree(base.path, path, pool);
  if (fileCount === base.objects) return;
  throw new DeltaMismatch(`${base.path} has ${fileCount} files instead of ${base.objects}`);
}

/**
 * Makes a copy of the live tree, so that the next update only has to apply its change. If possible,
 * it turns an expired tree into the copy. Otherwise it links all files. The copy is optional, so a
 * failure does not fail the update.
 */
export async function prepareCopy(
  setup: Setup,
  rsync: RsyncSetup,
  offered: Notification,
  state: State,
): Promise<BaseTree | undefined> {
  const live = liveTree(rsync, state);
  if (!live) return undefined;
  const path = join(rsync.dir, nextTreeName);
  try {
    await rm(path, { recursive: true, force: true });
    const spare = spareTree(setup, rsync, state);
    const deltas = spare && deltasBetween(setup, spare, live, offered, state);
    let isSpareUpdated = false;
    if (deltas) {
      // Counting a file takes a fifth of the time of a link, so threads help only in larger trees.
      const pool = poolFor(setup, live.objects / 5);
      renameSync(spare.path, path);
      const { includesHost } = rsync;
      await pool.run({ kind: 'relink', tree: path, model: live.path, includesHost, deltas });
      isSpareUpdated = (await countFiles(path, pool)) === live.objects;
    }
    if (!isSpareUpdated) {
      await rm(path, { recursive: true, force: true });
      await copyBaseTree(live, path, poolFor(setup, live.objects));
    }
    return { ...live, path, isReady: true };
  } catch (error) {
    setup.stop.throwIfAborted();
    setup.log.warn(`no copy of the live tree for the next update: ${messageOf(error)}`);
    await rm(path, { recursive: true, force: true });
    return undefined;
  }
}

/** The size of deltas that can be processed in the time of one link, by measurement. */
const bytesPerLink = 500;

/**
 * The deltas from the expired tree to the live one. Undefined if they may be wrong, are incomplete,
 * or are so large that linking all files is faster.
 */
function deltasBetween(
  { rrdpDir }: Setup,
  spare: BaseTree,
  live: BaseTree,
  offered: Notification,
  state: State,
): readonly Piece[] | undefined {
  // In one lineage, each tree was made from an earlier one by deltas whose hashes fitted.
  if (live.lineage === undefined || spare.lineage !== live.lineage) return undefined;
  const { session, serial } = live.version;
  const deltasUpToLive = offered.deltas.filter((delta) => delta.serial <= serial);
  const chain = chainFrom(spare.version, { session, serial, deltas: deltasUpToLive });
  if (!chain?.every((delta) => isPlaced(rrdpDir, delta, state))) return undefined;
  const wholeDelta = { kind: 'delta', from: 0, isLast: true } as const;
  const pieces = chain.map(({ path, serial: deltaSerial }): Piece => {
    const size = state.files.get(path)?.size ?? 0;
    return {
      ...wholeDelta,
      file: join(rrdpDir, path),
      what: path,
      promised: { session, serial: deltaSerial },
      to: size,
    };
  });
  const bytes = pieces.reduce((sum, { to: size }) => sum + size, 0);
  return bytes > live.objects * bytesPerLink ? undefined : pieces;
}
