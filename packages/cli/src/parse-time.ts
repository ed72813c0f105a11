import { usageError } from '@krillmanager/core';

const unitSeconds: Readonly<Record<string, number>> = {
  s: 1,
  m: 60,
  h: 3600,
  d: 86_400,
  w: 604_800,
};
/** Such as "1h30m" or "10 min", with the units of journalctl. Each unit is known by its first letter. */
const durationPattern = /^(\d{1,6} ?([smhdw]|(sec|second|min|minute|hr|hour|day|week)s?) ?)+$/;
const timePattern = /^\d\d:\d\d(:\d\d)?$/;
const datePattern =
  /^\d{4}-\d\d-\d\d([T ]\d\d:\d\d(:\d\d([.,]\d{1,9})?)? ?(Z|UTC|[+-]\d\d:?\d\d)?)?$/;

/**
 * Converts a time in the past from the operator's notation to that of the log lines. A time without
 * a zone is in this server's zone.
 * @throws UserError (usage)
 */
export function parseLogTime(option: string, text: string, now: Date): string {
  const ms = millisecondsOf(text.trim(), now);
  if (!Number.isNaN(ms)) return new Date(ms).toISOString().replace('Z', '000000Z');
  throw usageError(
    `${option}=${text} is not a time`,
    `write how long ago it was (90s, 10min, "1 hour ago", 7d), today, yesterday, or a time: ${option}="2026-11-21 20:10"`,
  );
}

/** @throws UserError (usage) unless --since is before --until */
export function parsePeriod(
  { since, until }: { readonly since?: string; readonly until?: string },
  now: Date,
) {
  const period = {
    since: since === undefined ? null : parseLogTime('--since', since, now),
    until: until === undefined ? null : parseLogTime('--until', until, now),
  };
  if (period.since === null || period.until === null || period.since < period.until) return period;
  throw usageError(
    `--since=${since} is not before --until=${until}`,
    `they are ${period.since.slice(0, 19)}Z and ${period.until.slice(0, 19)}Z`,
  );
}

/** Says how a time was read. Logs are printed in UTC, so an operator may type UTC where local time is meant. */
export function describeLogTime(option: string, text: string, now: Date): string {
  const at = parseLogTime(option, text, now);
  const isLocal = /^(today|yesterday|[\d-]{10}|([\d-]{10}[T ])?[\d:.,]+)$/.test(text.trim());
  const offsetMinutes = new Date(at).getTimezoneOffset();
  const zone = isLocal && offsetMinutes !== 0 ? ", read in this server's time zone," : '';
  const future = new Date(at) > now ? ', which is in the future' : '';
  return `${option}=${text}${zone} is ${at.replace(/\.\d+/, '')}${future}`;
}

function millisecondsOf(text: string, now: Date): number {
  if (text === 'now') return now.getTime();
  if (text === 'today') return midnight(now, 0);
  if (text === 'yesterday') return midnight(now, -1);
  const agoMs = parseDurationMs(text.replace(/ ago$/, ''));
  if (!Number.isNaN(agoMs)) return now.getTime() - agoMs;
  if (timePattern.test(text)) return Date.parse(`${now.toDateString()} ${text}`);
  if (!datePattern.test(text)) return Number.NaN;
  // JavaScript would read a date without a time as UTC.
  return Date.parse(text.length === 10 ? `${text} 00:00` : text.replace(',', '.'));
}

const midnight = (now: Date, days: number): number =>
  new Date(now.getFullYear(), now.getMonth(), now.getDate() + days).getTime();

const secondsIn = (text: string): number =>
  [...text.matchAll(/(\d+) ?([smhdw])/g)].reduce(
    (sum, [, count, unit = '']) => sum + Number(count) * (unitSeconds[unit] ?? 0),
    0,
  );

/** e.g. "1h30m" or "10 min"; NaN if it is no duration. */
export const parseDurationMs = (text: string): number =>
  durationPattern.test(text) ? 1000 * secondsIn(text) : Number.NaN;
