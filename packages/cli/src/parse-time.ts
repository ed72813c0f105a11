import { usageError } from '@krillmanager/core';

const seconds: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400, w: 604_800 };
const ago = /^(\d{1,6}[smhdw])+$/;
const time = /^\d\d:\d\d(:\d\d)?$/;
const date = /^\d{4}-\d\d-\d\d([T ]\d\d:\d\d(:\d\d([.,]\d{1,9})?)? ?(Z|UTC|[+-]\d\d:?\d\d)?)?$/;

/**
 * Converts a time in the past from the operator's notation to that of the log lines. A time without
 * a zone is in this server's zone.
 * @throws UserError (usage)
 */
export function parseLogTime(option: string, text: string, now = new Date()): string {
  const ms = millisecondsOf(text.trim(), now);
  if (!Number.isNaN(ms)) return new Date(ms).toISOString().replace('Z', '000000Z');
  throw usageError(
    `${option}=${text} is not a time`,
    `write how long ago it was (90s, 15m, 2h, 7d), today, yesterday, or a time: ${option}="2026-11-21 20:10"`,
  );
}

function millisecondsOf(text: string, now: Date): number {
  if (text === 'now') return now.getTime();
  if (text === 'today') return midnight(now, 0);
  if (text === 'yesterday') return midnight(now, -1);
  if (ago.test(text)) return now.getTime() - 1000 * secondsIn(text);
  if (time.test(text)) return Date.parse(`${now.toDateString()} ${text}`);
  if (!date.test(text)) return Number.NaN;
  // JavaScript would read a date without a time as UTC.
  return Date.parse(text.length === 10 ? `${text} 00:00` : text.replace(',', '.'));
}

const midnight = (now: Date, days: number): number =>
  new Date(now.getFullYear(), now.getMonth(), now.getDate() + days).getTime();

const secondsIn = (text: string): number =>
  [...text.matchAll(/(\d+)([smhdw])/g)].reduce(
    (sum, [, count, unit = '']) => sum + Number(count) * (seconds[unit] ?? 0),
    0,
  );

/** e.g. "1h30m"; NaN if it is no duration. */
export const parseDurationMs = (text: string): number =>
  ago.test(text) ? 1000 * secondsIn(text) : Number.NaN;
