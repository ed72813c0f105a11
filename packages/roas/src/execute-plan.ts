/**
 * Makes the changes of a plan, and waits until they are served.
 *
 * Invariant: only a step that the plan has shown reaches Krill. So Krill is read again before the first change, and after each
 * lost answer. If another step is needed by then, somebody else has changed Krill, and that change stays.
 */
import { isDeepStrictEqual } from 'node:util';
import { exitCodes, rethrowAs, UserError, waitAWhile } from '@krillmanager/core';
import { type Annotation, KrillApiError } from '@krillmanager/krill-api';
import { mapCas } from './map-cas.ts';
import type { OfCa, PayloadKind } from './payload-kinds.ts';
import { withNewAttempts } from './plan-again.ts';
import type { FilePlan } from './plan-file.ts';
import type { ApplyTarget, Progress } from './ports.ts';

/** A node's mount may show Krill's new files a moment later. */
const mountDelayMs = 10_000;

/** @throws UserError */
export async function executePlan<Payload extends OfCa, Step extends OfCa>(
  kind: PayloadKind<Payload, Step>,
  plan: FilePlan<Payload, Step>,
  annotation: Annotation,
  target: ApplyTarget,
  progress: Progress,
): Promise<void> {
  const { clock } = target;
  const attempts = { clock, log: progress.log };
  const shownSteps = new Map(plan.steps.map((step) => [step.ca, step]));
  const readStepsLeft = async (): Promise<readonly Step[]> => {
    const observations = await mapCas(plan.observed, async ([ca, { holds }]) => {
      return [ca, { holds, current: await kind.read(target, ca) }] as const;
    });
    return kind.plan(plan.file, new Map(observations), target);
  };
  const refuseIfOvertaken = ([step]: readonly Step[]): void => {
    if (step !== undefined) throw overtaken(kind.noun, step.ca);
  };
  const makeChanges = async (): Promise<void> => {
    progress.busy(`Reading Krill's ${kind.noun}s again`);
    const steps = await readStepsLeft();
    refuseIfOvertaken(steps.filter((step) => !isDeepStrictEqual(step, shownSteps.get(step.ca))));
    for (const step of steps) {
      await target.beforeChange?.();
      progress.log(`Changing CA ${step.ca} …`);
      progress.busy('Waiting for Krill');
      await kind.update(target.api, step, annotation).catch(explainRefusal(step.ca));
    }
  };
  if (plan.steps.length > 0) {
    await withNewAttempts(makeChanges, attempts);
    let isEqual = false;
    const compare = async (): Promise<boolean> => {
      isEqual = (await readStepsLeft()).length === 0;
      return isEqual;
    };
    await waitAWhile(compare, { clock, timeoutMs: mountDelayMs, everyMs: 250 });
    if (!isEqual) refuseIfOvertaken(await withNewAttempts(readStepsLeft, attempts));
  }
  if (plan.elsewhere.length === plan.wanted.cas.size) return;
  progress.busy('Waiting for the repository');
  // A silent Krill proves nothing, and the repository may serve the change all the same.
  const requireUnchanged = async () => refuseIfOvertaken(await readStepsLeft().catch(() => []));
  const expectation = {
    surplus: plan.surplus,
    isLarge: plan.removal.aboveLimits,
    requireUnchanged,
  };
  await target.awaitServed(plan.wanted, expectation, progress.log);
}

const overtaken = (noun: string, ca: string): UserError =>
  new UserError(
    `somebody else has changed the ${noun}s of CA ${ca} meanwhile, and that change stays`,
    {
      hint: '"roas history" shows who. Unless that was a newer version of this file, run the command again: it shows the new difference',
      exitCode: exitCodes.notConverged,
    },
  );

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
