import { type Argv, linesOf, streamProgram } from '@krillmanager/host';

export interface JournalEntry {
  /** RFC 3339 with nine digits, UTC. */
  readonly at: string;
  readonly line: string;
}

interface JournalRequest {
  readonly follow: boolean;
  /** The number of lines from the end; null: all lines. */
  readonly tail: number | null;
  /** RFC 3339, rounded down to the second; null: from the beginning. */
  readonly since: string | null;
  /** RFC 3339, rounded up to the second; null: to the end. */
  readonly until: string | null;
  /** Aborted when the reader has disconnected. */
  readonly gone: AbortSignal;
}

/** The journal of a unit on this machine, read only as fast as the caller reads. */
export async function* journalOf(
  unit: string,
  request: JournalRequest,
): AsyncGenerator<readonly JournalEntry[]> {
  const running = streamProgram(journalArgv(unit, request), { cancelSignal: request.gone });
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
  { follow, tail, since, until }: Omit<JournalRequest, 'gone'>,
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
