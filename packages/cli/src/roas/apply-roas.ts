import {
  type ClusterSettings,
  comparesWithBgp,
  count,
  exitCodes,
  messageBytes,
  messageOf,
  UserError,
  until,
  usageError,
  withinResources,
} from '@krillmanager/core';
import type { Context } from '../run/context.ts';
import { type BgpCheck, checkBgp, describeBgp, notChecked } from './check-bgp.ts';
import { warnOfOwnAddresses } from './own-addresses.ts';
import {
  describeComments,
  describeStep,
  type ObservedCa,
  type ObservedCas,
  planRoas,
  type RoaStep,
  stepTitle,
  updateOf,
} from './plan-roas.ts';
import { readRoas } from './read-roas.ts';
import type { RoaFile } from './roa-rows.ts';
import { awaitRoas, compareServed, type WantedRoas } from './served-roas.ts';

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
  const notes = await warnOfOwnAddresses(here, settings, machine.network.resolve);
  const plan = { version: 1, steps, bgp, removal, notes, commentLines: file.commentLines };
  const loss = `relying parties would lose ${removal.lost} of ${removal.of} payloads, which is above the hold's limits`;
  const comments = describeComments(file);
  const effects = [
    ...(steps.length > 0 ? comments : []),
    ...bgp.flatMap((check) => describeBgp(check).map((line) => `BGP, CA ${check.ca}: ${line}`)),
    ...notes.map((note) => `! ${note}`),
    ...(removal.aboveLimits ? [`! ${loss}: --yes needs --allow-removal`] : []),
  ];
  const text = [...steps.flatMap(describeStep), ...effects].join('\n');
  if (steps.length === 0) for (const line of comments) say(line);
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
      lost: [...steps.map(stepTitle), ...effects],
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
  if (elsewhere.length < observed.size) await awaitRoas(context, { ...wanted, observed }, surplus);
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

async function observeCas({ machine }: Context, { rows }: RoaFile): Promise<ObservedCas> {
  const { api, data: openData } = machine.roaSources();
  const data = await openData();
  const silent = (cause: unknown): never => {
    throw new UserError(`cannot ask Krill for its CAs: ${messageOf(cause)}`, {
      hint: 'see "krillmanager status", then run the same command again',
      cause,
    });
  };
  const named = new Set(rows.map(({ ca }) => ca));
  const observed = new Map<string, ObservedCa>();
  for (const ca of named.intersection(new Set(await api.cas().catch(silent)))) {
    const { ipv4, ipv6 } = (await api.ca(ca).catch(silent)).resources;
    observed.set(ca, {
      present: await readRoas(data, ca),
      holds: withinResources(`${ipv4},${ipv6}`),
    });
  }
  return observed;
}

function requireOneCall(step: RoaStep, settings: ClusterSettings): void {
  const bytes = Buffer.byteLength(JSON.stringify(updateOf(step)));
  const limit = messageBytes(settings).api;
  if (bytes <= limit) return;
  throw usageError(
    `the change of CA ${step.ca} has ${bytes} bytes, and Krill takes ${limit} in one call`,
    'nothing was changed; raise post_limit_api in krill.settings',
  );
}

async function checkRoutes(
  { machine }: Context,
  steps: readonly RoaStep[],
  { observed, settings }: WantedRoas,
) {
  const checks: (BgpCheck & { readonly ca: string })[] = [];
  for (const step of steps) {
    const ca = observed.get(step.ca);
    if (ca === undefined || step.added.length + step.removed.length === 0) continue;
    const check = comparesWithBgp(settings)
      ? await checkBgp(step, ca, machine.roaSources().api)
      : notChecked('krill.bgp is off');
    checks.push({ ca: step.ca, ...check });
  }
  return checks;
}

async function updateCa({ machine, say }: Context, step: RoaStep): Promise<void> {
  say(`Changing CA ${step.ca} …`);
  const { api } = machine.roaSources();
  await api.updateRoas(step.ca, updateOf(step)).catch((cause: unknown) => {
    throw new UserError(
      `Krill has not confirmed the change of CA ${step.ca}: ${messageOf(cause)}`,
      {
        hint: 'a CA changes as a whole or not at all; run the same command again: it plans what is left',
        cause,
      },
    );
  });
}
