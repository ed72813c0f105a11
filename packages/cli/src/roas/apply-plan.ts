import { count, exitCodes, onChange } from '@krillmanager/core';
import { describeUnchecked } from '@krillmanager/roas/check-routes';
import { type Consent, findMissingConsent } from '@krillmanager/roas/consent';
import { executePlan } from '@krillmanager/roas/execute-plan';
import type { OfCa, PayloadKind } from '@krillmanager/roas/payload-kinds';
import { withNewAttempts } from '@krillmanager/roas/plan-again';
import { type FileOrder, type FilePlan, planFile } from '@krillmanager/roas/plan-file';
import type { ApplyTarget } from '@krillmanager/roas/ports';
import { FailureWithResult } from '../render/report-error.ts';
import { canAsk } from '../run/confirm.ts';
import type { BusyContext } from './context.ts';
import {
  describeLeftovers,
  describeLoss,
  describeRemarks,
  describeRoutes,
  planResult,
} from './describe-plan.ts';

/** What the operator has said about a plan: by options, or in a pipeline by lines of the file and by its commit. */
interface Approval {
  readonly message: string | undefined;
  readonly consent: readonly Consent[];
  /** Completes "if that is intended, …". */
  readonly howToConsent: (missing: readonly Consent[]) => string;
}

export function observeAndPlan<Payload extends OfCa, Step extends OfCa>(
  context: BusyContext,
  target: ApplyTarget,
  kind: PayloadKind<Payload, Step>,
  order: FileOrder<Payload>,
): Promise<FilePlan<Payload, Step>> {
  const progress = { busy: context.busy, log: onChange(context.log) };
  return withNewAttempts(() => planFile(kind, order, target, progress), context);
}

/**
 * Prints a plan, asks, and executes it. It does not use `changeCluster`, because it needs nothing of Swarm
 * or GlusterFS, and also runs on a machine that is no node.
 */
export async function applyPlan<Payload extends OfCa, Step extends OfCa>(
  context: BusyContext,
  target: ApplyTarget,
  kind: PayloadKind<Payload, Step>,
  plan: FilePlan<Payload, Step>,
  approval: Approval,
): Promise<number> {
  const { options, log, print, busy } = context;
  const { steps, removal, elsewhere, routeEffect } = plan;
  const result = planResult(plan);
  if (plan.file.cas.size === 0) log('! the file has no rows, so it removes nothing');

  const risks = { endangered: routeEffect?.endangered ?? [], isLargeRemoval: removal.aboveLimits };
  const missing = findMissingConsent(risks, approval.consent);
  const refusal = missing.length > 0 && refusalOf(plan, missing, approval, result);

  const hasDifference = steps.length > 0 || removal.aboveLimits;
  const isHeldHere = removal.aboveLimits && elsewhere.length < plan.observed.size;
  const effects = [
    ...describeRoutes(plan),
    ...describeRemarks(plan),
    ...(removal.aboveLimits ? [`! ${describeLoss(removal)}`] : []),
    ...(isHeldHere && target.holdWarning ? [`! ${target.holdWarning}`] : []),
  ];
  const leftovers = describeLeftovers(kind, plan);
  const unchecked = routeEffect === null ? '' : describeUnchecked(routeEffect);
  const planLines = hasDifference ? [...steps.flatMap(kind.describe), ...effects] : [];
  // Without a difference, the remarks are only logged: they are no reason to ask for a confirmation.
  if (!hasDifference) for (const line of effects) log(line);

  if (options.dryRun) {
    const warnings = leftovers.flatMap(({ what, rows, hint }) => [
      `! ${what}:`,
      ...indented(rows),
      `  ${hint}`,
    ]);
    const text = textOf([...planLines, ...warnings, unchecked]) || 'nothing to do\n';
    const isRefused = refusal && !options.exitCode;
    if (!isRefused || !options.json) print(result, text);
    if (isRefused) throw refusal;
    return options.exitCode && (hasDifference || leftovers.length > 0)
      ? exitCodes.differs
      : exitCodes.ok;
  }

  if (hasDifference) {
    // With --json, standard output has only the result.
    if (options.json) log(planLines.join('\n'));
    else print(result, textOf(planLines));
    if (refusal && (options.yes || !canAsk(options, context.stderr))) throw refusal;
    const titles = steps.flatMap((step) => kind.describe(step).slice(0, 1));
    const word = wordFor(missing, removal.aboveLimits);
    await context.confirm({
      what: `Changing the ${kind.noun}s`,
      warnings: [...titles, ...effects],
      word,
    });
  }
  await executePlan(kind, plan, { author: target.author, message: approval.message }, target, {
    busy,
    log: onChange(log),
  });

  const changed = `Changed ${count(steps.length, 'CA')}.`;
  if (leftovers.length > 0) {
    const findings = leftovers.flatMap(({ what, rows }) => [`${what}:`, ...indented(rows)]);
    if (!options.json && steps.length > 0)
      print(result, `${changed} ${unchecked}`.trim().concat('\n'));
    throw new FailureWithResult(
      `the file is applied, but ${findings.join('\n')}`,
      { ...result, elsewhere },
      {
        hint: leftovers.map(({ hint }) => hint).join('\n  '),
        exitCode: exitCodes.notConverged,
      },
    );
  }
  const hasChanges = steps.length + plan.differing.length > 0;
  const outcome = `${changed} ${target.describeServed(kind.noun, elsewhere)} ${unchecked}`.trim();
  print({ ok: true, ...result, elsewhere }, `${hasChanges ? outcome : 'Nothing to do.'}\n`);
  return exitCodes.ok;
}

const textOf = (lines: readonly string[]): string =>
  lines.map((line) => line && `${line}\n`).join('');

const indented = (lines: readonly string[]): readonly string[] =>
  lines.map((line) => `    ${line}`);

/** On a terminal, a word of its own is the consent. */
function wordFor(missing: readonly Consent[], isLargeRemoval: boolean): string {
  if (missing.some(({ name }) => name === 'allow-invalid')) return 'invalidate';
  return isLargeRemoval ? 'remove' : 'apply';
}

function refusalOf(
  { routeEffect, removal }: Pick<FilePlan<OfCa, OfCa>, 'routeEffect' | 'removal'>,
  missing: readonly Consent[],
  { howToConsent }: Approval,
  result: object,
): FailureWithResult {
  const endangered = routeEffect?.endangered ?? [];
  const reasons = {
    'allow-invalid': `this change makes ${count(endangered.length, 'route')} invalid, and networks that validate drop such routes`,
    'allow-removal': describeLoss(removal),
  };
  const names = new Set(missing.map(({ name }) => name));
  return new FailureWithResult([...names].map((name) => reasons[name]).join('; '), result, {
    hint: `nothing was changed; if that is intended, ${howToConsent(missing)}`,
    exitCode: exitCodes.notConfirmed,
  });
}
