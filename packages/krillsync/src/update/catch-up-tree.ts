import { messageOf } from '../krillsync-error.ts';
import type { Setup } from '../setup.ts';
import { findOrBegin, TreeBuilder } from '../tree/build-tree.ts';
import { switchTree } from '../tree/rsync-directory.ts';
import { isBehind, isTreeDue } from './find-plan.ts';
import { readServed, versionFiles } from './rrdp-directory.ts';
import { readState, writeState } from './state.ts';

/**
 * Gives rsync clients the version that RRDP clients have. A postponed tree usually comes with the
 * next update, but that may be held, or its source may fail. This needs only the served files.
 *
 * @returns false if it failed. That is only logged, because the caller has another fault to report.
 */
export async function catchUpTree(setup: Setup): Promise<boolean> {
  const { rsync, rrdpDir, stateDir, log } = setup;
  try {
    const offer = readServed(rrdpDir, setup.notification, { ...log, warn: log.debug });
    if (!rsync || !offer) return true;
    const served = offer.notification;
    if (!isBehind(rsync, served) || !isTreeDue(setup, rsync, served)) return true;
    const state = readState(stateDir);
    const treeOrBuilder = await findOrBegin(setup, rsync, { offer, state, trustsDeltas: true });
    const { name, tree } =
      treeOrBuilder instanceof TreeBuilder
        ? await treeOrBuilder.finish(versionFiles(setup, served))
        : treeOrBuilder;
    writeState(stateDir, { ...state, trees: new Map(state.trees).set(name, tree) });
    switchTree(rsync.dir, name);
    return true;
  } catch (error) {
    if (!setup.stop.aborted) log.warn(`the rsync tree stays behind: ${messageOf(error)}`);
    return false;
  } finally {
    await setup.pool?.dismiss();
  }
}
