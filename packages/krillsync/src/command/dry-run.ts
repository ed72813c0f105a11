import { filesOf, trimDeltas, withoutRefused } from '@krillmanager/rrdp/notification';
import { whyHeld } from '../checks/hold.ts';
import { SourceMoved } from '../krillsync-error.ts';
import { rereadsMaxCount } from '../limits.ts';
import type { Setup } from '../setup.ts';
import { listModules } from '../source/list-modules.ts';
import { readOffer } from '../source/source.ts';
import { findPlan } from '../update/find-plan.ts';
import { isPlaced, readServed } from '../update/rrdp-directory.ts';
import { readState } from '../update/state.ts';

/** Finds out what `update` would do now. Reads the source's notification and writes nothing. */
export async function dryRun(setup: Setup) {
  const state = readState(setup.stateDir);
  const trimmed = trimDeltas(await readOffer(setup.source, setup.notification), setup.maxDeltas);
  const { notification } = withoutRefused(trimmed, state.refused);
  const served = readServed(setup.rrdpDir, setup.notification, setup.log)?.notification;
  const plan = await findPlan(setup, served, notification, state);
  const missingFiles = filesOf(notification).filter(
    (file) => !isPlaced(setup.rrdpDir, file, state),
  );
  const { session, serial } = notification;
  const modules = setup.listsModules ? { modules: await offeredModules(setup) } : {};
  const summary = { session, serial, files: missingFiles.length, ...modules };
  const holdReason = served && plan.do === 'update' && whyHeld(setup, [served, notification]);
  if (holdReason) return { plan: 'held', because: holdReason, ...summary };
  return { plan: plan.do, because: plan.because, ...summary };
}

/** A busy source may delete its snapshot before it is read. */
async function offeredModules({ source, notification }: Setup): Promise<readonly string[]> {
  for (let attempt = 1; ; attempt += 1) {
    const offer = await readOffer(source, notification);
    try {
      return await listModules(source, offer.notification.snapshot);
    } catch (error) {
      if (!(error instanceof SourceMoved) || attempt >= rereadsMaxCount) throw error;
    }
  }
}
