/**
 * Decides from which running brick the others are repaired while a brick is absent (docs/adr/0043).
 *
 * Terms:
 * - Area: a top directory of the volume. Krill's state is one area.
 * - A brick blames another if it has a mark (a `trusted.afr` attribute) against it: the other has
 *   missed a change. Marks on derived names, such as Krill's tasks, do not count.
 * - Source: the one brick from which an area is repaired. The other running bricks (survivors) are its sinks.
 * - Survey: a listing of all survivors. In a difference, `wanted` is the source's entry and `found` the sink's.
 *
 * Invariant: a source has all accepted changes of its area, unless the operator names it. An accepted
 * change is on a majority of the bricks, which have marked the others. The survivors are a majority,
 * too. So a complete brick that no survivor blames has missed none. It may still be damaged, so
 * `judge-difference.ts` rules on each name.
 */
import { type Ip, onVolume } from '@krillmanager/core';
import { areaOf, isExpendable, isScratch } from '../brick/name-kinds.ts';
import { type Comparison, judgeDifference, type Ruling } from './judge-difference.ts';
import {
  compareWithSource,
  type Difference,
  isBlamedFor,
  lacksChangeAt,
  type Survivor,
} from './survivor.ts';

export interface AreaRepair {
  readonly area: string;
  readonly source: Survivor;
  /** What the source has lost, and gets back from a sink. These are copied before any difference. */
  readonly restorations: readonly Difference[];
  readonly differences: readonly Difference[];
  /** Entries in which a sink has a mark against the source. */
  readonly overruledPaths: readonly string[];
  /** The source lacks accepted changes. */
  readonly losesChanges: boolean;
}

/** A difference that the evidence does not decide. */
export interface UnresolvedDifference {
  readonly path: string;
  readonly cause:
    | 'each-lacks-changes'
    | 'only-absent-has-data'
    | 'no-known-cause'
    | 'corrupt'
    | 'damaged';
}

/** The files that a complete brick with content has in the doubtful areas, and another brick lacks. */
export interface Holding {
  readonly node: Ip;
  /** No survivor blames it, so it has missed no change. Its disk may still have lost a file. */
  readonly isUnblamed: boolean;
  readonly fileCount: number;
  readonly newest: { readonly path: string; readonly modifiedMs: number } | null;
}

export interface RepairPlan {
  readonly repairs: readonly AreaRepair[];
  readonly doubts: readonly UnresolvedDifference[];
  /** For the operator's choice. Empty without a doubt. */
  readonly holdings: readonly Holding[];
  /** Entries with marks between the survivors, in areas that are equal. These marks are outdated. */
  readonly outdatedPaths: readonly string[];
  /** No area needs a repair or a decision. So each survivor has all accepted changes. */
  readonly isAgreed: boolean;
  /** Krill's area has no difference left that a repair would remove, not even a new one. */
  readonly isKrillEqual: boolean;
}

/**
 * A change reaches the bricks at different moments. So only what two surveys show alike counts.
 * @param from the operator's choice, for where the evidence does not decide
 */
export function planRepair(
  earlierSurvey: readonly Survivor[],
  survivors: readonly Survivor[],
  from?: Ip,
): RepairPlan {
  const evidence = gatherEvidence(earlierSurvey, survivors, from);
  const paths = new Set(survivors.flatMap(({ entries }) => [...entries.keys()]));
  const areas = [...Map.groupBy(paths, areaOf)].map(([area, areaPaths]) => ({
    area,
    areaPaths,
    ...judgeArea(evidence, area, areaPaths),
  }));
  const isEqual = ({ repair, doubts }: (typeof areas)[number]): boolean =>
    repair === null && doubts.every(({ cause }) => cause === 'corrupt');
  const isAgreed = areas.every(isEqual);
  // The marks of the root count for every area.
  const equalAreas = areas.filter((each) => (each.area === '.' ? isAgreed : isEqual(each)));
  const doubtfulPaths = areas.flatMap(({ doubts, areaPaths }) =>
    doubts.length > 0 ? areaPaths : [],
  );
  return {
    repairs: areas.flatMap(({ repair }) => repair ?? []),
    doubts: areas.flatMap(({ doubts }) => doubts),
    holdings: (doubtfulPaths.length > 0 ? evidence.dataBricks : []).map((brick) =>
      holdingOf(brick, survivors, doubtfulPaths),
    ),
    outdatedPaths: equalAreas.flatMap(({ areaPaths }) => areaPaths.filter(evidence.isMarked)),
    isAgreed,
    isKrillEqual: !areas.some(({ area, isChanging }) => area === onVolume.krill && isChanging),
  };
}

