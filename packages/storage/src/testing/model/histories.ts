/**
 * A history is a list of events, each a line of words. Bricks are numbered from 1.
 *
 * | event                   | what happens                                                              |
 * |-------------------------|---------------------------------------------------------------------------|
 * | `roa`, `task`, …        | one of the `changes`                                                      |
 * | `kill N…`, `cut N`      | a power cut, or a link fails                                              |
 * | `back N…`               | these boot in this order, or get their link back                          |
 * | `crash CHANGE STEP N…`  | all lose their power within that step, which has reached only these       |
 * | `stumble N [DIRECTORY]` | a new file reaches only N, which blames the others. Default: `krill/data` |
 * | `tear N`                | a write in a temporary file reaches only N                                |
 * | `lose N PATH`           | fsck removes an old name, or a key of any age. `KEY` is the newest key    |
 * | `empty`, `rot`, `flip`  | the same for a file's content. After `flip`, it still passes its check    |
 * | `spoil N PATH`          | that key is damaged in the key store                                      |
 * | `wait`                  | two hours pass                                                            |
 * | `dead-agent`, `slow-clock` | no more stamps are exchanged, or the clock goes back by a day. Never both |
 * | `repair [LIMIT]`        | the agents repair. With a limit, they die after that many changes         |
 * | `from N [LIMIT]`        | the operator continues from N, if there is a doubt                        |
 * | `heal [N]`              | if all bricks run, GlusterFS heals, and the agents compare the bricks     |
 * | `lookup PATH`           | if all bricks run, a client looks up that name before its heal            |
 * | `put-back`              | the agents check the keys                                                 |
 */
import { dayMs, hourMs } from '@krillmanager/core';
import type { Entry } from '../../brick/brick-tree.ts';
import { isBarred } from '../../brick/generation.ts';
import {
  aheadOf,
  type Brick,
  changeName,
  copyTree,
  cutPower,
  failsCheck,
  isBelow,
  setDirty,
  sync,
  wrongContents,
} from './bricks.ts';
import {
  checkAdvice,
  checkComplete,
  checkDamageNeverWins,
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
  isKey,
  isMajority,
  newEntry,
  runningOf,
  takeStep,
} from './cluster.ts';
import { compareAll } from './compare-all.ts';
import { type Healer, heal, lookUp } from './heal.ts';
import {
  checkKeysSurvive,
  checkNoKeyOverwritten,
  putBackKeys,
  spoilStoredKey,
  storeNewKeys,
  survivingKeys,
} from './keys.ts';
import { type RepairOptions, runRepair } from './run-repair.ts';

const eventMs = 20_000;
/** Nobody can tell the loss of a younger file from a write that a power cut has lost. */
const oldAfterMs = 5 * 60_000;

const damages = ['lose', 'spoil', ...Object.keys(wrongContents)];

/** @throws Violation */
export async function happen(cluster: Cluster, event: string): Promise<void> {
  const newestKey = [...cluster.keyCommands.keys()].at(-1) ?? '';
  const [verb = '', ...words] = event.replace('KEY', newestKey).split(' ');
  cluster.nowMs += verb === 'wait' ? 2 * hourMs : eventMs;
  for (const brick of cluster.bricks) if (brick.state !== 'off') await storeNewKeys(cluster, brick);
  // The agents' reports are synced, too. So only the last event's changes can be lost.
  if (verb !== 'kill') takeStep(cluster, { put: 'status/storage.json' });
  // The operator sets a barred brick aside before its rebuild, so its keys stay outside the model.
  const bricks = cluster.bricks.map((brick) =>
    isKeptOut(cluster, brick) ? { ...brick, entries: new Map() } : brick,
  );
  const formerKeys = survivingKeys({ ...cluster, bricks });
  cluster.isSettled &&= verb === 'put-back';
  await act(cluster, verb, words);
  if (!damages.includes(verb)) checkKeysSurvive(formerKeys, cluster);
  exchangeStamps(cluster);
}

