/**
 * A history is a list of events, each a line of words. Bricks are numbered from 1.
 *
 * | event                   | what happens                                                              |
 * |-------------------------|---------------------------------------------------------------------------|
 * | `roa`, `task`, …        | one of the `changes`                                                      |
 * | `kill N…`, `cut N`      | a power cut, or a link fails                                              |
 * | `back N…`               | these boot in this order, or get their link back                          |
 * | `crash CHANGE STEP N…`  | all lose their power within that step, which has reached only these       |
 * | `stumble N`             | a write fails on all other bricks, so that N blames them                  |
 * | `lose N PATH`, `empty …`| fsck removes an old name, or empties a file                               |
 * | `wait`                  | two hours pass                                                            |
 * | `dead-agent`, `slow-clock` | no more stamps are exchanged, or the clock goes back by a day. Never both |
 * | `repair [LIMIT]`        | the agents repair. With a limit, they die after that many changes         |
 * | `from N [LIMIT]`        | the operator continues from N, if there is a doubt                        |
 * | `heal`                  | GlusterFS heals, if all bricks run                                        |
 */
import { dayMs, hourMs } from '@krillmanager/core';
import type { Entry } from '../../brick/brick-tree.ts';
import { isBarred } from '../../brick/generation.ts';
import { findGfidMismatches, resolveSplitBrain } from '../../compare/resolve-split-brain.ts';
import { type Brick, changeName, copyTree, cutPower, heal, isBelow, sync } from './bricks.ts';
import {
  checkAdvice,
  checkComplete,
  checkNoNeedlessDoubt,
  checkNotWorse,
  checkSameEnd,
  isLost,
  lackedBy,
} from './check-rules.ts';
import {
  type Change,
  type Cluster,
  changes,
  cloneOf,
  data,
  isMajority,
  newEntry,
  retiredKey,
  runningOf,
  takeStep,
} from './cluster.ts';
import { type RepairOptions, runRepair } from './run-repair.ts';

const eventMs = 20_000;
/** Nobody can tell the loss of a younger file from a write that a power cut has lost. */
const oldAfterMs = 5 * 60_000;

/** @throws Violation */
export async function happen(cluster: Cluster, event: string): Promise<void> {
  const [verb = '', ...words] = event.split(' ');
  const bricksIn = (numbers: readonly string[]) =>
    numbers.flatMap((number) => cluster.bricks[Number(number) - 1] ?? []);
  const [brick] = bricksIn(words) as [Brick];
  cluster.nowMs += verb === 'wait' ? 2 * hourMs : eventMs;
  // The agents' reports are synced, too. So only the last event's changes can be lost.
  if (verb !== 'kill') takeStep(cluster, { put: 'status/storage.json' });
  if (verb in changes) changes[verb as Change](cluster).every((step) => takeStep(cluster, step));
  else if (verb === 'kill') bricksIn(words).forEach(cutPower);
  else if (verb === 'cut' && brick.state === 'running') brick.state = 'cut';
  else if (verb === 'back') for (const each of bricksIn(words)) comeBack(cluster, each);
  else if (verb === 'crash') crash(cluster, words, bricksIn(words.slice(2)));
  else if (verb === 'stumble') stumble(cluster, brick);
  else if (verb === 'lose' || verb === 'empty') damage(cluster, brick, verb, words[1] ?? '');
  else if (verb === 'wait') cluster.bricks.filter(({ state }) => state !== 'off').forEach(sync);
  else if (verb === 'dead-agent') cluster.hasDeadAgent = cluster.clockErrorMs === 0;
  else if (verb === 'slow-clock') cluster.clockErrorMs = cluster.hasDeadAgent ? 0 : -dayMs / 2;
  else if (verb === 'repair') await repair(cluster, limitIn(words[0]));
  else if (verb === 'from') await continueFrom(cluster, brick, limitIn(words[1]));
  else if (verb === 'heal') healAll(cluster);
  exchangeStamps(cluster);
}

/** The agents repair what they can, and then all bricks return. */
export const ending = ({ bricks }: Cluster): readonly string[] => [
  'repair',
  `back ${bricks.map((_brick, at) => at + 1).join(' ')}`,
  'heal',
];

const limitIn = (word: string | undefined): RepairOptions =>
  word === undefined ? {} : { changeLimit: Number(word) };