/** The marks of an entry that concern only the survivors. A dirty directory would be merged at a heal. */
export function marksAmong(survivors: readonly Survivor[], brick: Survivor, path: string) {
  const { marks = {}, isDirectory } = brick.entries.get(path) ?? {};
  const keys = [...survivors.map(({ id }) => id), ...(isDirectory ? ['dirty'] : [])];
  return Object.fromEntries(Object.entries(marks).filter(([key]) => keys.includes(key)));
}

function gatherEvidence(
  earlierSurvey: readonly Survivor[],
  survivors: readonly Survivor[],
  from?: Ip,
) {
  const earlierOf = (brick: Survivor) =>
    earlierSurvey.find(({ node }) => node === brick.node) ?? brick;
  const hasMarks = (brick: Survivor, path: string): boolean =>
    Object.keys(marksAmong(survivors, brick, path)).length > 0;
  return {
    survivors,
    from,
    dataBricks: survivors.filter(({ isComplete, isArbiter }) => isComplete && !isArbiter),
    earlierOf,
    isMarked: (path: string): boolean =>
      survivors.some((brick) => hasMarks(brick, path) && hasMarks(earlierOf(brick), path)),
  };
}

type Evidence = ReturnType<typeof gatherEvidence>;

interface Verdict {
  readonly repair: AreaRepair | null;
  readonly doubts: readonly UnresolvedDifference[];
  /** The source differs from a sink, perhaps only for a moment. */
  readonly isChanging: boolean;
}

function judgeArea(evidence: Evidence, area: string, paths: readonly string[]): Verdict {
  const { survivors, dataBricks, from } = evidence;
  const markedPaths = [...new Set(['.', ...paths])];
  const blamedBricks = survivors.filter((brick) =>
    markedPaths.some((path) => lacksChangeAt(survivors, brick, path)),
  );
  const candidates = dataBricks
    .map((source) => {
      const comparison = { survivors, source, blamedBricks, isChosen: source.node === from };
      return tryAsSource(evidence, comparison, paths);
    })
    .toSorted((a, b) => a.costs.map((cost, at) => cost - (b.costs[at] ?? 0)).find(Boolean) ?? 0);
  const unblamedCandidates = candidates.filter(({ source }) => !blamedBricks.includes(source));
  // A blamed brick may be the source only by the operator's choice, or in a scratch area, which its writers renew.
  const bestCandidate =
    unblamedCandidates.find(({ doubtful }) => doubtful.length === 0) ??
    candidates.find(
      ({ source, doubtful }) => doubtful.length === 0 && (isScratch(area) || source.node === from),
    );
  if (bestCandidate !== undefined) {
    const { source, corrupt, restorations, differences, overruledPaths, isChanging } =
      bestCandidate;
    const losesChanges = blamedBricks.includes(source) && !isScratch(area);
    const isDue = differences.length + restorations.length > 0;
    return {
      repair: isDue
        ? { area, source, restorations, differences, overruledPaths, losesChanges }
        : null,
      doubts: corrupt.map(({ path }) => ({ path, cause: 'corrupt' })),
      isChanging,
    };
  }
  const blockedSource =
    candidates.find(({ source }) => source.node === from) ?? unblamedCandidates[0];
  const cause = dataBricks.length > 1 ? 'each-lacks-changes' : 'only-absent-has-data';
  // Bricks that blame each other, and yet are equal, have all changes.
  const doubts =
    blockedSource?.doubtful ??
    (candidates[0]?.lasting ?? [{ path: area }]).map(
      ({ path }): UnresolvedDifference => ({ path, cause }),
    );
  return { repair: null, doubts, isChanging: false };
}

