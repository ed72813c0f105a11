import type { Ip } from '../base/ip.ts';
import { UserError } from '../base/user-error.ts';
import type { HeldLoss, HeldUpdate } from './held-update.ts';
import type { Answers } from './node-status.ts';

export interface HeldTogether {
  /** An acceptance with these values covers the held update of every node. */
  readonly update: HeldUpdate;
  readonly nodes: readonly Ip[];
}

/**
 * Combines the updates that the nodes hold. Krill may have published more while the nodes checked,
 * so the result has the oldest serial and the largest removal.
 *
 * @returns null if no update is held.
 * @throws UserError if the held updates belong to different sessions.
 */
export function heldTogether(answers: Answers): HeldTogether | null {
  const holders = [...answers].flatMap(([ip, { held }]) => (held ? [{ ip, held }] : []));
  const [first] = holders;
  if (first === undefined) return null;
  const updates = holders.map(({ held }) => held);
  if (updates.some(({ session }) => session !== first.held.session)) {
    throw new UserError('the nodes hold updates of different sessions', {
      hint: 'Krill may have just begun a new session: run the command again',
    });
  }
  const losses = largestOfEach(updates.flatMap((held) => held.losses ?? []));
  const [endsAt] = updates.flatMap((held) => held.endsAt ?? []).toSorted();
  const review = updates.find((held) => held.review)?.review;
  const update = {
    session: first.held.session,
    serial: Math.min(...updates.map(({ serial }) => serial)),
    of: Math.max(...updates.map(({ of }) => of)),
    removed: Math.max(...updates.map(({ removed }) => removed)),
    points: [...new Set(updates.flatMap(({ points }) => points))].toSorted(),
    ...(losses.length > 0 && { losses }),
    ...(endsAt !== undefined && { endsAt }),
    ...(review && { review }),
  };
  return { update, nodes: holders.map(({ ip }) => ip) };
}

function largestOfEach(losses: readonly HeldLoss[]): readonly HeldLoss[] {
  const largestByKind = new Map<string, HeldLoss>();
  for (const loss of losses) {
    const largestLoss = largestByKind.get(loss.what);
    if (!largestLoss || loss.lost > largestLoss.lost) largestByKind.set(loss.what, loss);
  }
  return [...largestByKind.values()];
}
