/**
 * The rules of docs/adr/0043, judged by what Krill has accepted. Nothing here asks the product
 * which names matter. `keys.ts` has the stricter rules for keys.
 */
import { minuteMs } from '@krillmanager/core';
import type { Entry } from '../../brick/brick-tree.ts';
import { describeDoubts } from '../../survivors/describe-doubt.ts';
import type { SurvivorResult } from '../../survivors/repair-survivors.ts';
import { type Brick, failsCheck, fullHeal, isBelow, wrongContents } from './bricks.ts';
import { type Cluster, data, isKey, runningOf, unusedCa } from './cluster.ts';

export class Violation extends Error {
  constructor(rule: string, what: string) {
    super(`${rule}: ${what}`);
  }
}

/** Their writers make them again. */
const isExpendable = (path: string): boolean =>
  /^status|\/\.(?:tmp\/|sync)|\/tasks\/|\/guard\/|\.cmd$/.test(path);

export const isLost = ({ lostPath }: Cluster, path: string): boolean =>
  lostPath !== null && isBelow(path, lostPath);

/** Nothing reads a change set that was deleted. Nor has anybody deleted what a disk has lost. */
const mayComeBack = (cluster: Cluster, path: string): boolean =>
  path.includes('/wal-') || isLost(cluster, path);

const [objects, commands] = [`${data}/ca_objects/other.json`, `${data}/cas/other`];

const snapshot = `${data}/pubd_objects/0/snapshot.json`;

/** A snapshot that was under way at a crash counts if each running brick with content has it. */
function compactionMsOf(cluster: Cluster): number {
  const { accepted, openPaths } = cluster;
  const acceptedMs = accepted.get(snapshot)?.modifiedMs ?? 0;
  if (!openPaths.has(snapshot)) return acceptedMs;
  const times = runningOf(cluster).flatMap(({ entries, isArbiter }) =>
    isArbiter ? [] : (entries.get(snapshot)?.modifiedMs ?? 0),
  );
  return times.length === 0 ? acceptedMs : Math.max(acceptedMs, Math.min(...times));
}

/** Krill has begun to delete it. */
function isObsolete(cluster: Cluster, path: string): boolean {
  const { accepted, openPaths } = cluster;
  return path.includes('/wal-')
    ? (accepted.get(path)?.modifiedMs ?? Number.NaN) < compactionMsOf(cluster)
    : isBelow(path, commands) &&
        accepted.has(commands) &&
        (!accepted.has(objects) || openPaths.has(objects));
}

const isJudged = (cluster: Cluster, path: string): boolean =>
  !isExpendable(path) &&
  !isKey(path) &&
  !isObsolete(cluster, path) &&
  ![...cluster.openPaths].some((top) => isBelow(path, top));

const has = (brick: Brick, path: string, { gfid, hash }: Entry): boolean => {
  const entry = brick.entries.get(path);
  return entry?.gfid === gfid && (brick.isArbiter || entry.hash === hash);
};

export const lackedBy = (cluster: Cluster, brick: Brick): readonly string[] =>
  [...cluster.accepted].flatMap(([path, entry]) =>
    isJudged(cluster, path) && !has(brick, path, entry) ? path : [],
  );

const deletedOn = (cluster: Cluster, { entries }: Brick): readonly string[] =>
  [...entries.keys()].filter(
    (path) => isJudged(cluster, path) && !mayComeBack(cluster, path) && !cluster.accepted.has(path),
  );

const hasAllChanges = (cluster: Cluster, brick: Brick): boolean =>
  !brick.isArbiter && [...lackedBy(cluster, brick), ...deletedOn(cluster, brick)].length === 0;

const ruleFor = (cluster: Cluster, path: string): string =>
  isLost(cluster, path) ? 'damage spreads' : 'change lost';

const isWrong = (entry: Entry | undefined): boolean =>
  entry?.hash === wrongContents.rot || entry?.hash === wrongContents.flip;

/** Rules 1 and 2: no brick is worse than before. */
export function checkNotWorse(before: Cluster, after: Cluster): void {
  for (const [at, brick] of after.bricks.entries()) {
    const formerBrick = before.bricks[at] as Brick;
    const formerFaults = [...lackedBy(before, formerBrick), ...deletedOn(before, formerBrick)];
    for (const path of [...lackedBy(before, brick), ...deletedOn(before, brick)]) {
      const entry = brick.entries.get(path);
      // An outdated file in place of a lost one would hide the loss.
      const isOutdated =
        isLost(before, path) && !formerBrick.entries.has(path) && entry && !isWrong(entry);
      if (!formerFaults.includes(path) || isOutdated)
        throw new Violation(ruleFor(before, path), `${path} on ${brick.node}`);
    }
  }
}

/** A file that fails its check has replaced none that passes, not even an outdated one, or by the operator's choice. */
export function checkDamageNeverWins(before: Cluster, after: Cluster): void {
  for (const [at, { entries, node }] of after.bricks.entries())
    for (const [path, formerEntry] of (before.bricks[at] as Brick).entries) {
      const entry = entries.get(path);
      if (entry && failsCheck(entry) && !failsCheck(formerEntry) && !isExpendable(path))
        throw new Violation('damage wins', `${path} on ${node}`);
    }
}