async function act(cluster: Cluster, verb: string, words: readonly string[]): Promise<void> {
  const bricksIn = (numbers: readonly string[]) =>
    numbers.flatMap((number) => cluster.bricks[Number(number) - 1] ?? []);
  const [[brick], [, path = data]] = [bricksIn(words) as [Brick], words];
  if (verb in changes) changes[verb as Change](cluster).every((step) => takeStep(cluster, step));
  else if (verb === 'kill') bricksIn(words).forEach(cutPower);
  else if (verb === 'cut' && brick.state === 'running') brick.state = 'cut';
  else if (verb === 'back') for (const each of bricksIn(words)) await comeBack(cluster, each);
  else if (verb === 'crash') await crash(cluster, words, bricksIn(words.slice(2)));
  else if (verb === 'stumble') stumble(cluster, brick, path);
  else if (verb === 'tear') tear(cluster, brick);
  else if (verb === 'spoil') spoilStoredKey(brick, path);
  else if (damages.includes(verb)) damage(cluster, brick, verb, path);
  else if (verb === 'wait') cluster.bricks.filter(({ state }) => state !== 'off').forEach(sync);
  else if (verb === 'dead-agent') cluster.hasDeadAgent = cluster.clockErrorMs === 0;
  else if (verb === 'slow-clock') cluster.clockErrorMs = cluster.hasDeadAgent ? 0 : -dayMs / 2;
  else if (verb === 'repair') await repair(cluster, limitIn(words[0]));
  else if (verb === 'from') await continueFrom(cluster, brick, limitIn(words[1]));
  else if (verb === 'heal') healAll(cluster, brick);
  else if (verb === 'lookup') lookUpIfAllRun(cluster, words[0] ?? '');
  else if (verb === 'put-back') await putBackKeys(cluster, (key) => lookUpIfAllRun(cluster, key));
}

/** The agents repair what they can, and then all bricks return. */
export const ending = ({ bricks }: Cluster): readonly string[] => [
  'repair',
  'put-back',
  `back ${bricks.map((_brick, at) => at + 1).join(' ')}`,
  'heal',
  'put-back',
];

const limitIn = (word: string | undefined): RepairOptions =>
  word === undefined ? {} : { changeLimit: Number(word) };

const isKeptOut = ({ bricks }: Cluster, { node, generation }: Brick): boolean =>
  bricks.some((other) => isBarred(node, generation, other.generation));

