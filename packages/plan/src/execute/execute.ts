/**
 * Executes the steps of a plan, and reports their progress as events. Nothing is rolled back after
 * a failure: the next run of the command observes what was done, and plans the rest.
 */

import { allEnded, exitCodes, messageOf, onChange, rethrowAs, UserError } from '@krillmanager/core';
import type { StepContext } from '../steps/handler.ts';
import { describe, handlerOf } from '../steps/handlers.ts';
import type { Plan, Step } from '../steps/step.ts';

interface NumberedStep {
  readonly step: Step;
  readonly title: string;
  /** The position in the plan, from 1: step `number` of `of`. */
  readonly number: number;
  readonly of: number;
}

export type StepEvent =
  | ({ readonly event: 'started' } & NumberedStep)
  | ({ readonly event: 'progress'; readonly what: string } & NumberedStep)
  | ({ readonly event: 'done'; readonly tookMs: number } & NumberedStep)
  | ({
      readonly event: 'failed';
      readonly message: string;
      readonly tookMs: number;
    } & NumberedStep);

export interface Execution extends Pick<StepContext, 'ports' | 'desired' | 'joinSecrets'> {
  readonly emit: (event: StepEvent) => void;
  readonly warn?: (step: Step, what: string) => void;
  /** If it returns true, the run ends before the next step, or when a step waits. */
  readonly interrupted: () => boolean;
  /** Awaited before each group of steps, to renew the command's lock. An error ends the run. */
  readonly ready?: () => Promise<void>;
}

/** Runs the steps in order. A failure ends the run, once the concurrent steps have finished. */
export async function execute({ steps }: Plan, execution: Execution): Promise<void> {
  const entries = steps.map((step, index): NumberedStep => {
    return { step, title: describe(step), number: index + 1, of: steps.length };
  });
  for (const group of groupConcurrentSteps(entries)) {
    await ensureMayStart(group, execution);
    await allEnded(group.map((entry) => executeStep(entry, execution)));
  }
}

const retryHint = 'run the same command again: it continues from here';

async function ensureMayStart(
  [nextStep]: readonly NumberedStep[],
  { interrupted, ready }: Execution,
) {
  const message = `interrupted before step ${nextStep?.number} of ${nextStep?.of}`;
  if (interrupted()) throw new UserError(message, { hint: retryHint });
  await ready?.().catch(rethrowAs(message, retryHint));
}

/** Groups of steps that run at the same time. Most groups have one step. */
function groupConcurrentSteps(
  steps: readonly NumberedStep[],
): readonly (readonly NumberedStep[])[] {
  const groups: NumberedStep[][] = [];
  for (const entry of steps) {
    const lastGroup = groups.at(-1);
    const [groupHead] = lastGroup ?? [];
    if (groupHead && handlerOf(entry.step).concurrentWith?.includes(groupHead.step.kind))
      lastGroup?.push(entry);
    else groups.push([entry]);
  }
  return groups;
}

async function executeStep(entry: NumberedStep, execution: Execution): Promise<void> {
  const { ports, desired, joinSecrets, emit, interrupted } = execution;
  const startedMs = ports.clock.now();
  const tookMs = (): number => ports.clock.now() - startedMs;
  // Ctrl-C takes effect inside a step only when the step sleeps or reports progress.
  const endIfInterrupted = (): void => {
    if (!interrupted()) return;
    throw new UserError(`interrupted in step ${entry.number} of ${entry.of}`, { hint: retryHint });
  };
  const sleep = async (ms: number): Promise<void> => {
    endIfInterrupted();
    await ports.clock.sleep(ms);
  };
  const emitIfChanged = onChange((what) => emit({ event: 'progress', what, ...entry }));
  emit({ event: 'started', ...entry });
  try {
    await handlerOf(entry.step).apply(entry.step, {
      ports: { ...ports, clock: { now: () => ports.clock.now(), sleep } },
      desired,
      ...(joinSecrets && { joinSecrets }),
      warn: (what) => execution.warn?.(entry.step, what),
      progress: (what) => {
        endIfInterrupted();
        emitIfChanged(what);
      },
    });
  } catch (cause) {
    const message = messageOf(cause);
    emit({ event: 'failed', message, tookMs: tookMs(), ...entry });
    throw withRemedy(entry.title, cause);
  }
  emit({ event: 'done', tookMs: tookMs(), ...entry });
}

/** Adds the name of the failed step and a hint to an error that has no hint yet. */
export function withRemedy(title: string, cause: unknown): UserError {
  const userError = cause instanceof UserError ? cause : null;
  if (userError?.hint !== undefined) return userError;
  return new UserError(`could not ${title}: ${messageOf(cause)}`, {
    hint: `remove the cause, then ${retryHint}`,
    cause,
    exitCode: userError?.exitCode ?? exitCodes.failed,
  });
}
