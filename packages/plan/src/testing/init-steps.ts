import { planInit } from '../plans/plan-init.ts';
import type { Desired } from '../state/desired.ts';
import type { Observed } from '../state/observed.ts';
import type { Step } from '../steps/step.ts';
import { contents, desired, formed, withContents } from './observations.ts';

/** The step's kind, and what distinguishes two steps of one kind. */
export function brief(step: Step): string {
  const { kind } = step;
  if ('node' in step) return `${kind} ${step.node.slice(-1)}`;
  return 'peer' in step ? `${kind} ${step.peer.slice(-1)}` : kind;
}

/** The steps for the formed cluster after a change of what is observed or desired. */
export const steps = (
  change: Partial<Observed>,
  wanted: Partial<Desired> = {},
): readonly string[] =>
  planInit({ ...formed, ...change }, { ...desired, ...wanted }).steps.map(brief);

/** The formed cluster with another certificate on the volume. */
export const certificate = (change: object) =>
  withContents({
    certificate: {
      pem: '',
      names: [],
      notBeforeMs: 0,
      notAfterMs: 0,
      ...contents.certificate,
      ...change,
    },
  });
