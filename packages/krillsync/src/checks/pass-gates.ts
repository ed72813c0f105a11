import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Offer } from '../rrdp/notification.ts';
import type { Setup } from '../setup.ts';
import type { ReadyTree } from '../tree/build-tree.ts';
import { removeTree } from '../tree/rsync-directory.ts';
import { type VersionFiles, versionFiles } from '../update/rrdp-directory.ts';
import type { State } from '../update/state.ts';
import { describeHeld, isShare, type RemovalRule } from './hold.ts';
import { requireAccepted } from './judge-hold.ts';
import { type Change, removalOf, tolerantly } from './removal.ts';

const moreThanHalf: RemovalRule = { percent: 50, least: 1 };

/**
 * Runs all checks that can refuse a new version: first the share of removed objects, then the
 * gates. If it is refused, its tree is removed at once, because no later run would know of it.
 *
 * @param bytes the content of the notification file.
 */
export async function passGates(
  setup: Setup,
  served: Offer | undefined,
  files: VersionFiles,
  bytes: Buffer,
  state: State,
  ready: ReadyTree | undefined,
): Promise<void> {
  const { rsync, gates = [] } = setup;
  const treePath = rsync && ready && join(rsync.dir, ready.name);
  try {
    const before = served && versionFiles(setup, served.notification);
    const warning = before && (await judgeRemoval(setup, { before, after: files, state }));
    if (files.staged.length > 0) {
      for (const gate of gates) await gate(setup, { files, bytes, treePath });
    }
    if (warning !== undefined) setup.log.warn(warning);
  } catch (error) {
    if (rsync && ready && ready.from !== 'found') await removeTree(rsync.dir, ready.name);
    throw error;
  }
}

/**
 * @returns a warning if the update removes much, but passes without the operator's consent.
 * @throws KrillsyncError (source) if the operator's rule holds it.
 */
async function judgeRemoval(setup: Setup, change: Change): Promise<string | undefined> {
  const { maxRemoval } = setup;
  const [served, offered] = [change.before.notification, change.after.notification];
  if (setup.isInterim || served.snapshot.hash === offered.snapshot.hash) return undefined;
  const path = change.before.pathOf(served.snapshot);
  if (!existsSync(path)) {
    setup.log.warn(`cannot find what the update removes: ${path} is missing`);
    return undefined;
  }
  if (maxRemoval) return requireAccepted(setup, maxRemoval, change);
  return tolerantly(setup, async () => {
    const removal = await removalOf(setup, change, moreThanHalf);
    if (!isShare(removal, moreThanHalf)) return undefined;
    const what = describeHeld({ ...offered, ...removal }, moreThanHalf);
    return `published, although --max-removal ${moreThanHalf.percent} would hold it: ${what}`;
  });
}
