import type { Answers } from './cluster-status.ts';
import type { HeldLoss, HeldUpdate } from './held-update.ts';
import type { Ip } from './ip.ts';
import { UserError } from './user-error.ts';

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
  const holding = [...answers].flatMap(([ip, { held }]) => (held ? [{ ip, held }] : []));
  const [first] = holding;
  if (first === undefined) return null;
  const all = holding.map(({ held }) => held);
  if (all.some(({ session }) => session !== first.held.session)) {
    throw new UserError('the nodes hold updates of different sessions', {
      hint: 'Krill may have just begun a new session: run the command again',
    });
  }
  const losses = largestOfEach(all.flatMap((held) => held.losses ?? []));
  const [endsAt] = all.flatMap((held) => held.endsAt ?? []).toSorted();
  const review = all.find((held) => held.review)?.review;
  const update = {
    session: first.held.session,
    serial: Math.min(...all.map(({ serial }) => serial)),
    of: Math.max(...all.map(({ of }) => of)),
    removed: Math.max(...all.map(({ removed }) => removed)),
    points: [...new Set(all.flatMap(({ points }) => points))].toSorted(),
    ...(losses.length > 0 && { losses }),
    ...(endsAt !== undefined && { endsAt }),
    ...(review && { review }),
  };
  return { update, nodes: holding.map(({ ip }) => ip) };
}

function largestOfEach(losses: readonly HeldLoss[]): readonly HeldLoss[] {
  const most = new Map<string, HeldLoss>();
  for (const loss of losses) {
    const known = most.get(loss.what);
    if (!known || loss.lost > known.lost) most.set(loss.what, loss);
  }
  return [...most.values()];
}
