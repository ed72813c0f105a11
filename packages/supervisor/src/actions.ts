/**
 * Records the supervisor's automatic actions in one file on the node's tmpfs, so that no call waits for
 * a disk. The agent turns them into events, and the next supervisor on this node counts them against
 * its budgets.
 */

import { readFileSync } from 'node:fs';
import {
  type Actions,
  automaticActions,
  isOverBudget,
  isPaused,
  maxEventLength,
  messageOf,
  parseSupervisorActions,
  pauseSchema,
  type SupervisorAction,
} from '@krillmanager/core';
import type { KrillPaths } from './paths.ts';
import { replaceFileSync } from './records.ts';
import type { Supervision } from './supervision.ts';

export interface Actor extends Pick<Supervision, 'log'> {
  readonly paths: Pick<KrillPaths, 'actions' | 'pause'>;
}

/** How many records of each action are kept: more than can occur in a minute, by when the agent has read them. */
const keptCount = 40;

function readJson(path: string): unknown {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    return null;
  }
}

export const lastActions = ({ paths }: Actor): readonly SupervisorAction[] =>
  parseSupervisorActions(readJson(paths.actions))?.actions ?? [];

export const actionsOf = (actor: Actor): Actions => ({
  permits: (name) => {
    const pause = pauseSchema.parse(readJson(actor.paths.pause));
    if (isPaused(name, pause, Date.now())) return false;
    return !isOverBudget(name, lastActions(actor), Date.now());
  },
  record: (code, text) => {
    const { paths, log } = actor;
    log(text);
    const formerActions = lastActions(actor);
    const number = (formerActions.at(-1)?.number ?? 0) + 1;
    const allActions = [
      ...formerActions,
      { number, atMs: Date.now(), code, text: text.slice(0, maxEventLength) },
    ];
    const maxCount = Math.max(keptCount, automaticActions[code].budget?.count ?? 0);
    const droppedActions = allActions.filter((each) => each.code === code).slice(0, -maxCount);
    const actions = allActions.filter((each) => !droppedActions.includes(each));
    try {
      replaceFileSync(paths.actions, JSON.stringify({ actions }));
    } catch (error) {
      log(`that event is not recorded: ${messageOf(error)}`);
    }
  },
});
