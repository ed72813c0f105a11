// One attempt to serve a new version. A file is first staged (fetched into a hidden directory), then
// placed (moved to its public path), and is served once the notification names it. A lost delta is one
// that cannot be offered.
import { chainFrom, trimDeltas } from '@krillmanager/rrdp/notification';
import type { Version } from '@krillmanager/rrdp/rrdp-root';
import { ignoreObjects } from '@krillmanager/rrdp/scan-objects';
import { refuse } from '@krillmanager/rrdp/source-error';
import { clearHeld } from '../checks/hold-files.ts';
import { passGates } from '../checks/pass-gates.ts';
import { SourceMoved } from '../krillsync-error.ts';
import { findPathChange } from '../rrdp/path-changes.ts';
import type { Setup } from '../setup.ts';
import { findOrBegin, type ReadyTree, TreeBuilder } from '../tree/build-tree.ts';
import { prepareCopy } from '../tree/prepare-copy.ts';
import { currentTree, currentVersion } from '../tree/rsync-directory.ts';
import { clean, makeRoom } from './clean.ts';
import type { UpdateContext } from './find-plan.ts';
import { isTreeDue } from './find-plan.ts';
import { type StagedFile, type VersionFiles, versionFiles } from './rrdp-directory.ts';
import { type LostDelta, stageFiles } from './stage-files.ts';
import { clearStaging } from './staging.ts';
import { type State, writeState } from './state.ts';
import { announceShown, switchOver } from './switch-over.ts';

export interface UpdateResult {
  readonly result: 'updated' | 'unchanged';
  readonly session: string;
  readonly serial: number;
  readonly because: string;
  readonly deltas: number;
  /** How the rsync tree was made. Null if none was made. */
  readonly tree: ReadyTree['from'] | null;
  /** The serial that rsync clients get. It may be older than `serial` (`--rsync-interval`). */
  readonly rsyncSerial: number | null;
  readonly objects: number | null;
  /** Bytes copied from the source, without the notification. */
  readonly bytes: number;
  /** From reading the notification until clients got the new version. */
  readonly milliseconds: number | null;
  /** From the publication server's oldest file that was new here until clients got it. Null if that is not known. */
  readonly delaySeconds: number | null;
  /** Why old trees and files were removed early, or would have to be. Null if space suffices. */
  readonly shortage: string | null;
}

/** Stages the files, makes the tree, runs the checks, switches over and stores the state. */
export async function applyUpdate(setup: Setup, context: UpdateContext): Promise<UpdateResult> {
  const { served } = context;
  const { state: stateWithRoom } = await makeRoom(setup, context.state);
  const { staged, lost, offer, state, ready } = await stageInTime(setup, {
    ...context,
    state: stateWithRoom,
  });
  const files = versionFiles(setup, offer.notification, staged);
  await passGates(setup, served, files, offer.bytes, state, ready);
  const trees = new Map(state.trees);
  if (ready) trees.set(ready.name, ready.tree);
  // Stored before the files are placed, so that all of them are known even after a crash.
  writeState(setup.stateDir, withFiles({ ...state, trees }, staged, false));
  const isSwitched = await switchOver(setup, served, files, offer.bytes, ready);
  const milliseconds = Math.round(performance.now() - context.began);
  const delaySeconds = isSwitched ? delayOf(staged, served?.notification, setup.now()) : null;
  const hasChanged = isSwitched || staged.length > 0;
  // If nothing has changed, this was reported before, and cron sends a mail for each warning.
  if (lost) {
    const what = `delta ${lost.delta.serial} and those before it are not offered`;
    setup.log[hasChanged ? 'warn' : 'debug'](`${what}: ${lost.error.message}`);
  }
  const placedState = withFiles({ ...state, trees }, staged, true);
  const outcome = await finish(
    setup,
    { ...context, offer, state: placedState },
    {
      result: hasChanged ? 'updated' : 'unchanged',
      bytes: staged.reduce((sum, { size }) => sum + size, 0),
      milliseconds: hasChanged ? milliseconds : null,
      delaySeconds,
      tree: ready?.from ?? null,
    },
  );
  clearStaging(setup.rrdpDir);
  return outcome;
}

/** A first copy has no delay: its deltas were not waiting for this server. */
function delayOf(staged: readonly StagedFile[], served: Version | undefined, nowMs: number) {
  if (served === undefined) return null;
  const isNew = (file: StagedFile) => !('serial' in file) || Number(file.serial) > served.serial;
  const times = staged.filter(isNew).flatMap(({ writtenAtMs }) => writtenAtMs ?? []);
  return times.length === 0 ? null : Math.max(0, Math.round(nowMs - Math.min(...times))) / 1000;
}

/** Stages all files, within the update's deadline. @throws SourceError after the deadline. */
async function stageInTime(setup: Setup, context: UpdateContext) {
  const timeout = new AbortController();
  const onDeadline = () => {
    timeout.abort(refuse(`${setup.source.name} took too long for one update`));
    // Otherwise the update would wait for the threads' tasks.
    void setup.pool?.dismiss();
  };
  const timer = setTimeout(onDeadline, Math.max(0, context.deadline - performance.now()));
  try {
    const stop = AbortSignal.any([setup.stop, timeout.signal]);
    return await stageAll({ ...setup, stop }, context);
  } catch (error) {
    if (timeout.signal.aborted && !setup.stop.aborted) throw timeout.signal.reason;
    throw error;
  } finally {
    clearTimeout(timer);
  }
}

