/** Maps each kind of step to its handler, which describes and executes it. */

import type { Ip } from '@krillmanager/core';
import { clusterHandlers } from './cluster.ts';
import { customSettingsHandlers } from './custom-settings.ts';
import { dataHandlers } from './data.ts';
import type { Handler, Handlers, Question } from './handler.ts';
import { joinHandlers } from './join.ts';
import { krillHandlers } from './krill.ts';
import { leaveHandlers } from './leave.ts';
import { nodeHandlers } from './node.ts';
import { releaseHandlers } from './release.ts';
import { servingHandlers } from './serving.ts';
import type { Step } from './step.ts';
import { storageTlsHandlers } from './storage-tls.ts';
import { volumeHandlers } from './volume.ts';

const handlers: Handlers<Step> = {
  ...clusterHandlers,
  ...dataHandlers,
  ...joinHandlers,
  ...krillHandlers,
  ...leaveHandlers,
  ...nodeHandlers,
  ...customSettingsHandlers,
  ...releaseHandlers,
  ...servingHandlers,
  ...storageTlsHandlers,
  ...volumeHandlers,
};

/** The cast is safe, because the type of `handlers` matches each kind with its own handler. */
export const handlerOf = (step: Step): Handler<Step> => handlers[step.kind] as Handler<Step>;

export const describe = (step: Step): string => handlerOf(step).describe(step);

const isDestructive = (step: Step): boolean => 'destructive' in step && step.destructive === true;

export const destructiveSteps = (steps: readonly Step[]): readonly Step[] =>
  steps.filter(isDestructive);

/** The prompts for these destructive steps. Of those with the same answer, the first is kept. */
export function questionsOf(steps: readonly Step[]): readonly Question[] {
  const nodes: readonly Ip[] = steps.flatMap((step) => ('node' in step ? [step.node] : []));
  const questions = steps.flatMap((step) => handlerOf(step).ask?.([...new Set(nodes)]) ?? []);
  return questions.filter(
    ({ word }, at) => questions.findIndex((each) => each.word === word) === at,
  );
}
