import { field, type RecordOf, recordOf } from '../base/record-schema.ts';
import { dayMs, minuteMs, timeText } from '../base/units.ts';

/**
 * An order of `krillmanager pause` or `resume`, which suspend and resume the cluster's pausable automatic actions. Each
 * agent keeps the newest order, and takes a newer one from any other agent.
 */
export type Pause = RecordOf<typeof pauseSchema>;
export const pauseSchema = recordOf(() => ({
  /** Higher than that of every order known to the command. So `resume` wins even over a pause from a fast clock. */
  version: field.number,
  atMs: field.number,
  /** When the pause ends; null after `resume`. 8.64e15 is the maximum of a Date. */
  untilMs: field.number.min(0).max(8.64e15).nullable(),
  login: field.text,
}));

export type PauseAnswer = RecordOf<typeof pauseAnswerSchema>;
export const pauseAnswerSchema = recordOf(() => ({
  pause: field.record(pauseSchema).nullable(),
  /** By the clock of the answering node. */
  isOn: field.flag,
}));

export const maxPauseMs = 7 * dayMs;
const maxSkewMs = 5 * minuteMs;

/** A clock that is set back far ends a pause. Otherwise it might not expire for years. */
export const isPauseOn = (pause: Pause | null, nowMs: number): boolean =>
  pause?.untilMs != null && nowMs >= pause.atMs - maxSkewMs && nowMs < pause.untilMs;

/** Of two orders with one version, all nodes choose the longer pause. */
export const isNewerPause = (offered: Pause, known: Pause | null): boolean =>
  known === null ||
  (offered.version - known.version || (offered.untilMs ?? 0) - (known.untilMs ?? 0)) > 0;

export const describePause = ({ untilMs, login }: Pause): string =>
  untilMs === null
    ? `automatic actions are resumed by ${login}`
    : `automatic actions are paused by ${login} until ${timeText(untilMs)}`;
