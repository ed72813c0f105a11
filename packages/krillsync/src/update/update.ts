import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { filesOf, type Offer, trimDeltas, withoutRefused } from '@krillmanager/rrdp/notification';
import { refuse } from '@krillmanager/rrdp/source-error';
import { hasBaseline } from '../checks/baseline.ts';
import { InterimReady, interimDirectory, removeInterim } from '../checks/interim-version.ts';
import { makeDirectories } from '../durable.ts';
import { type ErrorKind, kindOf, messageOf, SourceMoved, Superseded } from '../krillsync-error.ts';
import { rereadsMaxCount, sourceLimits } from '../limits.ts';
import type { Setup } from '../setup.ts';
import { directorySource } from '../source/directory-source.ts';
import { readOffer } from '../source/source.ts';
import { clearTemporary } from '../tree/rsync-directory.ts';
import { applyUpdate, finish, type UpdateResult } from './apply-update.ts';
import { findPlan, type UpdateContext } from './find-plan.ts';
import { readServed } from './rrdp-directory.ts';
import { clearStaging, clearUnfinished, gzipWorkName } from './staging.ts';
import { readState, type State } from './state.ts';

const rereadPauseMs = 200;

/**
 * Updates the served files to the source's offer. If it fails or is killed at any point, the served
 * files stay complete and consistent. The next call continues.
 *
 * @throws SourceError if the source is unavailable or invalid; any error of the local
 * file system; an AbortError once `setup.stop` is aborted.
 */
export async function update(setup: Setup): Promise<UpdateResult> {
  const { holdPeers, followsPeers, rrdpDir, notification, log } = setup;
  const isInCluster = holdPeers !== undefined || followsPeers === true;
  if (!isInCluster || hasBaseline(setup, readServed(rrdpDir, notification, log)))
    return followOrHold(setup);
  setup.onEmpty?.();
  const withoutPeers = { ...setup, holdPeers: undefined };
  const peerVersion = await holdPeers?.copy(withoutPeers, follow);
  if (peerVersion === undefined) return followOrHold(withoutPeers);
  const version = { session: peerVersion.session, serial: peerVersion.serial };
  log.info('serving what the peers serve', version);
  setup.onOtherVersion?.(version);
  return followOrHold(setup);
}

/** If a large removal is held back but some CAs cannot wait, this serves an interim version with their changes. */
async function followOrHold(setup: Setup): Promise<UpdateResult> {
  try {
    return await follow(setup);
  } catch (error) {
    if (!(error instanceof InterimReady)) throw error;
    const source = directorySource(interimDirectory(setup.stateDir));
    const { session, serial } = await follow({ ...setup, source, isInterim: true });
    setup.log.warn(`serving the interim session ${session}: some CAs cannot wait for the hold`);
    setup.onOtherVersion?.({ session, serial });
    // The hold record has to say what is still held.
    return await follow(setup);
  } finally {
    if (setup.maxRemoval?.passesRenewals) removeInterim(setup.stateDir);
  }
}

/** Serves the source's offer. If the source changes meanwhile, it starts again with the new notification. */
async function follow(setup: Setup): Promise<UpdateResult> {
  const { updateMaxMs } = { ...sourceLimits, ...setup.limits };
  const deadline = performance.now() + updateMaxMs;
  let failedNotification: Buffer | undefined;
  for (let attempt = 0; ; attempt += 1) {
    const offer = await readOffer(setup.source, setup.notification);
    const isLastTry =
      failedNotification?.equals(offer.bytes) === true || attempt >= rereadsMaxCount;
    try {
      return await serve(setup, offer, { isLastTry, deadline });
    } catch (error) {
      // Incomplete files may be large, so they are removed. After an abort, the process must end
      // quickly instead.
      if (!setup.stop.aborted) await clearLeftovers(setup, kindOf(error)).catch(() => {});
      // Does not count as an attempt. The barrier's deadline ends these repetitions.
      if (error instanceof Superseded) attempt -= 1;
      else if (!(error instanceof SourceMoved) || isLastTry) throw error;
      setup.log.debug(`reading the notification again: ${messageOf(error)}`);
      if (error instanceof Superseded) continue;
      failedNotification = offer.bytes;
      await sleep(rereadPauseMs, undefined, { signal: setup.stop });
    } finally {
      await setup.pool?.dismiss();
    }
  }
}

async function serve(
  setup: Setup,
  sourceOffer: Offer,
  attempt: Pick<UpdateContext, 'isLastTry' | 'deadline'>,
): Promise<UpdateResult> {
  const began = performance.now();
  makeDirectories(setup.stateDir);
  makeDirectories(setup.rrdpDir);
  const served = readServed(setup.rrdpDir, setup.notification, setup.log);
  const state = withServed(readState(setup.stateDir), served);
  const offer = withoutRefused(trimDeltas(sourceOffer, setup.maxDeltas), state.refused);
  const plan = await findPlan(setup, served?.notification, offer.notification, state);
  if (plan.do === 'refuse') throw refuse(plan.because);
  if (setup.thorough) {
    await clearLeftovers(setup);
    rmSync(join(setup.rrdpDir, gzipWorkName), { recursive: true, force: true });
  }
  const context = { ...plan, ...attempt, served, offer, state, sourceOffer, began };
  if (plan.do === 'nothing') {
    clearStaging(setup.rrdpDir);
    const unchanged = {
      result: 'unchanged',
      bytes: 0,
      milliseconds: null,
      delaySeconds: null,
      tree: null,
    } as const;
    return finish(setup, context, unchanged);
  }
  setup.log.debug(`updating: ${plan.because}`);
  return applyUpdate(setup, context);
}

/**
 * Adds files that the state does not list, so that they are cleaned up later. krill-sync may have
 * served them, or our state was lost.
 */
function withServed(state: State, served: Offer | undefined): State {
  const files = new Map(state.files);
  for (const { path } of served ? filesOf(served.notification) : []) {
    if (!files.has(path)) files.set(path, { hash: null, size: 0, unreferencedSince: null });
  }
  return { ...state, files };
}

/** Complete files stay for the next attempt, unless a local fault may be a full disk. */
async function clearLeftovers({ rrdpDir, rsync, next }: Setup, fault?: ErrorKind): Promise<void> {
  if (fault === 'local') clearStaging(rrdpDir);
  else clearUnfinished(rrdpDir);
  if (next) next.tree = undefined;
  if (rsync) await clearTemporary(rsync.dir);
}