/** After a repair without a doubt or a heal, each brick has what any had, and no deletion is undone. */
export function checkComplete(cluster: Cluster, before: Cluster): void {
  const formerBricks = runningOf(before).filter(({ isArbiter }) => !isArbiter);
  const isHeal = runningOf(cluster).length === cluster.bricks.length;
  const isBeyondRepair = (path: string): boolean => {
    // The heal overwrites a file that is marked as outdated, whatever it has.
    const isOutdated = ({ id }: Brick) =>
      isHeal && before.bricks.some(({ entries }) => entries.get(path)?.marks[id]);
    const holders = formerBricks.filter(
      (each) => !lackedBy(cluster, each).includes(path) && !isOutdated(each),
    );
    if (!isLost(cluster, path) || holders.length === formerBricks.length) return false;
    // GlusterFS's heal trusts its source, also if that has lost a file. And no check finds a flipped bit.
    const isHidden = formerBricks.some(({ entries }) => {
      const entry = entries.get(path);
      return entry === undefined || entry.hash === wrongContents.flip;
    });
    return holders.length === 0 || (isHeal && isHidden);
  };
  for (const brick of runningOf(cluster)) {
    const [path] = [
      ...lackedBy(cluster, brick).filter((each) => !isBeyondRepair(each)),
      ...deletedOn(cluster, brick),
    ];
    if (path !== undefined) throw new Violation(ruleFor(cluster, path), `${path} on ${brick.node}`);
  }
}

/** Rule 3. */
export function checkAdvice(cluster: Cluster, result: SurvivorResult): void {
  const advice = describeDoubts(result);
  if (advice === null) return;
  const dataBricks = runningOf(cluster).filter(({ isArbiter }) => !isArbiter);
  const named = dataBricks.find(({ node }) => advice.todo.includes(`--from ${node}`));
  if (named !== undefined && !hasAllChanges(cluster, named)) {
    const isAvoidable = dataBricks.some((brick) => hasAllChanges(cluster, brick));
    const why = cluster.lostPath === null ? 'is behind' : 'is damaged';
    const others = isAvoidable ? 'another has all changes' : 'no other has all changes';
    throw new Violation('wrong advice', `it names ${named.node}, which ${why}, and ${others}`);
  }
  if (named === undefined && !dataBricks.every(({ node }) => advice.what.includes(node)))
    throw new Violation('no advice', advice.what);
}

/** Whether a mark shows that this brick may have missed more than tasks, temporary files and reports. */
function recordsChange(path: string, { marks, gfid, isDirectory }: Entry, brick: Brick): boolean {
  const mark = marks[brick.id];
  if (mark === undefined || path.startsWith('status')) return false;
  // A repair's mark does not tell which names were missed.
  if (path === 'krill/guard') return mark === fullHeal;
  if (isDirectory) return !isExpendable(`${path}/`);
  return !isExpendable(path) || gfid === brick.entries.get(path)?.gfid;
}

/** It has got that CA since its last heal, so the other bricks' indexes prove no deletion. */
const mayHaveGotUnusedCa = ({ entries, changedPaths }: Brick): boolean =>
  entries.has(unusedCa) &&
  (changedPaths.has(unusedCa) ||
    Object.values(entries.get(`${data}/cas`)?.marks ?? {}).includes(fullHeal));

/** The operator is not needed while a brick is known to have all changes, none is damaged, and the clock is right. */
export function checkNoNeedlessDoubt(cluster: Cluster, { doubts }: SurvivorResult): void {
  const running = runningOf(cluster);
  const isBlamed = (brick: Brick) =>
    running.some(({ entries }) =>
      [...entries].some(([path, entry]) => recordsChange(path, entry, brick)),
    );
  const hasSource = running.some((brick) => hasAllChanges(cluster, brick) && !isBlamed(brick));
  const isHalfDeleted = running.some(
    ({ entries }) => entries.has(objects) !== entries.has(commands),
  );
  const dataBootMs = Math.max(...running.map(({ isArbiter, bootMs }) => (isArbiter ? 0 : bootMs)));
  // Only a recent power cut of a data brick explains that it lacks an unaccepted write.
  const isUnexplainedWrite = (path: string): boolean =>
    cluster.openPaths.has(path) &&
    running.some(({ entries }) => {
      const modifiedMs = entries.get(path)?.modifiedMs ?? Number.NaN;
      return modifiedMs < cluster.nowMs - 2 * minuteMs || modifiedMs > dataBootMs;
    });
  // These look the same as a loss, and the other brick cannot give the name back.
  const isAmbiguous = (path: string): boolean =>
    (isHalfDeleted && [objects, commands].includes(path)) ||
    (path === unusedCa && running.some(mayHaveGotUnusedCa)) ||
    (isUnexplainedWrite(path) && running.some(({ isArbiter }) => isArbiter));
  const doubt = doubts.find(({ path }) => !isAmbiguous(path));
  if (doubt !== undefined && hasSource && cluster.lostPath === null && cluster.clockErrorMs === 0)
    throw new Violation('needless doubt', `${doubt.path}: ${doubt.cause}`);
}

/** Rule 4. */
export function checkSameEnd(whole: Cluster, resumed: Cluster): void {
  if (whole.isReissueOrdered && !resumed.isReissueOrdered)
    throw new Violation('interruption', 'no reissue follows');
  for (const [at, { entries, node, generation }] of whole.bricks.entries()) {
    const other = resumed.bricks[at] as Brick;
    if (String(generation.barredNodes) !== String(other.generation.barredNodes))
      throw new Violation('interruption', `${node} bars other bricks`);
    for (const path of new Set([...entries.keys(), ...other.entries.keys()])) {
      const [wanted, found] = [entries.get(path), other.entries.get(path)];
      const isEqual = wanted?.gfid === found?.gfid && wanted?.hash === found?.hash;
      if (
        !isEqual &&
        isJudged(whole, path) &&
        (whole.accepted.has(path) || !mayComeBack(whole, path))
      )
        throw new Violation('interruption', `${path} on ${node} ends differently`);
    }
  }
}