const isKeptOut = ({ bricks }: Cluster, { node, generation }: Brick): boolean =>
  bricks.some((other) => isBarred(node, generation, other.generation));

function comeBack(cluster: Cluster, brick: Brick): void {
  if (isKeptOut(cluster, brick)) return;
  cluster.nowMs += 1000;
  if (brick.state === 'off') brick.bootMs = cluster.nowMs;
  brick.state = 'running';
}

function exchangeStamps(cluster: Cluster): void {
  const running = cluster.hasDeadAgent ? [] : runningOf(cluster);
  const stamps = { own: cluster.nowMs, seen: cluster.nowMs };
  for (const brick of running)
    for (const { node } of running) brick.stamps = { ...brick.stamps, [node]: stamps };
}

function crash(cluster: Cluster, [change, stepNumber]: string[], reached: readonly Brick[]): void {
  const running = runningOf(cluster);
  const steps = changes[change as Change](cluster).slice(0, Number(stepNumber));
  const reachedBricks = reached.filter((brick) => running.includes(brick));
  steps.every((step) => takeStep(cluster, step, step === steps.at(-1) ? reachedBricks : undefined));
  running.forEach(cutPower);
  for (const brick of running) comeBack(cluster, brick);
}

function stumble(cluster: Cluster, brick: Brick): void {
  if (brick.state !== 'running' || !isMajority(cluster, runningOf(cluster))) return;
  const entry = newEntry(cluster, false, cluster.nowMs);
  const path = `${data}/.tmp/${entry.gfid}`;
  changeName(cluster.bricks, [brick], { path, entry, atMs: cluster.nowMs });
}

function damage(cluster: Cluster, brick: Brick, kind: string, path: string): void {
  const entry = brick.entries.get(path);
  const lastWriteMs = Math.max(...[...brick.entries.values()].map((each) => each.modifiedMs));
  const entries = [...brick.entries].filter(([each]) => isBelow(each, path));
  const isOld = entries.some(([, { modifiedMs }]) => modifiedMs < lastWriteMs - oldAfterMs);
  if (cluster.lostPath !== null || entry === undefined || !isOld) return;
  if (kind === 'empty' && entry.isDirectory) return;
  cluster.lostPath = path;
  if (kind === 'empty') brick.entries.set(path, { ...entry, size: 0, hash: 'empty' });
  else for (const [each] of entries) brick.entries.delete(each);
  sync(brick);
}

async function repair(cluster: Cluster, options: RepairOptions): Promise<void> {
  cluster.isReissueOrdered = false;
  const before = cloneOf(cluster);
  const isConfirmed = options.from !== undefined;
  let result = await runRepair(cluster, options);
  checkNotWorse(before, cluster, isConfirmed);
  if (result === 'interrupted') {
    // The history goes on from the interruption. The operator's is finished at once: its loss is confirmed.
    const [whole, resumed] = [cloneOf(before), isConfirmed ? cluster : cloneOf(cluster)];
    const { changeLimit: _, ...unlimited } = options;
    await runRepair(whole, unlimited);
    // A Krill may start meanwhile, and carry out an order on the state that is given up.
    if (
      runningOf(resumed).some(
        (brick) => krillOn(brick) !== krillOn(whole.bricks[resumed.bricks.indexOf(brick)] as Brick),
      )
    )
      resumed.isReissueOrdered = false;
    result = await runRepair(resumed);
    if (isConfirmed && hasDoubts(result)) result = await runRepair(resumed, unlimited);
    checkSameEnd(whole, resumed);
    if (!isConfirmed) return;
  }
  if (result === null || result === 'interrupted') return;
  if (!result.isSettled) throw new Error('the repair does not end');
  checkAdvice(cluster, result);
  checkNoNeedlessDoubt(before, result);
  if (result.doubts.length > 0 && !isConfirmed) return;
  if (!isConfirmed) checkComplete(cluster, before);
  for (const brick of cluster.bricks)
    if (isConfirmed && result.losesChanges && brick.state !== 'running') brick.isOverruled = true;
  adoptState(cluster, isConfirmed);
}

const krillOn = ({ entries }: Brick): string =>
  String([...entries].flatMap(([path, { gfid }]) => (isBelow(path, data) ? gfid : [])).toSorted());

