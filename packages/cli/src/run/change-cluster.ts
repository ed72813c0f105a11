import { exitCodes, NodeErrors, roleOf, UserError } from '@krillmanager/core';
import {
  type CommandScope,
  converge,
  type Desired,
  describe,
  destructiveSteps,
  type Execution,
  type Observed,
  observe,
  type Plan,
  questionsOf,
  reviewPlan,
  type Step,
} from '@krillmanager/plan';
import { requireOwnAddress } from '../configuration/current-settings.ts';
import { recordChangedKeys } from '../events/record-command.ts';
import { planText, stepsText, withoutSecrets } from '../render/plan-text.ts';
import { withTicker } from '../render/ticker.ts';
import { awaitLeader } from './await-leader.ts';
import type { Context } from './context.ts';
import { askJoinSecrets, knownJoinSecrets } from './join-secrets.ts';
import type { Stream } from './machine.ts';
import { refuseReinstalled } from './refuse-reinstalled.ts';
import { runPlan } from './run-plan.ts';
import { takeLock } from './take-lock.ts';

export interface ClusterCommand {
  readonly name: string;
  /** The part of the desired cluster to apply. */
  readonly scope: CommandScope;
  /** The same on a mirror, if the command is for mirrors. */
  readonly mirrorScope?: CommandScope;
  readonly desired: () => Promise<Desired>;
  /** Waits for what the plan needs. It changes nothing: every change is a step of the plan. */
  readonly before?: (desired: Desired, inspect: () => Promise<Observed>) => Promise<void>;
  /** Fields that --dry-run --json prints beside the plan. */
  readonly planFields?: object;
  /** Asks the command's own question, once, after the first plan was printed. */
  readonly confirm?: () => Promise<void>;
  /** The destructive steps that `confirm` covers. Any others get a question of their own. */
  readonly isConfirmed?: (step: Step) => boolean;
  /** Gets a failure that does not end the plan. */
  readonly warn?: Execution['warn'];
  /** Prints the result. @param steps how many were done */
  readonly finish: (desired: Desired, steps: number, context: Context) => Promise<void> | void;
}

/**
 * Runs every command that changes the cluster. It observes, plans, prints, executes and observes
 * again. The second plan must be empty. With --dry-run it only checks, and prints the plan.
 * @throws NodeErrors with all findings if the servers are not ready
 */
export async function changeCluster(caller: Context, command: ClusterCommand): Promise<number> {
  const { name } = command;
  caller.machine.requireRoot(`krillmanager ${name}`);
  await requireOwnAddress(caller.machine);
  // Wrong usage is reported without taking the lock.
  const desiredBeforeLock = await command.desired();
  const role = roleOf(desiredBeforeLock.settings);
  const scope = { member: command.scope, mirror: command.mirrorScope }[role];
  if (scope === undefined) throw new Error(`"${name}" has no plan for a ${role}`);
  const context =
    role === caller.machine.role ? caller : { ...caller, machine: caller.machine.inRole(role) };
  const { machine, options, log } = context;
  for (const warning of desiredBeforeLock.certificate?.warnings ?? []) log(`! ${warning}`);
  const check = (observed: Observed, desired: Desired): void => {
    refuse(scope.check(observed, desired));
    for (const warning of scope.warnings?.(observed, desired) ?? []) log(`! ${warning}`);
  };
  if (options.dryRun) {
    const observed = await observeWithSecrets(context, desiredBeforeLock, scope);
    check(observed, desiredBeforeLock);
    const plan = scope.plan(observed, desiredBeforeLock);
    const review = reviewOf(plan, observed, desiredBeforeLock);
    context.print(
      { ...plan, ...review, ...command.planFields },
      planText(plan, review, machine.stdout),
    );
    return exitCodes.ok;
  }
  const lock = await takeLock(`krillmanager ${name}`, machine);
  try {
    // Computed again under the lock, because another command may have changed the cluster before.
    const desired = await command.desired();
    const inspect = (): Promise<Observed> => observeCluster(context, desired, scope);
    await command.before?.(desired, inspect);
    const firstObservations = [await observeWithSecrets(context, desired, scope)];
    let confirmation: Promise<void> | undefined;
    const { done, left: rest } = await converge({
      scope,
      desired,
      observe: async () => firstObservations.pop() ?? inspect(),
      check: (observed) => check(observed, desired),
      run: async (plan, observed) => {
        const review = reviewOf(plan, observed, desired);
        if (!options.json) machine.stderr.write(planText(plan, review, machine.stderr));
        confirmation ??= command.confirm?.();
        await confirmation;
        await requireConsent(
          context,
          plan.steps.filter((step) => !command.isConfirmed?.(step)),
        );
        await recordChangedKeys(context, name, review?.changes ?? []);
        await runPlan(context, plan, lock, {
          desired,
          joinSecrets: observed.joinSecrets,
          ...(command.warn && { warn: command.warn }),
        });
      },
    });
    requireEmpty(rest, machine.stderr);
    await command.finish(desired, done, context);
    return exitCodes.ok;
  } finally {
    await lock.release();
  }
}

