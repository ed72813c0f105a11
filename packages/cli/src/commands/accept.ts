import { httpAgents, openMachine } from '@krillmanager/agent';
import {
  type Agents,
  type Answers,
  awaitServed,
  describeHeldUpdate,
  type HeldLoss,
  type HeldUpdate,
  type Ip,
  onChange,
  onVolume,
  readableToAll,
  statusOfAll,
  UserError,
} from '@krillmanager/core';
import { requireRoot } from '@krillmanager/host';
import { confirm } from '../confirm.ts';
import type { Options } from '../given-options.ts';
import { print, say } from '../render/write-text.ts';
import { ownStatus } from '../status/cluster-status.ts';

const shownPoints = 20;

/** Accepts, on all nodes, an update that krillsync holds because it would remove many objects. */
export async function acceptCommand(options: Options): Promise<number> {
  requireRoot('krillmanager accept');
  const { json } = options;
  const agents = httpAgents();
  const held = await heldBy(agents);
  const lost = held === null ? ['Nothing is held.'] : linesOf(held);
  if (held === null || options.dryRun) {
    print(json, { accepted: false, held: held?.update ?? null }, `${lost.join('\n')}\n`);
    return 0;
  }
  await confirm({ what: 'Accepting this update', lost, word: 'accept' }, options);
  const { files, clock } = openMachine();
  // krillsync on every node checks this file once a second.
  await files.write(onVolume.accepted, JSON.stringify(held.update), readableToAll);
  await awaitServed(
    held.update,
    { files, clock, agents },
    {
      nodes: (await ownStatus(agents)).nodes,
      hint: 'see "krillmanager status": an update that removes even more is held again',
      progress: onChange(say),
    },
  );
  print(json, { accepted: true, held: held.update }, 'Accepted: all nodes serve it.\n');
  return 0;
}

const heldBy = async (agents: Agents): Promise<HeldTogether | null> =>
  heldTogether(await statusOfAll((await ownStatus(agents)).nodes, agents));

const linesOf = ({ update, nodes }: HeldTogether): readonly string[] => [
  `${describeHeldUpdate(update)} (held on ${nodes.join(', ')})`,
  ...update.points.slice(0, shownPoints).map((point) => `all objects of ${point}`),
];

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
  const losses = mostOfEach(all.flatMap((held) => held.losses ?? []));
  const [endsAt] = all.flatMap((held) => held.endsAt ?? []).toSorted();
  const update = {
    session: first.held.session,
    serial: Math.min(...all.map(({ serial }) => serial)),
    of: Math.max(...all.map(({ of }) => of)),
    removed: Math.max(...all.map(({ removed }) => removed)),
    points: [...new Set(all.flatMap(({ points }) => points))].toSorted(),
    ...(losses.length > 0 && { losses }),
    ...(endsAt !== undefined && { endsAt }),
  };
  return { update, nodes: holding.map(({ ip }) => ip) };
}

function mostOfEach(losses: readonly HeldLoss[]): readonly HeldLoss[] {
  const most = new Map<string, HeldLoss>();
  for (const loss of losses) {
    const known = most.get(loss.what);
    if (!known || loss.lost > known.lost) most.set(loss.what, loss);
  }
  return [...most.values()];
}
