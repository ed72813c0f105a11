import { count, exitCodes } from '@krillmanager/core';
import { compareBricks } from '@krillmanager/storage/compare/compare-bricks';
import type { Difference } from '@krillmanager/storage/compare/count-votes';
import type { Context } from '../run/context.ts';
import { withSteps } from '../run/run-steps.ts';
import { continueFromBrick } from './continue-from-brick.ts';

/** Compares the bricks, and repairs the files in which one differs from all others. */
export async function compareCopiesCommand(context: Context): Promise<number> {
  const { machine, options, print } = context;
  machine.requireRoot('krillmanager compare-copies');
  if (options.from !== undefined) return continueFromBrick(context, options.from);
  const { files, repaired, differing } = await compareBricks(withSteps(context), {
    dryRun: options.dryRun === true,
  });
  const ok = differing.length === 0;
  const unrepaired = differing.map(({ path, odd }) => ({ path, node: odd }));
  const successLine = ok ? `The bricks agree in ${count(files, 'file')}.\n` : '';
  print(
    { ok, files, mended: repaired, differing: unrepaired },
    differing.map(describe).join('') + successLine,
  );
  return ok ? exitCodes.ok : exitCodes.failed;
}

const describe = ({ path, odd }: Difference): string =>
  odd === null
    ? `✗ ${path}: it is not clear which brick is right. Run "krillmanager explain copies-differ"\n`
    : `✗ ${path}: the brick on ${odd} differs from the others\n`;
