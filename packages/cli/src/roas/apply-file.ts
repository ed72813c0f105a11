import {
  count,
  exitCodes,
  listNames,
  onChange,
  rethrowAs,
  UserError,
  until,
  usageError,
} from '@krillmanager/core';
import { KrillApiError, maxAnnotationLength } from '@krillmanager/krill-api';
import { type FileChange, observeCas } from '@krillmanager/roas/change-cas';
import { mapCas } from '@krillmanager/roas/map-cas';
import { describeComments } from '@krillmanager/roas/plan-roas';
import type { ApplyTarget } from '@krillmanager/roas/ports';
import { compareServed } from '@krillmanager/roas/served-payloads';
import type { BusyContext } from './context.ts';

/**
 * Observes, plans, asks, executes, and requires an empty plan. It does not use `changeCluster`, because
 * it needs nothing of Swarm or GlusterFS, and also runs on a machine that is no node.
 */
export async function applyFile<Payload, Step extends { readonly ca: string }>(
  context: BusyContext,
  target: ApplyTarget,
  change: FileChange<Payload, Step>,
): Promise<number> {
  const { options, log, print, busy } = context;
  const { noun, commentLines } = change;
  busy(`Reading Krill's ${noun}s`);
  const { infos, observed } = await observeCas(target, change);
  const annotation = { author: target.author, message: await checkMessage(context, target) };
  const steps = change.plan(observed);
  if (change.cas.size === 0) log('! the file has no rows, so it removes nothing');
  busy('Reading the repository');
  const wanted = { noun, cas: infos, ...change.wanted(observed) };
  const served = await target.readServed(infos);
  const { surplus, differing, elsewhere, removal } = compareServed(wanted, served, target.hold);
  busy('Checking the effect');
  const { fields, lines, notes } = await change.review(steps, observed, elsewhere);
  const plan = { version: 1, steps, ...fields, removal, notes, commentLines };
  // At least one of the file's CAs publishes in Krill's own repository.
  const isAnyHere = elsewhere.length < infos.size;
  const remarks = [...describeComments(commentLines), ...notes.map((note) => `! ${note}`)];
  const effects = [
    ...lines,
    ...(steps.length > 0 ? remarks : []),
    ...(removal.aboveLimits ? [`! ${describeLoss(removal)}: --yes needs --allow-removal`] : []),
    ...(removal.aboveLimits && isAnyHere && target.holdWarning ? [`! ${target.holdWarning}`] : []),
  ];
  const text = [...steps.flatMap(change.describe), ...effects].join('\n');
  // Without a step, the remarks are only logged: they are no reason to ask for a confirmation.
  if (steps.length === 0) for (const line of remarks) log(line);
  if (options.dryRun) {
    print(plan, `${text || 'nothing to do'}\n`);
    return options.exitCode && text !== '' ? exitCodes.differs : exitCodes.ok;
  }
  if (text !== '') {
    // With --json, standard output has only the result.
    if (options.json) log(text);
    else print(plan, `${text}\n`);
    const titles = steps.flatMap((step) => change.describe(step).slice(0, 1));
    await requireConsent(context, noun, [...titles, ...effects], removal);
  }
  for (const step of steps) {
    await target.beforeChange?.();
    log(`Changing CA ${step.ca} …`);
    busy('Waiting for Krill');
    await change.update(step, annotation).catch(explainRefusal(step.ca));
  }
  const isEqual = async (): Promise<boolean> => {
    await mapCas(
      steps.map(({ ca }) => ca),
      async (ca) => {
        const observedCa = observed.get(ca);
        if (observedCa) observed.set(ca, { ...observedCa, current: await change.read(ca) });
      },
    );
    return change.plan(observed).length === 0;
  };
  // A node's mount may show Krill's new files a moment later.
  if (steps.length > 0)
    await until(isEqual, {
      clock: target.clock,
      timeoutMs: 10_000,
      what: `Krill's ${noun}s to equal the file`,
      hint: 'somebody else may have changed them: run the same command again',
    });
  busy('Waiting for the repository');
  if (isAnyHere)
    await target.awaitServed(wanted, { surplus, isLarge: removal.aboveLimits }, onChange(log));
  const hasChanges = steps.length + differing.length > 0;
  const outcome = `Changed ${count(steps.length, 'CA')}. ${target.describeServed(noun, elsewhere)}`;
  print({ ok: true, ...plan, elsewhere }, `${hasChanges ? outcome : 'Nothing to do.'}\n`);
  return exitCodes.ok;
}

const explainRefusal =
  (ca: string) =>
  (error: unknown): never => {
    if (error instanceof KrillApiError && error.status === 403) {
      throw new UserError(`this login may not change CA ${ca}`, {
        hint: 'use one with the role "roas" for this CA; on a node, "krillmanager users list" shows the roles',
      });
    }
    return rethrowAs(
      `Krill has not confirmed the change of CA ${ca}`,
      'a CA changes as a whole or not at all; run the same command again: it plans what is left',
    )(error);
  };

type Removal = ReturnType<typeof compareServed>['removal'];

function describeLoss({ lost, of, emptiedCas }: Removal): string {
  const emptied = emptiedCas.length > 0 ? `, with all ROAs of ${listNames(emptiedCas)}` : '';
  return `relying parties would lose ${lost} of ${of} payloads${emptied}, which is above the hold's limits`;
}

async function requireConsent(
  { options, confirm }: BusyContext,
  noun: string,
  warnings: readonly string[],
  removal: Removal,
): Promise<void> {
  if (removal.aboveLimits && options.yes && !options.allowRemoval) {
    throw new UserError(describeLoss(removal), {
      hint: 'nothing was changed; if the file is complete, add --allow-removal',
      exitCode: exitCodes.notConfirmed,
    });
  }
  const word = removal.aboveLimits ? 'remove' : 'apply';
  await confirm({ what: `Changing the ${noun}s`, warnings, word });
}

/** @returns --message as Krill will store it. A dry run checks it, too, so a merge request fails early */
async function checkMessage({ options, log }: BusyContext, { api, remedies }: ApplyTarget) {
  if (options.message === undefined) return undefined;
  const keepsMessage = await api
    .keepsAnnotations()
    .catch(rethrowAs('cannot ask Krill whether it keeps a message', remedies.silentKrill));
  if (!keepsMessage) {
    throw usageError(
      '--message needs a Krill with the patch "authors", and this one lacks it',
      'nothing was changed; leave out --message, and use the column "comment" for a ROA',
    );
  }
  const characters = [...options.message.trim().replaceAll(/\s+/g, ' ')];
  if (characters.length === 0) log('! --message is empty, so none is recorded');
  if (characters.length <= maxAnnotationLength) return characters.join('');
  log(`! --message has more than ${maxAnnotationLength} characters, so its middle is left out`);
  // A commit's message has its ticket in the subject, or in a trailer.
  const half = maxAnnotationLength / 2;
  return [...characters.slice(0, half - 1), '…', ...characters.slice(-half)].join('');
}
