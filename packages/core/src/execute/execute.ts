import type { Desired } from '../model/cluster.ts';
import { exitCodes, messageOf, UserError } from '../model/user-error.ts';
import type { Plan, Step } from '../plan/step.ts';
import { describe, handlerOf } from '../plan/steps/handlers.ts';
import type { StepPorts } from '../ports/ports.ts';
import { onChange } from './until.ts';

interface StepNumber {
  readonly step: Step;
  readonly title: string;
  /** From 1. */
  readonly number: number;
  readonly of: number;
}

export type StepEvent =
  | ({ readonly event: 'started' } & StepNumber)
  | ({ readonly event: 'progress'; readonly what: string } & StepNumber)
  | ({ readonly event: 'done'; readonly tookMs: number } & StepNumber)
  | ({ readonly event: 'failed'; readonly message: string; readonly tookMs: number } & StepNumber);

export interface Execution {
  readonly ports: StepPorts;
  readonly desired: Desired;
  readonly emit: (event: StepEvent) => void;
  readonly warn?: (step: Step, what: string) => void;
  /** If it returns true, the run ends before the next step, or when a step waits. */
  readonly interrupted: () => boolean;
  /** Awaited before each step. If it throws, the run ends there. */
  readonly ready?: () => Promise<void>;
}

/** Runs the steps in order. The first failure ends the run. Running the command again repairs. */
export async function execute({ steps }: Plan, execution: Execution): Promise<void> {
  const numbered = steps.map((step, index): StepNumber => {
    return { step, title: describe(step), number: index + 1, of: steps.length };
  });
  for (const group of groupsOf(numbered)) {
    await mayGoOn(group, execution);
    const ends = await Promise.allSettled(group.map((at) => perform(at, execution)));
    for (const end of ends) if (end.status === 'rejected') throw end.reason;
  }
}

const goOn = 'run the same command again: it goes on from here';

async function mayGoOn([next]: readonly StepNumber[], { interrupted, ready }: Execution) {
  const before = `interrupted before step ${next?.number} of ${next?.of}`;
  if (interrupted()) throw new UserError(before, { hint: goOn });
  await ready?.().catch((cause: unknown) => {
    throw new UserError(`${before}: ${messageOf(cause)}`, { hint: goOn, cause });
  });
}

/** Groups of steps that run at the same time. Most groups have one step. */
function groupsOf(steps: readonly StepNumber[]): readonly (readonly StepNumber[])[] {
  const groups: StepNumber[][] = [];
  for (const at of steps) {
    const last = groups.at(-1);
    const [first] = last ?? [];
    if (first && handlerOf(at.step).beside?.includes(first.step.kind)) last?.push(at);
    else groups.push([at]);
  }
  return groups;
}

async function perform(at: StepNumber, execution: Execution): Promise<void> {
  const { ports, desired, emit, interrupted } = execution;
  const startedMs = ports.clock.now();
  const tookMs = (): number => ports.clock.now() - startedMs;
  const endIfInterrupted = (): void => {
    if (!interrupted()) return;
    throw new UserError(`interrupted in step ${at.number} of ${at.of}`, { hint: goOn });
  };
  const sleep = async (ms: number): Promise<void> => {
    endIfInterrupted();
    await ports.clock.sleep(ms);
  };
  const tell = onChange((what) => emit({ event: 'progress', what, ...at }));
  emit({ event: 'started', ...at });
  try {
    await handlerOf(at.step).apply(at.step, {
      ports: { ...ports, clock: { now: () => ports.clock.now(), sleep } },
      desired,
      warn: (what) => execution.warn?.(at.step, what),
      progress: (what) => {
        endIfInterrupted();
        tell(what);
      },
    });
  } catch (cause) {
    const message = messageOf(cause);
    emit({ event: 'failed', message, tookMs: tookMs(), ...at });
    throw withRemedy(at.title, cause);
  }
  emit({ event: 'done', tookMs: tookMs(), ...at });
}

/** Adds the failed step and a remedy. The error of a program or daemon has only the cause. */
function withRemedy(title: string, cause: unknown): UserError {
  const told = cause instanceof UserError ? cause : null;
  if (told?.hint !== undefined) return told;
  return new UserError(`could not ${title}: ${messageOf(cause)}`, {
    hint: `remove the cause, then ${goOn}`,
    cause,
    exitCode: told?.exitCode ?? exitCodes.failed,
  });
}
