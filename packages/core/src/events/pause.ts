import { field, type RecordOf, recordOf } from '../base/record-schema.ts';
import { dayMs, minuteMs, timeText } from '../base/units.ts';

/** The last `pause` or `resume`. Each agent keeps it, and takes a newer one from any other. */
export type Pause = RecordOf<typeof pauseSchema>;
export const pauseSchema = recordOf(() => ({
  /** Above that of each order that its command knew, so a clock that was ahead blocks no `resume`. */
  version: field.number,
  atMs: field.number,
  /** Null after `resume`. */
  // The range of a Date.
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
