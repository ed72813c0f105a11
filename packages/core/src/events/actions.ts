import { durationText, isFresh } from '../base/units.ts';
import { type Fault, fault } from '../faults/fault.ts';
import { type ActionName, automaticActions } from './automatic-actions.ts';
import type { NewEvent } from './event.ts';
import { isPauseOn, type Pause } from './pause.ts';

/** For code that acts by itself. No call waits for a disk, or throws. */
export interface Actions {
  /**
   * False during a pause that stops this action, and past its budget. The latter raises a fault,
   * unless `isDue` is false.
   */
  readonly permits: (name: ActionName, options?: { readonly isDue?: boolean }) => boolean;
  /** Writes the log line and the event, and spends the budget. @param text what is done, and why */
  readonly record: (name: ActionName, text: string) => void;
}

export type TakenAction = Pick<NewEvent, 'atMs' | 'code'>;

export const isPaused = (name: ActionName, pause: Pause | null, nowMs: number): boolean =>
  automaticActions[name].isPausable === true && isPauseOn(pause, nowMs);

/** Actions in the future do not count, or a clock that was ahead would block for as long. */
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
