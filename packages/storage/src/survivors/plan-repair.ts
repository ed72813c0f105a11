/**
 * Decides from which running brick the others are repaired while a brick is absent (docs/adr/0043).
 *
 * Terms:
 * - Area: a top directory of the volume. Krill's state is one area.
 * - A brick blames another if it has a mark against it: the other has missed a change.
 * - Source: the one brick from which an area is repaired. The others are its sinks.
 *
 * Invariant: a source has all accepted changes of its area, unless the operator names it. An
 * accepted change is on a majority of the bricks, which have marked the others. The survivors are a
 * majority, too. So a complete brick that no survivor blames has missed none.
 */
import { dirname } from 'node:path';
import { type Ip, onVolume } from '@krillmanager/core';
import {
  type Difference,
  differsInContent,
  findDifferences,
  lastPowerCut,
  type Survivor,
} from './find-differences.ts';

export interface AreaRepair {
  readonly area: string;
  readonly source: Survivor;
  readonly differences: readonly Difference[];
  /** Entries in which a sink blames the source. If there are any, the source lacks changes. */
  readonly overruledPaths: readonly string[];
}

/** A difference that the evidence does not decide. */
export interface Doubt {
  readonly path: string;
  readonly cause: 'each-lacks-changes' | 'only-absent-has-data' | 'no-known-cause' | 'corrupt';
  /** The best brick to continue from; null if no survivor was ever complete, and has content. */
  readonly best: Ip | null;
}

export interface RepairPlan {
  readonly repairs: readonly AreaRepair[];
  readonly doubts: readonly Doubt[];
  /** Entries with marks between the survivors, in areas that are equal. These marks are outdated. */
  readonly outdatedPaths: readonly string[];
  /** Krill's area has no difference left that a repair would remove, not even a new one. */
  readonly isKrillEqual: boolean;
}

/** Their writers renew these files, so any state will do. */
const scratchAreas = [onVolume.barrier, onVolume.status, dirname(onVolume.lock)];

export const isScratch = (area: string): boolean => scratchAreas.includes(area);

/**
 * A change reaches the bricks at different moments. So only what two surveys show alike counts.
 * @param from the operator's choice, for where the evidence does not decide
 */
export function planRepair(
  earlier: readonly Survivor[],
  survivors: readonly Survivor[],
  from?: Ip,
): RepairPlan {
  const evidence = weigh(earlier, survivors, from);
  const paths = new Set(survivors.flatMap(({ entries }) => [...entries.keys()]));
  const areas = [...Map.groupBy(paths, (path) => path.replace(/\/.*/s, ''))].map(
    ([area, areaPaths]) => ({ area, areaPaths, ...judgeArea(evidence, area, areaPaths) }),
  );
  const isEqual = ({ repair, doubts }: (typeof areas)[number]): boolean =>
    repair === null && doubts.every(({ cause }) => cause === 'corrupt');
  // The marks of the root count for every area.
  const equalAreas = areas.filter((each) =>
    each.area === '.' ? areas.every(isEqual) : isEqual(each),
  );
  return {
    repairs: areas.flatMap(({ repair }) => repair ?? []),
    doubts: areas.flatMap(({ doubts }) => doubts),
    outdatedPaths: equalAreas.flatMap(({ areaPaths }) => areaPaths.filter(evidence.isMarked)),
    isKrillEqual: !areas.some(({ area, isChanging }) => area === onVolume.krill && isChanging),
  };
}

export const isBlamedFor = (
  survivors: readonly Survivor[],
  { id }: Survivor,
  path: string,
): boolean => survivors.some(({ entries }) => entries.get(path)?.marks[id] !== undefined);

/** The marks of an entry that concern only the survivors. A dirty directory would be merged at a heal. */
export function marksAmong(survivors: readonly Survivor[], brick: Survivor, path: string) {
  const { marks = {}, isDirectory } = brick.entries.get(path) ?? {};
  const keys = [...survivors.map(({ id }) => id), ...(isDirectory ? ['dirty'] : [])];
  return Object.fromEntries(Object.entries(marks).filter(([key]) => keys.includes(key)));
}

function weigh(earlier: readonly Survivor[], survivors: readonly Survivor[], from?: Ip) {
  const earlierOf = (brick: Survivor) => earlier.find(({ node }) => node === brick.node) ?? brick;
  const versionOf = ({ entries }: Survivor, path: string): string => {
    const { gfid, rights, size, hash } = entries.get(path) ?? {};
    return [gfid, rights, size, hash].join();
  };
  const hasMarks = (brick: Survivor, path: string): boolean =>
    Object.keys(marksAmong(survivors, brick, path)).length > 0;
  return {
    survivors,
    from,
    /** A brick that stayed up has the later state. */
    dataBricks: survivors
      .filter(({ isComplete, isArbiter }) => isComplete && !isArbiter)
      .toSorted(
        (a, b) => Number(b.node === from) - Number(a.node === from) || b.uptimeMs - a.uptimeMs,
      ),
    powerCuts: new Map(survivors.map((brick) => [brick, lastPowerCut(brick)])),
    isLasting: (source: Survivor, { path, sink }: Difference): boolean =>
      [source, sink].every((brick) => versionOf(brick, path) === versionOf(earlierOf(brick), path)),
    isMarked: (path: string): boolean =>
      survivors.some((brick) => hasMarks(brick, path) && hasMarks(earlierOf(brick), path)),
  };
}