/** Stages the missing files. Makes the tree if it is due, beginning while files are copied. */
async function stageAll(setup: Setup, context: UpdateContext) {
  const { notification } = context.offer;
  const tree = await dueTree(setup, context);
  const builder = tree instanceof TreeBuilder ? tree : undefined;
  try {
    const { files: staged, lost: invalidDelta } = await stageFiles(setup, context, (at) =>
      builder?.onSnapshot(notification, at),
    );
    const validOffer = invalidDelta ? withoutLost(context, invalidDelta) : context;
    const lost = (await lostToPathChange(setup, validOffer, staged)) ?? invalidDelta;
    const { offer, state } = lost ? withoutLost(context, lost) : context;
    const files = versionFiles(setup, offer.notification, staged);
    if (!tree) await checkSnapshot(context, files);
    const ready = tree instanceof TreeBuilder ? await tree.finish(files) : tree;
    return { staged, lost, offer, state, ready };
  } catch (error) {
    await builder?.abandon();
    throw error;
  }
}

async function dueTree(setup: Setup, context: UpdateContext) {
  const { rsync } = setup;
  const { offer, trustsDeltas } = context;
  // A later tree would rely on the deltas. If they cannot be trusted, the tree is made now.
  const isPostponed = trustsDeltas && rsync && !isTreeDue(setup, rsync, offer.notification);
  return rsync && !isPostponed ? findOrBegin(setup, rsync, context) : undefined;
}

async function lostToPathChange(
  setup: Setup,
  { offer: { notification }, state }: Pick<UpdateContext, 'offer' | 'state'>,
  staged: readonly StagedFile[],
): Promise<LostDelta | undefined> {
  const files = [...staged, ...notification.deltas.map(({ path }) => state.files.get(path))];
  if (!files.some((file) => file?.hasUnusualPath)) return undefined;
  return await findPathChange(
    notification.deltas,
    versionFiles(setup, notification, staged).scanDelta,
  );
}

/** Leaves out an invalid delta and all older ones. Clients can use the snapshot. */
function withoutLost({ offer, state }: UpdateContext, { delta, error }: LostDelta) {
  const trimmedOffer = trimDeltas(offer, offer.notification.deltas.indexOf(delta));
  // A missing delta may still appear. An invalid one stays invalid, so it is remembered.
  if (error instanceof SourceMoved) return { offer: trimmedOffer, state };
  const refused = new Map(state.refused).set(delta.hash, error.message);
  return { offer: trimmedOffer, state: { ...state, refused } };
}

/** Checks a snapshot without a tree. It is read completely only if no deltas confirm it. */
async function checkSnapshot({ served, trustsDeltas }: UpdateContext, files: VersionFiles) {
  const offered = files.notification;
  if (!files.staged.some(({ path }) => path === offered.snapshot.path)) return;
  const chain = trustsDeltas && served && chainFrom(served.notification, offered);
  if (chain && chain.length > 0) await files.countObjects();
  else await files.scanSnapshot(ignoreObjects);
}

function withFiles(state: State, staged: readonly StagedFile[], arePlaced: boolean): State {
  const files = new Map(state.files);
  for (const { path, hash, size, publishes, hasUnusualPath } of staged) {
    files.set(path, {
      hash: arePlaced ? hash : null,
      size,
      publishes,
      hasUnusualPath,
      unreferencedSince: null,
    });
  }
  return { ...state, files };
}

/** Runs after clients have the offered version: prepares the next update and cleans up. */
export async function finish(
  setup: Setup,
  { offer, sourceOffer, state, because }: UpdateContext,
  outcome: Pick<UpdateResult, 'result' | 'bytes' | 'milliseconds' | 'delaySeconds' | 'tree'>,
): Promise<UpdateResult> {
  const { rsync, next } = setup;
  const { session, serial, deltas } = offer.notification;
  const sourceDeltas = sourceOffer.notification.deltas.map(({ hash }) => hash);
  announceShown(setup, offer.notification);
  if (rsync && next && !next.tree) {
    next.tree = await prepareCopy(setup, rsync, offer.notification, state);
  }
  const room = await clean(setup, offer.notification, state, sourceDeltas);
  const { state: cleanedState, shortage = null } = room;
  writeState(setup.stateDir, cleanedState);
  if (!setup.isInterim) clearHeld(setup.stateDir);
  const tree = rsync && cleanedState.trees.get(currentTree(rsync.dir) ?? '');
  const { result, ...statistics } = outcome;
  return {
    result,
    because,
    ...statistics,
    session,
    serial,
    deltas: deltas.length,
    rsyncSerial: (rsync && currentVersion(rsync)?.serial) ?? null,
    objects: tree?.objects ?? null,
    shortage,
  };
}
