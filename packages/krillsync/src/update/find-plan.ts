import { statSync } from 'node:fs';
import { join } from 'node:path';
import { filesOf, type Notification, type Offer } from '@krillmanager/rrdp/notification';
import type { Version } from '@krillmanager/rrdp/rrdp-root';
import { planUpdate, type UpdatePlan } from '../rrdp/plan-update.ts';
import type { RsyncSetup, Setup } from '../setup.ts';
import { currentTree, currentVersion, switchDueAt } from '../tree/rsync-directory.ts';
import { singleThread } from '../tree/thread-pool.ts';
import { countFiles } from '../tree/walk-tree.ts';
import { isPlaced } from './rrdp-directory.ts';
import type { State } from './state.ts';

/** Plans by the notifications. If they are equal, also checks the files and the tree. */
export async function findPlan(
  setup: Setup,
  served: Notification | undefined,
  offered: Notification,
  state: State,
): Promise<UpdatePlan> {
  const plan = planUpdate(served, offered);
  if (plan.do !== 'nothing' || (await isIntact(setup, offered, state))) return plan;
  return { do: 'update', because: 'served files were missing or behind', trustsDeltas: true };
}

/** Whether the whole offer is served, or its tree is not due yet. */
async function isIntact(setup: Setup, offered: Notification, state: State): Promise<boolean> {
  const { rrdpDir, rsync } = setup;
  if (!filesOf(offered).every((file) => isPlaced(rrdpDir, file, state))) return false;
  if (!rsync) return true;
  const name = currentTree(rsync.dir);
  if (name === undefined) return false;
  if (isBehind(rsync, offered)) return !isTreeDue(setup, rsync, offered);
  return isTreeIntact(setup, rsync, name, offered.snapshot.hash, state);
}

/** Whether `current` has an older serial of the same session than the offer. */
export function isBehind(rsync: RsyncSetup, { session, serial }: Version): boolean {
  const current = currentVersion(rsync);
  return current?.session === session && current.serial < serial;
}

/** An rsync tree that is merely behind waits for `--rsync-interval`, unless an operator awaits a newer version. */
export function isTreeDue(setup: Setup, rsync: RsyncSetup, offered: Notification): boolean {
  const awaited = setup.barrier.awaited?.();
  if (awaited && isBehind(rsync, awaited)) return true;
  return !isBehind(rsync, offered) || setup.now() >= switchDueAt(setup, rsync);
}

export async function isTreeIntact(
  setup: Setup,
  rsync: RsyncSetup,
  name: string,
  snapshotHash: string,
  state: State,
): Promise<boolean> {
  const knownTree = state.trees.get(name);
  if (knownTree?.snapshot !== snapshotHash || knownTree.includesHost !== rsync.includesHost)
    return false;
  const path = join(rsync.dir, name);
  if (!statSync(path, { throwIfNoEntry: false })?.isDirectory()) return false;
  // Another tree may have been replaced because it had lost files, so it is counted.
  if (!setup.thorough && !setup.countsTree && name === currentTree(rsync.dir)) return true;
  return (await countFiles(path, singleThread(setup.stop))) === knownTree.objects;
}

/** An attempt to serve an offer of the source, and its plan. */
export interface UpdateContext extends UpdatePlan {
  readonly served: Offer | undefined;
  readonly offer: Offer;
  readonly state: State;
  /** The source's complete offer, before deltas were left out. */
  readonly sourceOffer: Offer;
  readonly isLastTry: boolean;
  /** By performance.now(): the beginning, and when all files of the offer must be here. */
  readonly began: number;
  readonly deadline: number;
}
