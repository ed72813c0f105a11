import { count, exitCodes, parseIp, paths, UserError, usageError } from '@krillmanager/core';
import { damagedDirOf } from '@krillmanager/storage/brick/brick-layout';
import { describeDoubts } from '@krillmanager/storage/survivors/describe-doubt';
import {
  repairSurvivors,
  type SurvivorResult,
} from '@krillmanager/storage/survivors/repair-survivors';
import { hasSurvivors } from '@krillmanager/storage/survivors/running-bricks';
import type { Context } from '../run/context.ts';
import { withSteps } from '../run/run-steps.ts';

const listedCount = 20;

const absentIsBarred =
  'the brick of the absent server is barred from the volume: replace that server, or rebuild its brick';

/** `compare-copies --from`: while a brick is absent, copies the chosen brick's files to running bricks that differ. */
export async function continueFromBrick(context: Context, address: string): Promise<number> {
  const { machine, options, log } = context;
  const from = parseIp(address);
  const bricks = await machine.survivors.find();
  if (!hasSurvivors(bricks))
    throw new UserError('--from needs an absent brick, and a majority of bricks that run', {
      hint: 'if all bricks run, leave out --from. Otherwise see "krillmanager status"',
    });
  if (!bricks.running.has(from))
    throw usageError(
      `${from} has no running brick`,
      `name one of ${[...bricks.running.keys()].join(', ')}`,
    );
  const run = async (request: Parameters<typeof repairSurvivors>[1]): Promise<SurvivorResult> => {
    const result = await repairSurvivors(withSteps(context), request);
    if (result !== null) return result;
    throw new UserError('a running node has a barred brick, or reaches the absent brick', {
      hint: 'see "krillmanager status"',
    });
  };
  const plan = await run({ mayRepair: false, from });
  if (options.dryRun) return report(context, plan);
  // No path needs a copy, but an interrupted run may still owe its reissue. Nothing is confirmed, so `from` is omitted.
  if (plan.due.length === 0) return report(context, await run({ mayRepair: true }));
  log(listDue(plan).trimEnd());
  await context.confirm({
    what: `Continuing from the brick on ${from}`,
    warnings: [
      `${count(plan.due.length, 'path')} on the other bricks will be replaced or removed. Copies stay in ${damagedDirOf(paths.brick)}`,
      "if Krill's data changes, all manifests are reissued",
      ...(plan.losesChanges
        ? [`the changes that ${from} has missed are lost, such as recent ROAs`, absentIsBarred]
        : []),
    ],
    word: 'continue',
  });
  return report(context, await run({ mayRepair: true, from }));
}

const listDue = ({ due }: SurvivorResult): string =>
  due
    .slice(0, listedCount)
    .map(({ node, path }) => `✗ ${path}: the brick on ${node} differs\n`)
    .join('') + (due.length > listedCount ? `… and ${due.length - listedCount} more\n` : '');

function report({ print }: Context, result: SurvivorResult): number {
  const { repaired, due, doubts, losesChanges } = result;
  const ok = due.length === 0 && doubts.length === 0;
  const doubt = describeDoubts(result);
  const lines = [
    ...(doubt === null ? [] : [`✗ ${doubt.what}; ${doubt.todo}`]),
    ...(ok ? [`The running bricks agree. ${count(repaired.length, 'path')} repaired.`] : []),
    ...(losesChanges ? [`! This drops changes. Afterwards, ${absentIsBarred}.`] : []),
  ];
  const differing = [...due, ...doubts.map(({ path }) => ({ path, node: null }))];
  print(
    { ok, mended: repaired, differing, losesChanges },
    listDue(result) + lines.map((line) => `${line}\n`).join(''),
  );
  return ok ? exitCodes.ok : exitCodes.failed;
}