/** What it would mean to repair an area from this brick. */
function tryAsSource(evidence: Evidence, comparison: Comparison, paths: readonly string[]) {
  const { survivors, source, isChosen } = comparison;
  const allDifferences = survivors.flatMap((sink) =>
    sink === source ? [] : compareWithSource(source, sink, paths, evidence.earlierOf),
  );
  const rulings = new Map(
    allDifferences.map((each) => [
      each,
      isScratch(each.path) ? 'follow' : judgeDifference(comparison, each),
    ]),
  );
  const lasting = allDifferences.filter(({ isLasting }) => isLasting);
  // One sink is enough to restore a name. The others are judged again afterwards.
  const restorations = new Map(
    lasting.filter((each) => rulings.get(each) === 'restore').map((each) => [each.path, each]),
  );
  const withRuling = (ruling: Ruling) =>
    lasting.filter((each) => rulings.get(each) === ruling && !restorations.has(each.path));
  const isSinkLater = ({ wanted, found }: Difference): boolean =>
    found !== undefined &&
    (wanted === undefined
      ? source.powerCut.mayHaveHit(found)
      : wanted.gfid !== found.gfid && wanted.modifiedMs < found.modifiedMs);
  const overruledPaths = [...new Set(['.', ...paths])].filter((path) =>
    isBlamedFor(survivors, source, path),
  );
  return {
    source,
    overruledPaths,
    lasting,
    restorations: [...restorations.values()],
    differences: withRuling('follow'),
    corrupt: withRuling('corrupt'),
    doubtful: [
      ...withRuling('damaged').map(
        ({ path }): UnresolvedDifference => ({ path, cause: 'damaged' }),
      ),
      ...withRuling('doubt').map(
        ({ path }): UnresolvedDifference => ({ path, cause: 'no-known-cause' }),
      ),
    ],
    isChanging: allDifferences.some((each) => rulings.get(each) !== 'corrupt'),
    /** Ranks the candidates: the first cost that differs decides. Boot order plays no part. */
    costs: [
      Number(!isChosen),
      // A brick with a corrupt file differs in it from all others, and each of them only from that one.
      withRuling('corrupt').length,
      // Prefer a brick that has not even missed a derived name.
      Number(overruledPaths.length > 0),
      // A brick that stayed up has the later state.
      Number(source.powerCut.isRecent),
      lasting.filter(isSinkLater).length,
      lasting.filter(({ wanted }) => wanted === undefined).length,
    ],
  };
}

function holdingOf(brick: Survivor, survivors: readonly Survivor[], paths: readonly string[]) {
  const files = paths.flatMap((path) => {
    const { gfid, hash, isDirectory, size, modifiedMs = 0 } = brick.entries.get(path) ?? {};
    const isLacking = ({ entries, isArbiter }: Survivor): boolean =>
      entries.get(path)?.gfid !== gfid || (!isArbiter && entries.get(path)?.hash !== hash);
    const isKept = size !== undefined && size > 0 && !isDirectory && !isExpendable(path);
    return isKept && survivors.some(isLacking) ? { path, modifiedMs } : [];
  });
  const [newest = null] = files.toSorted((a, b) => b.modifiedMs - a.modifiedMs);
  const isUnblamed = !['.', ...paths].some((path) => lacksChangeAt(survivors, brick, path));
  return { node: brick.node, isUnblamed, fileCount: files.length, newest };
}
