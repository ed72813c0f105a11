/**
 * The supervisor's automatic actions. One file in the node's memory has the last ones: the agent makes
 * events of them, and the next supervisor here finds its budgets there. So no call waits for a disk.
 */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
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
import type { Supervision } from './supervision.ts';

export interface Actor extends Pick<Supervision, 'log'> {
  readonly paths: Pick<KrillPaths, 'actions' | 'pause'>;
}

/** Of each action, more than a minute brings. By then the agent has read them. */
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
    const pause = readJson(actor.paths.pause);
    if (pauseSchema(pause) && isPaused(name, pause, Date.now())) return false;
    return !isOverBudget(name, lastActions(actor), Date.now());
  },
  record: (code, text) => {
    const { paths, log } = actor;
    log(text);
    const former = lastActions(actor);
    const number = (former.at(-1)?.number ?? 0) + 1;
    const all = [
      ...former,
      { number, atMs: Date.now(), code, text: text.slice(0, maxEventLength) },
    ];
    const maxCount = Math.max(keptCount, automaticActions[code].budget?.count ?? 0);
    const dropped = all.filter((each) => each.code === code).slice(0, -maxCount);
    const actions = all.filter((each) => !dropped.includes(each));
    try {
      writeFileSync(`${paths.actions}.new`, JSON.stringify({ actions }), { mode: 0o644 });
      renameSync(`${paths.actions}.new`, paths.actions);
    } catch (error) {
      log(`that event is not recorded: ${messageOf(error)}`);
    }
  },
});
