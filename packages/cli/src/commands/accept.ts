import {
  describeHeldUpdate,
  exitCodes,
  type HeldTogether,
  heldTogether,
  onChange,
  statusOfAll,
} from '@krillmanager/core';
import { acceptUpdate, awaitServed } from '@krillmanager/plan';
import type { Context } from '../run/context.ts';
import { ownStatus } from '../status/cluster-status.ts';

const shownPoints = 20;

/** Accepts, on all nodes, an update that krillsync holds because it would remove many objects. */
export async function acceptCommand(context: Context): Promise<number> {
  const { machine, options, log, print } = context;
  machine.requireRoot('krillmanager accept');
  const { nodes } = await ownStatus(machine.agents);
  const held = heldTogether(await statusOfAll(nodes, machine.agents));
  const warnings = held === null ? ['Nothing is held.'] : linesOf(held);
  if (held === null || options.dryRun) {
    print({ accepted: false, held: held?.update ?? null }, `${warnings.join('\n')}\n`);
    return exitCodes.ok;
  }
  await context.confirm({ what: 'Accepting this update', warnings, word: 'accept' });
  await acceptUpdate(machine.files, held.update);
  await awaitServed(held.update, machine, {
    nodes,
    hint: 'see "krillmanager status": an update that removes even more is held again',
    progress: onChange(log),
  });
  print({ accepted: true, held: held.update }, 'Accepted: all nodes serve it.\n');
  return exitCodes.ok;
}

const linesOf = ({ update, nodes }: HeldTogether): readonly string[] => [
  `${describeHeldUpdate(update)} (serial ${update.serial}, held on ${nodes.join(', ')})`,
  ...update.points
    .slice(0, shownPoints)
    .map((point) => `all ROAs or all objects of ${point} would vanish`),
];