const hasDoubts = (result: Awaited<ReturnType<typeof runRepair>>): boolean =>
  typeof result === 'object' && result !== null && result.doubts.length > 0;

async function continueFrom(cluster: Cluster, brick: Brick, options: RepairOptions): Promise<void> {
  if (brick.state !== 'running' || brick.isArbiter) return;
  const trial = cloneOf(cluster);
  if (!hasDoubts(await runRepair(trial))) return;
  await repair(cluster, {});
  await repair(cluster, { ...options, from: brick.node });
}

/** Krill goes on with what the bricks agree on now. */
function adoptState(cluster: Cluster, isConfirmed: boolean): void {
  const source = runningOf(cluster).find(({ isArbiter }) => !isArbiter) as Brick;
  const lacks = new Set(lackedBy(cluster, source));
  const paths = new Set([...cluster.accepted.keys(), ...source.entries.keys()]);
  // A repair gives a deleted key back. Krill needs it again only if it continues from before the deletion.
  const isRetired = [...source.entries.values()].some(({ gfid }) =>
    cluster.retiringGfids.includes(gfid),
  );
  if (isRetired && !cluster.accepted.has(retiredKey)) paths.delete(retiredKey);
  // An arbiter's name is no copy.
  const hasCopy = (path: string): boolean =>
    cluster.bricks.some((brick) => !brick.isArbiter && !lackedBy(cluster, brick).includes(path));
  for (const path of paths) {
    // Only an absent brick has it. That stays its last copy, unless the operator has given it up.
    if (lacks.has(path) && !isConfirmed && (!isLost(cluster, path) || hasCopy(path))) continue;
    const entry: Entry | undefined = source.entries.get(path);
    // To get the content of an emptied file back is no harm, also after the operator's choice.
    if (lacks.has(path) && entry?.hash === 'empty' && hasCopy(path)) continue;
    if (entry === undefined) cluster.accepted.delete(path);
    else if (isConfirmed || !/\/wal-|\/keys\//.test(path) || cluster.openPaths.has(path))
      cluster.accepted.set(path, entry);
  }
  const isOpen = (path: string): boolean =>
    new Set(cluster.bricks.map(({ entries }) => entries.get(path)?.gfid)).size > 1;
  cluster.openPaths = new Set([...cluster.openPaths].filter(isOpen));
}

function healAll(cluster: Cluster): void {
  const running = runningOf(cluster);
  const barred = cluster.bricks.filter((brick) => isKeptOut(cluster, brick));
  if (running.length + barred.length < cluster.bricks.length) return;
  const before = cloneOf(cluster);
  // The operator rebuilds a barred brick.
  for (const brick of barred) {
    const source = running.find(({ isArbiter }) => !isArbiter) as Brick;
    brick.entries = new Map([['.', { ...(source.entries.get('.') as Entry), marks: {} }]]);
    for (const top of ['krill', 'config', 'status']) copyTree(source, brick, top);
    Object.assign(brick, { state: 'running', generation: source.generation, isOverruled: false });
  }
  // No repair has taken part in such a merge. It may undo a deletion, but not the operator's choice.
  const mayMerge = !cluster.bricks.some(({ isOverruled }) => isOverruled);
  heal(cluster.bricks, (path) => {
    if (mayMerge && !cluster.accepted.has(path))
      cluster.openPaths = new Set([...cluster.openPaths, path]);
  });
  resolveSplitBrains(cluster);
  checkComplete(cluster, before);
  adoptState(cluster, false);
}

/** As the comparison of all bricks does. */
function resolveSplitBrains({ bricks }: Cluster): void {
  const listingOf = ({ entries }: Brick) =>
    new Map([...entries].map(([path, { gfid, hash }]) => [path, `${gfid} ${hash}`]));
  const listings = new Map(bricks.map((brick) => [brick.node, listingOf(brick)]));
  const aheadOf = new Map(bricks.map(({ node }) => [node, []]));
  const arbiter = bricks.find(({ isArbiter }) => isArbiter)?.node;
  const losers = findGfidMismatches(listings, listings).flatMap((path) =>
    resolveSplitBrain(path, listings, { aheadOf, arbiter }),
  );
  for (const { node, path } of losers)
    bricks.find((brick) => brick.node === node)?.entries.delete(path);
  if (losers.length > 0) heal(bricks, () => undefined);
}
