import { field, recordOf } from '../base/record-schema.ts';
import { dayMs, minuteMs, timeText } from '../base/units.ts';

/** The last `pause` or `resume`. Each agent keeps it, and takes a newer one from any other. */
export interface Pause {
  /** Above that of each order that its command knew, so a clock that was ahead blocks no `resume`. */
  readonly version: number;
  readonly atMs: number;
  /** Null after `resume`. */
  readonly untilMs: number | null;
  readonly login: string;
}

export const pauseSchema = recordOf<Pause>(() => ({
  version: field.number,
  atMs: field.number,
  // The range of a Date.
  untilMs: field.number.min(0).max(8.64e15).nullable(),
  login: field.text,
}));

export interface PauseAnswer {
  readonly pause: Pause | null;
  /** By the clock of the answering node. */
  readonly isOn: boolean;
}

export const pauseAnswerSchema = recordOf<PauseAnswer>(() => ({
  pause: field.record(pauseSchema).nullable(),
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