type Evidence = ReturnType<typeof weigh>;

interface Verdict {
  readonly repair: AreaRepair | null;
  readonly doubts: readonly Doubt[];
  /** The source differs from a sink, perhaps only for a moment. */
  readonly isChanging: boolean;
}

function judgeArea(evidence: Evidence, area: string, paths: readonly string[]): Verdict {
  const { survivors, dataBricks, from } = evidence;
  const blamedPaths = new Map(
    survivors.map((brick) => [
      brick,
      [...new Set(['.', ...paths])].filter((path) => isBlamedFor(survivors, brick, path)),
    ]),
  );
  const isBlamed = (brick: Survivor): boolean => blamedPaths.get(brick)?.length !== 0;
  const compare = (source: Survivor) => {
    const all = survivors.flatMap((sink) =>
      sink === source ? [] : findDifferences(source, sink, paths),
    );
    const isFree = isScratch(area) || source.node === from;
    const unexplained = new Set(
      all.filter((each) => !isFree && !isExplained(evidence, source, each, isBlamed(each.sink))),
    );
    const isCorrupt = (each: Difference) => unexplained.has(each) && differsInContent(source, each);
    const lasting = all.filter((each) => evidence.isLasting(source, each));
    return {
      source,
      corrupt: lasting.filter(isCorrupt),
      differences: lasting.filter((each) => !isCorrupt(each)),
      isSafe: lasting.every((each) => isCorrupt(each) || !unexplained.has(each)),
      isChanging: !all.every(isCorrupt),
    };
  };
  // A brick with a corrupt file differs in it from all others, and each of them only from that one.
  const comparisons = dataBricks
    .map(compare)
    .toSorted((a, b) => a.corrupt.length - b.corrupt.length);
  const chosen =
    comparisons.find(({ source, isSafe }) => !isBlamed(source) && isSafe) ??
    comparisons.find(({ source }) => isScratch(area) || source.node === from);
  if (chosen !== undefined) {
    const { source, corrupt, differences, isChanging } = chosen;
    const overruledPaths = blamedPaths.get(source) ?? [];
    return {
      repair: differences.length > 0 ? { area, source, differences, overruledPaths } : null,
      doubts: corrupt.map(({ path }) => ({ path, cause: 'corrupt', best: source.node })),
      isChanging,
    };
  }
  const best = comparisons.find(({ source }) => !isBlamed(source)) ?? comparisons[0];
  if (best === undefined) {
    const doubt = { path: area, cause: 'only-absent-has-data', best: null } as const;
    return { repair: null, doubts: [doubt], isChanging: false };
  }
  const lackCause = dataBricks.length === 1 ? 'only-absent-has-data' : 'each-lacks-changes';
  const cause = isBlamed(best.source) ? lackCause : 'no-known-cause';
  // Bricks that blame each other, and yet are equal, have all changes.
  const doubts = [...best.differences, ...best.corrupt].map(
    ({ path }): Doubt => ({ path, cause, best: best.source.node }),
  );
  return { repair: null, doubts, isChanging: false };
}

/**
 * Whether a missed write, a failed one or a power cut can have caused a difference. Otherwise the
 * source itself may be damaged, so it may only add to a sink.
 */
function isExplained(
  { powerCuts }: Evidence,
  source: Survivor,
  difference: Difference,
  isSinkBlamed: boolean,
): boolean {
  const { path, sink, wanted, found } = difference;
  const cuts = [source, sink].flatMap((brick) => powerCuts.get(brick) ?? []);
  const isDirty = (entryPath: string): boolean =>
    [source, sink].some(({ entries }) => entries.get(entryPath)?.marks['dirty'] !== undefined);
  if (cuts.some(({ mayHaveHit }) => mayHaveHit(wanted) || mayHaveHit(found))) return true;
  if (differsInContent(source, difference))
    return wanted?.marks[sink.id] !== undefined || isDirty(path);
  const destroysNothing = found === undefined || found.gfid === wanted?.gfid;
  return (
    destroysNothing ||
    isSinkBlamed ||
    isDirty(dirname(path)) ||
    cuts.some(({ isRecent }) => isRecent)
  );
}
