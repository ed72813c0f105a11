/**
 * Runs the checks that can refuse a new RRDP version before clients get it. First comes the removal
 * check, which holds an update that removes too much (`--max-removal`). Then come the gates: the
 * operator's optional checks, such as validation by rpki-client. A check refuses by throwing.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { exceedsShare, type RemovalRule } from '@krillmanager/rrdp/changes/hold-rule';
import type { Offer } from '@krillmanager/rrdp/notification';
import { refuse } from '@krillmanager/rrdp/source-error';
import type { Setup } from '../setup.ts';
import type { ReadyTree } from '../tree/build-tree.ts';
import { removeTree } from '../tree/rsync-directory.ts';
import { type VersionFiles, versionFiles } from '../update/rrdp-directory.ts';
import type { State } from '../update/state.ts';
import { hasBaseline } from './baseline.ts';
import { enforceHold } from './enforce-hold.ts';
import { describeHeld } from './hold.ts';
import { findLargeRemoval } from './removal.ts';
import { type Change, tryReadServed } from './removal-change.ts';

/** Without `--max-removal` nothing is held, but a removal of this size is logged. */
const moreThanHalf: RemovalRule = { percent: 50, least: 1 };

/**
 * The gates run only if this update has fetched a snapshot or a delta.
 *
 * @param served what clients get now; undefined before the first update.
 * @param files the RRDP files of the new version. Those that were just fetched are `staged`.
 * @param bytes the content of its notification file.
 * @param state what earlier updates have recorded about their files, for the removal check.
 * @param newTree the new version's rsync tree: built by this run, or `found` on disk.
 */
export async function passGates(
  setup: Setup,
  served: Offer | undefined,
  files: VersionFiles,
  bytes: Buffer,
  state: State,
  newTree: ReadyTree | undefined,
): Promise<void> {
  const { rsync, gates = [] } = setup;
  const treePath = rsync && newTree && join(rsync.dir, newTree.name);
  try {
    // The next attempt copies the served files from the peers.
    if (setup.holdPeers && !hasBaseline(setup, served))
      throw refuse('the served files are gone, so nothing shows what the update removes');
    const before = served && versionFiles(setup, served.notification);
    const warning = before && (await checkRemoval(setup, { before, after: files, state }));
    const hasFetchedNewFiles = files.staged.length > 0;
    if (hasFetchedNewFiles) {
      for (const gate of gates) await gate(setup, { files, bytes, treePath });
    }
    if (warning !== undefined) setup.log.warn(warning);
  } catch (error) {
    // Remove a tree that this run has built, because no later run would clean it up.
    const wasBuiltNow = newTree !== undefined && newTree.from !== 'found';
    if (rsync && wasBuiltNow) await removeTree(rsync.dir, newTree.name);
    throw error;
  }
}

/**
 * @returns a warning if the update removes much, but passes without the operator's consent.
 * @throws SourceError if the operator's rule holds it.
 */
async function checkRemoval(setup: Setup, change: Change): Promise<string | undefined> {
  const { maxRemoval } = setup;
  const [served, offered] = [change.before.notification, change.after.notification];
  // An interim version is the part of a held update that this check has already released.
  if (setup.isInterim || served.snapshot.hash === offered.snapshot.hash) return undefined;
  const path = change.before.pathOf(served.snapshot);
  if (!existsSync(path)) {
    setup.log.warn(`cannot find what the update removes: ${path} is missing`);
    return undefined;
  }
  if (maxRemoval) return enforceHold(setup, maxRemoval, change);
  // An error in the served files is only logged, because this update may repair them.
  return tryReadServed(setup, async () => {
    const removal = await findLargeRemoval(setup, change, moreThanHalf);
    if (!removal || !exceedsShare(removal, moreThanHalf)) return undefined;
    const description = describeHeld({ ...offered, ...removal }, moreThanHalf);
    return `published, although --max-removal ${moreThanHalf.percent} would hold it: ${description}`;
  });
}
