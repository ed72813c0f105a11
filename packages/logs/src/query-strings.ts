import type { LogQuery, LogStream } from './log-entry.ts';

/** NGINX does not escape quotes in its error lines. So only the last ones of a word end a URI. */
const queryString = /(\?|args: ")\S*[^\s",]/g;

/**
 * Redacts a line of NGINX, because Krill passes a login's token in a query string. The same
 * happens in docker/base/relay-logs, but not to the lines that release 1.4.0 has written.
 */
export const withoutQueryStrings = (line: string): string =>
  line.replace(queryString, '$1[removed]');

/** The log as it may be shown. */
export const redactedLog = (source: LogQuery['source'], log: LogStream): LogStream =>
  source === 'nginx' ? redacted(log) : log;

async function* redacted(log: LogStream): LogStream {
  for await (const entries of log) {
    yield entries.map((entry) => ({ ...entry, line: withoutQueryStrings(entry.line) }));
  }
}