/** Null for an empty plan, whose JSON scripts may compare as a whole. */
const reviewOf = (plan: Plan, observed: Observed, desired: Desired) =>
  plan.steps.length === 0 ? null : withoutSecrets(reviewPlan(plan, observed, desired));

async function observeWithSecrets(
  context: Context,
  desired: Desired,
  scope: CommandScope,
): Promise<Observed> {
  const observed = await observeCluster(context, desired, scope);
  const hasAsked = await askJoinSecrets(context, scope.check(observed, desired));
  return hasAsked ? observeCluster(context, desired, scope) : observed;
}

/** Observes the whole cluster. That takes long if a server is down, also in a command without a ticker. */
const observeCluster = (
  baseContext: Context,
  { self, nodes, settings }: Desired,
  { lost, observesFinish, needsAgentsExcept }: CommandScope,
): Promise<Observed> =>
  withTicker(baseContext, async (context) => {
    const { machine, log } = context;
    const joinSecrets = await knownJoinSecrets(context);
    // Only `recover` has `lost` nodes. It is not refused, because it repairs a Swarm that can never elect a leader.
    const refuseHopeless = async () => (lost ? undefined : refuseReinstalled(machine));
    if (machine.role === 'member') await awaitLeader(machine, log, refuseHopeless);
    return observe({
      ports: machine,
      self,
      nodes,
      joinSecrets,
      ...(lost && { lost }),
      ...(observesFinish && { observesFinish }),
      ...(needsAgentsExcept && { needsAgentsExcept }),
      ownFacts: () => machine.facts(settings.release),
    });
  });

export function refuse(findings: readonly UserError[]): void {
  if (findings.length === 0) return;
  const isUsageError = findings.some(({ exitCode }) => exitCode === exitCodes.usage);
  const why = isUsageError
    ? 'the cluster cannot take this configuration'
    : 'the servers are not ready';
  throw new NodeErrors(`${why}; nothing was changed`, findings);
}

/** @throws UserError (exit 5) if steps are left, after it has printed them */
export function requireEmpty(rest: Plan, stderr: Stream): void {
  if (rest.steps.length === 0) return;
  stderr.write(stepsText(rest, stderr));
  throw new UserError(`${rest.steps.length} steps are still needed after all steps were done`, {
    hint: 'run the same command again; if they stay, see "krillmanager status"',
    exitCode: exitCodes.notConverged,
  });
}

/**
 * Shows what these steps remove and asks for a confirmation.
 * @throws UserError (exit 3) if it is not confirmed, or if it cannot ask and --yes is missing
 */
export async function requireConsent(
  { confirm }: Pick<Context, 'confirm'>,
  steps: readonly Step[],
): Promise<void> {
  const destructive = destructiveSteps(steps);
  if (destructive.length === 0) return;
  const questions = questionsOf(destructive);
  await confirm({
    what: questions.map(({ title }) => title).join('; '),
    warnings: destructive.map(describe),
    word: questions.map(({ word }) => word).join(', '),
  });
}
