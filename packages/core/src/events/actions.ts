import { durationText, isFresh } from '../base/units.ts';
import { type Fault, fault } from '../faults/fault.ts';
import { type ActionName, automaticActions } from './automatic-actions.ts';
import type { NewEvent } from './event.ts';
import { isPauseOn, type Pause } from './pause.ts';

/** Lets code ask before an automatic action, and record it. No call waits for a disk, or throws. */
export interface Actions {
  /**
   * False if the operator has paused this action, or if it is over its budget (its rate limit). An exceeded budget also
   * raises a fault, unless `isDue: false` says that the caller is only asking.
   */
  readonly permits: (name: ActionName, options?: { readonly isDue?: boolean }) => boolean;
  /** Writes the log line and the event, and spends the budget. @param text what is done, and why */
  readonly record: (name: ActionName, text: string) => void;
}

export type TakenAction = Pick<NewEvent, 'atMs' | 'code'>;

export const isPaused = (name: ActionName, pause: Pause | null, nowMs: number): boolean =>
  automaticActions[name].isPausable === true && isPauseOn(pause, nowMs);

/** Actions dated in the future do not count: a clock that was a day ahead would otherwise block for a day. */
export function isOverBudget(
  name: ActionName,
  taken: readonly TakenAction[],
  nowMs: number,
): boolean {
  const { budget } = automaticActions[name];
  if (budget === undefined) return false;
  const recent = taken.filter(
    ({ code, atMs }) => code === name && isFresh(nowMs - atMs, budget.perMs),
  );
  return recent.length >= budget.count;
}

/** e.g. "3 times in 10 min"; empty without a budget. */
export function describeBudget(name: ActionName): string {
  const { budget } = automaticActions[name];
  return budget ? `${budget.count} times in ${durationText(budget.perMs)}` : '';
}

export const budgetFault = (name: ActionName): Fault =>
  fault(
    'action-over-budget',
    `the automatic action "${name}" waits, because it was taken ${describeBudget(name)}`,
    'see why in "krillmanager events", and remove the cause. It continues by itself',
  );
