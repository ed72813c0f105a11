import type { Ip } from '@krillmanager/core';

/**
 * What a brick stores for each other brick. `own` only rises, and only after the other has seen it. So
 * a brick whose `own` is below the other's `seen` was reverted, however long ago (docs/adr/0035).
 */
export interface Stamps {
  readonly own: number;
  readonly seen: number;
}

/** Of a brick that has not met the other one yet. */
export const noStamps: Stamps = { own: 0, seen: 0 };

interface Brick {
  /** Its glusterd has not started yet. */
  readonly isBooting: boolean;
  /** It is complete, and no arbiter. */
  readonly hasData: boolean;
}

export interface StampAnswer extends Stamps, Brick {
  /** It has changes that the asking brick lacks. */
  readonly isAhead: boolean;
}

export interface Meeting {
  readonly ip: Ip;
  readonly ours: Stamps;
  readonly theirs: StampAnswer;
}

const wentBack = ({ own }: Stamps, { seen }: Stamps): boolean => own > 0 && own < seen;

interface Judge extends Brick {
  /** Some brick has not answered. */
  readonly lacksAnswer: boolean;
  readonly nowMs: number;
}

export function judgeStamps(
  meetings: readonly Meeting[],
  { hasData, isBooting, lacksAnswer, nowMs }: Judge,
) {
  const newer = meetings.filter(({ ours, theirs }) => wentBack(ours, theirs));
  const older = meetings.filter(
    (each) => wentBack(each.theirs, each.ours) && !newer.includes(each),
  );
  const isAlone = meetings.every((each) => older.includes(each) || !each.theirs.hasData);
  // If a brick boots beside a running one, its changes are from the time of its snapshot.
  const wentOn = older.filter(
    ({ theirs }) => theirs.isAhead && (!theirs.isBooting || (isBooting && isAlone)),
  );
  // Two histories cannot be merged. So a brick gives way if the others have gone on without it.
  const isAtRisk = isAlone && (hasData ? wentOn : older).length > 0;
  const isOutvoted = isAtRisk && !lacksAnswer;
  const next = (meeting: Meeting): Stamps => {
    const { ours, theirs } = meeting;
    // It looks reverted, so the others heal it.
    if (isOutvoted) return { own: 1, seen: theirs.own };
    // Whether it was outvoted is not known until the third brick answers.
    if (isAtRisk) return ours;
    const rises = ours.own === 0 || ours.own === theirs.seen;
    return { own: rises ? Math.max(theirs.seen + 1, nowMs) : ours.own, seen: theirs.own };
  };
  const toHeal = hasData && !isAtRisk ? older.filter((each) => !wentOn.includes(each)) : [];
  return {
    /** The bricks that have to be healed from this one. */
    toHeal: toHeal.map(({ ip }) => ip),
    /** Another brick has yet to mark this one. */
    isReverted: isOutvoted || newer.length > 0,
    /** The others may overwrite data that only this brick has. */
    isAtRisk: isAtRisk && hasData,
    stamps: Object.fromEntries(meetings.map((each) => [each.ip, next(each)])),
  };
}
