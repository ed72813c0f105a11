import {
  type ClusterSettings,
  count,
  exitCodes,
  listNames,
  UserError,
  until,
} from '@krillmanager/core';
import { checkRoutes, observeCas, requireOneCall, updateCa } from '@krillmanager/roas/change-cas';
import { describeBgp } from '@krillmanager/roas/check-bgp';
import { warnOfAspas } from '@krillmanager/roas/listed-aspas';
import { warnOfOwnAddresses } from '@krillmanager/roas/own-addresses';
import { describeComments, describeStep, planRoas, stepTitle } from '@krillmanager/roas/plan-roas';
import type { RoaFile } from '@krillmanager/roas/roa-rows';
import { awaitRoas, compareServed } from '@krillmanager/roas/served-roas';
import { ownAddressIn } from '../init/parse-options.ts';
import type { Context } from '../run/context.ts';

/**
 * Observes, plans, asks, executes, and requires an empty plan. It does not use `changeCluster`, because
 * it needs nothing of Swarm or GlusterFS, and every agent would load its steps.
 * @param ready is awaited before each change
 */
export async function applyRoas(
  context: Context,
  file: RoaFile,
  settings: ClusterSettings,
  ready?: () => Promise<void>,
): Promise<void> {
  const { machine, options, say, print } = context;
  let observed = await observeCas(context, file);
  const steps = planRoas(file, observed);
  for (const step of steps) requireOneCall(step, settings);
  if (file.rows.length === 0) say('! the file has no rows, so it removes nothing');
  const wanted = { rows: file.rows, observed, settings };
  const { surplus, differing, elsewhere, removal } = await compareServed(context, wanted);
  const bgp = await checkRoutes(context, steps, wanted);
  const here = steps.filter(({ ca }) => !elsewhere.includes(ca));
  const notes = [
    ...(await warnOfOwnAddresses(here, settings, machine.network.resolve)),
    ...(await warnOfAspas(file.aspas ?? [], [...observed.keys()], machine)),
  ];
  const plan = { version: 1, steps, bgp, removal, notes, commentLines: file.commentLines };
  const emptied =
    removal.emptiedCas.length > 0 ? `, with all ROAs of ${listNames(removal.emptiedCas)}` : '';
  const loss = `relying parties would lose ${removal.lost} of ${removal.of} payloads${emptied}, which is above the hold's limits`;
  const comments = describeComments(file);
  const warnings = notes.map((note) => `! ${note}`);
  const effects = [
    ...(steps.length > 0 ? comments : []),
    ...bgp.flatMap((check) => describeBgp(check).map((line) => `BGP, CA ${check.ca}: ${line}`)),
    ...(steps.length > 0 ? warnings : []),
    ...(removal.aboveLimits ? [`! ${loss}: --yes needs --allow-removal`] : []),
  ];
  const text = [...steps.flatMap(describeStep), ...effects].join('\n');
  // Without a change, these are no reason to ask.
  if (steps.length === 0) for (const line of [...comments, ...warnings]) say(line);
  if (options.dryRun) return print(plan, `${text || 'nothing to do'}\n`);
  if (text !== '') {
    say(text);
    if (removal.aboveLimits && options.yes && !options.allowRemoval) {
      throw new UserError(loss, {
        hint: 'nothing was changed; if the file is complete, add --allow-removal',
        exitCode: exitCodes.notConfirmed,
      });
    }
    const word = removal.aboveLimits ? 'remove' : 'apply';
    await context.confirm({
      what: 'Changing the ROAs',
      warnings: [...steps.map(stepTitle), ...effects],
      word,
    });
  }
  for (const step of steps) {
    await ready?.();
    await updateCa(context, step);
  }
  const isEqual = async (): Promise<boolean> => {
    observed = await observeCas(context, file);
    return planRoas(file, observed).length === 0;
  };
  // This node's mount may show Krill's new files a moment later.
  if (steps.length > 0)
    await until(isEqual, {
      clock: machine.clock,
      timeoutMs: 10_000,
      what: "Krill's ROAs to equal the file",
      hint: 'somebody else may have changed them: run the same command again',
    });
  if (elsewhere.length < observed.size) {
    const self = ownAddressIn(settings.nodes, machine.addresses());
    await awaitRoas(context, { ...wanted, observed }, surplus, self);
  }
  const served =
    elsewhere.length === 0
      ? 'The nodes serve these ROAs.'
      : `This cluster does not serve ${elsewhere.join(', ')}: "krillmanager audit" shows what is published.`;
  const isNews = steps.length + differing.length > 0;
  print(
    { ok: true, ...plan, elsewhere },
    isNews ? `Changed ${count(steps.length, 'CA')}. ${served}\n` : 'Nothing to do.\n',
  );
}
