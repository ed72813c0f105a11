import { serviceNames } from '@krillmanager/core';

/** One line that a service has logged. */
export interface LogEntry {
  /** RFC 3339 with nine digits, UTC, so that texts sort by time. */
  readonly at: string;
  /** Written to standard error. */
  readonly error: boolean;
  readonly line: string;
}

/** A log of any length. Lines that arrive together are returned together, and only on demand. */
export type LogStream = AsyncIterable<readonly LogEntry[]>;

export interface LogQuery {
  readonly source: LogSource;
  readonly follow: boolean;
  /** The number of lines from the end; null: all lines. */
  readonly tail: number | null;
  /** The earliest time to include, in the form of {@link LogEntry}; null: from the beginning. */
  readonly since: string | null;
  /** The first time to exclude; null: to the end. */
  readonly until: string | null;
}

export const logSources = [...serviceNames, 'agent'] as const;
type LogSource = (typeof logSources)[number];

export const isLogSource = (name: string): name is LogSource =>
  logSources.some((source) => source === name);

/** The query between agents. */
export const queryText = ({ source, follow, tail, since, until }: LogQuery): string =>
  new URLSearchParams({
    source,
    ...(follow && { follow: '1' }),
    ...(tail !== null && { tail: String(tail) }),
    ...(since !== null && { since }),
    ...(until !== null && { until }),
  }).toString();

const isTime = (text: string): boolean =>
  /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{9}Z$/.test(text) && !Number.isNaN(Date.parse(text));

/** @throws Error if {@link queryText} does not write such a query. */
export function parseQuery(query: URLSearchParams): LogQuery {
  const [source, tail, since, until] = ['source', 'tail', 'since', 'until'].map((name) =>
    query.get(name),
  ) as [string | null, string | null, string | null, string | null];
  if (source === null || !isLogSource(source)) throw new Error(`no log "${source}"`);
  if (tail !== null && !/^\d{1,7}$/.test(tail)) throw new Error(`no number of lines: "${tail}"`);
  for (const time of [since, until]) {
    if (time !== null && !isTime(time)) throw new Error(`no time: "${time}"`);
  }
  const follow = query.get('follow') === '1';
  return { source, follow, tail: tail === null ? null : Number(tail), since, until };
}

/** @throws Error if the text is not an entry. */
export function parseEntry(text: string): LogEntry {
  const { at, error, line } = JSON.parse(text) as Partial<LogEntry>;
  if (typeof at !== 'string' || typeof error !== 'boolean' || typeof line !== 'string') {
    throw new Error('no line of a log');
  }
  return { at, error, line };
}

/** NGINX's access log: an address, then the time. */
const access = /^\S+ \[(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{3}))?\+00:00\]/;
/** NGINX's error log and rsyncd's log. Containers use UTC. */
const plain = /^(\d{4})\/(\d\d)\/(\d\d) (\d\d:\d\d:\d\d) /;

/** When NGINX or rsyncd wrote a line, in the form of a LogEntry; null if the line has no time. */
export function lineTime(line: string): string | null {
  const [, second, millisecond = '000'] = access.exec(line) ?? [];
  if (second !== undefined) return `${second}.${millisecond}000000Z`;
  const [, year, month, day, time] = plain.exec(line) ?? [];
  return year === undefined ? null : `${year}-${month}-${day}T${time}.000000000Z`;
}