async function comeBack(cluster: Cluster, brick: Brick): Promise<void> {
  if (brick.state === 'off') await storeNewKeys(cluster, brick, true);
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

async function crash(
  cluster: Cluster,
  [change, stepNumber]: readonly string[],
  reached: readonly Brick[],
): Promise<void> {
  const running = runningOf(cluster);
  const steps = changes[change as Change](cluster).slice(0, Number(stepNumber));
  const reachedBricks = reached.filter((brick) => running.includes(brick));
  steps.every((step) => takeStep(cluster, step, step === steps.at(-1) ? reachedBricks : undefined));
  running.forEach(cutPower);
  for (const brick of running) await comeBack(cluster, brick);
}

const takesWrites = (cluster: Cluster, brick: Brick): boolean =>
  brick.state === 'running' && isMajority(cluster, runningOf(cluster));

function stumble(cluster: Cluster, brick: Brick, directory: string): void {
  if (!takesWrites(cluster, brick)) return;
  const path = `${directory}/.sync.${String(cluster.serial).padStart(36, '0')}`;
  const entry = newEntry(cluster, path, cluster.nowMs);
  changeName(cluster.bricks, [brick], { path, entry, atMs: cluster.nowMs });
  setDirty(brick, directory);
}

function tear(cluster: Cluster, brick: Brick): void {
  const path = `${data}/.tmp/${cluster.serial}`;
  if (!takesWrites(cluster, brick) || !takeStep(cluster, { put: path })) return;
  const entry = brick.entries.get(path);
  if (entry && !brick.isArbiter) brick.entries.set(path, { ...entry, size: 2, hash: 'torn' });
  // The client has died before it could mark the others.
  for (const each of runningOf(cluster)) setDirty(each, path);
  runningOf(cluster).forEach(sync);
}

function damage(cluster: Cluster, brick: Brick, kind: string, path: string): void {
  const entry = brick.entries.get(path);
  if (entry === undefined || (kind !== 'lose' && (entry.isDirectory || brick.isArbiter))) return;
  const lastWriteMs = Math.max(...[...brick.entries.values()].map((each) => each.modifiedMs));
  const entries = [...brick.entries].filter(([each]) => isBelow(each, path));
  const isOld = entries.some(([, { modifiedMs }]) => modifiedMs < lastWriteMs - oldAfterMs);
  if (isKey(path) ? kind === 'flip' : cluster.lostPath !== null || (kind === 'lose' && !isOld))
    return;
  if (!isKey(path)) cluster.lostPath = path;
  if (kind === 'lose') for (const [each] of entries) brick.entries.delete(each);
  else {
    const hash = wrongContents[kind as keyof typeof wrongContents];
    brick.entries.set(path, { ...entry, size: Number(kind !== 'empty'), hash });
  }
  sync(brick);
}

async function repair(cluster: Cluster, options: RepairOptions): Promise<void> {
  cluster.isReissueOrdered = false;
  const before = cloneOf(cluster);
  const isConfirmed = options.from !== undefined;
  let result = await runRepair(cluster, options);
  checkNoKeyOverwritten(before, cluster);
  checkDamageNeverWins(before, cluster);
  if (!isConfirmed) checkNotWorse(before, cluster);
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
  if (result.doubts.some(({ cause }) => !isConfirmed || cause === 'damaged')) return;
  cluster.isSettled = true;
  for (const brick of runningOf(cluster)) brick.isRepaired = true;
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
  // An arbiter's name is no copy.
  const hasCopy = (path: string): boolean =>
    cluster.bricks.some((brick) => !brick.isArbiter && !lackedBy(cluster, brick).includes(path));
  for (const path of paths) {
    // Only an absent brick has it. That stays its last copy, unless the operator has given it up.
    if (lacks.has(path) && !isConfirmed && (!isLost(cluster, path) || hasCopy(path))) continue;
    const entry: Entry | undefined = source.entries.get(path);
    // To get the content of a damaged file back is no harm, also after the operator's choice.
    if (lacks.has(path) && entry?.gfid === cluster.accepted.get(path)?.gfid) continue;
    if (entry === undefined) cluster.accepted.delete(path);
    else if (isConfirmed || !path.includes('/wal-') || cluster.openPaths.has(path))
      cluster.accepted.set(path, intactVersionOf(cluster, path, entry));
  }
  const isOpen = (path: string): boolean =>
    new Set(cluster.bricks.map(({ entries }) => entries.get(path)?.gfid)).size > 1;
  cluster.openPaths = new Set([...cluster.openPaths].filter(isOpen));
}

/** Krill goes on with a file, and not with its damage. */
const intactVersionOf = ({ bricks }: Cluster, path: string, entry: Entry): Entry =>
  bricks
    .flatMap(({ entries, isArbiter }) => (isArbiter ? [] : (entries.get(path) ?? [])))
    .find((each) => failsCheck(entry) && each.gfid === entry.gfid && !failsCheck(each)) ?? entry;

/** No repair has taken part in a merge. It may undo a deletion, but not the operator's choice. */
const healerOf = (cluster: Cluster, own?: Brick): Healer => ({
  own,
  onMerge: (path) => {
    // A directory that was deleted and made again is in split-brain then, which needs the operator.
    const directories = cluster.bricks.flatMap(({ entries }) =>
      entries.get(path)?.isDirectory ? (entries.get(path)?.gfid ?? []) : [],
    );
    const isUndone = !cluster.accepted.has(path) || new Set(directories).size > 1;
    if (isUndone && !cluster.bricks.some(({ isOverruled }) => isOverruled))
      cluster.openPaths = new Set([...cluster.openPaths, path]);
  },
});

function lookUpIfAllRun(cluster: Cluster, path: string): void {
  if (runningOf(cluster).length === cluster.bricks.length)
    lookUp(cluster.bricks, path, healerOf(cluster));
}

function healAll(cluster: Cluster, healersBrick: Brick | undefined): void {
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
  const healer = healerOf(cluster, healersBrick);
  heal(cluster.bricks, healer);
  const healed = cloneOf(cluster);
  for (const _ of ['split-brains', 'contents'])
    if (compareAll(cluster.bricks)) heal(cluster.bricks, healer);
  checkNoKeyOverwritten(healed, cluster);
  checkDamageNeverWins(healed, cluster);
  checkComplete(cluster, before);
  adoptState(cluster, false);
  cluster.isSettled = cluster.bricks.every((brick) => aheadOf(brick, cluster.bricks).length === 0);
}
