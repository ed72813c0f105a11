import { type Argv, linesOf, streamProgram } from '@krillmanager/host';
import type { LogEntry, LogQuery } from '../log-entry.ts';

export type JournalEntry = Omit<LogEntry, 'error'>;

/** The journal rounds `since` down to the second, and `until` up. */
interface JournalRequest extends Omit<LogQuery, 'source'> {
  /** Aborted when the reader has disconnected. */
  readonly signal: AbortSignal;
}

/** The journal of a unit on this machine, read only as fast as the caller reads. */
export async function* journalOf(
  unit: string,
  request: JournalRequest,
): AsyncGenerator<readonly JournalEntry[]> {
  const running = streamProgram(journalArgv(unit, request), { cancelSignal: request.signal });
  try {
    for await (const lines of linesOf(running.stdout)) {
      yield lines.map(parseEntry).filter((entry) => entry !== null);
    }
  } finally {
    running.kill();
  }
}

export const journalArgv = (
  unit: string,
  { follow, tail, since, until }: Omit<JournalRequest, 'signal'>,
): Argv => [
  'journalctl',
  '--no-pager',
  '--quiet',
  '--output=json',
  '--output-fields=MESSAGE',
  // Without this, journalctl leaves out a message of more than 4 kB.
  '--all',
  `--unit=${unit}`,
  ...(follow ? ['--follow'] : []),
  `--lines=${tail ?? 'all'}`,
  ...(since === null ? [] : [`--since=@${Math.floor(Date.parse(since) / 1000)}`]),
  ...(until === null ? [] : [`--until=@${Math.ceil(Date.parse(until) / 1000)}`]),
];

/** journalctl's JSON, one object a line. A message that is not UTF-8 is a list of bytes. */
export function parseEntry(text: string): JournalEntry | null {
  try {
    const { MESSAGE, __REALTIME_TIMESTAMP } = JSON.parse(text) as {
      readonly MESSAGE: string | readonly number[];
      readonly __REALTIME_TIMESTAMP: string;
    };
    const line = typeof MESSAGE === 'string' ? MESSAGE : Buffer.from(MESSAGE).toString('latin1');
    return { at: rfc3339(BigInt(__REALTIME_TIMESTAMP)), line };
  } catch {
    return null;
  }
}

/** Converts microseconds since the epoch. */
function rfc3339(micros: bigint): string {
  const seconds = new Date(Number(micros / 1000n)).toISOString().slice(0, 19);
  return `${seconds}.${String(micros % 1_000_000n).padStart(6, '0')}000Z`;
}
