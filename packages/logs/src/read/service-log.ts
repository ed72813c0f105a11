import type { Clock, ContainerState, Containers } from '@krillmanager/core';
import type { Frame, ReadContainerLog } from '@krillmanager/docker';
import type { LogEntry, LogQuery, LogStream } from '../log-entry.ts';
import { gather } from './log-streams.ts';

export interface ServiceLogPorts {
  readonly containers: Pick<Containers, 'history'>;
  readonly readLog: ReadContainerLog;
  readonly clock: Pick<Clock, 'sleep'>;
}

type Give = (entries: readonly LogEntry[]) => Promise<void>;

const pollIntervalMs = 1000;

/** A restarted container has the same id, but another run. */
const runOf = ({ id, startedAtMs }: ContainerState): string => `${id} ${startedAtMs}`;

/**
 * The log of a service's containers on this node, one after the other, each line once.
 * @param signal aborted when the reader has disconnected
 */
export function serviceLog({ containers, readLog, clock }: ServiceLogPorts, signal: AbortSignal) {
  /** For each container, the time of the last line that was read. */
  const readUntil = new Map<string, string>();
  /** Containers whose log is being read. */
  const open = new Set<string>();
  /** Runs that had ended when their log was read to its end. */
  const endedRuns = new Set<string>();

  async function* read(
    container: ContainerState,
    query: Pick<LogQuery, 'follow' | 'tail' | 'since'>,
  ): LogStream {
    const { id, running } = container;
    const lastReadAt = readUntil.get(id) ?? null;
    const request = { ...query, since: lastReadAt ?? query.since, signal };
    let last = lastReadAt ?? '';
    for await (const entries of containerLines(readLog(id, request))) {
      // Docker's time limits have a resolution of one second.
      const newEntries =
        lastReadAt === null ? entries : entries.filter(({ at }) => at > lastReadAt);
      // Standard output and standard error are slightly out of order.
      for (const { at } of newEntries) if (at > last) last = at;
      readUntil.set(id, last);
      if (newEntries.length > 0) yield newEntries;
    }
    // A stream may end before the log does, because the connection may be lost.
    if (!running) endedRuns.add(runOf(container));
  }

  const followOne = async (container: ContainerState, give: Give): Promise<void> => {
    const { id, running } = container;
    if (open.has(id) || (!running && endedRuns.has(runOf(container)))) return;
    open.add(id);
    try {
      const log = read(container, { follow: true, tail: null, since: null });
      for await (const entries of log) await give(entries);
    } catch {
      // The next check tries again, from where this one ended.
    } finally {
      open.delete(id);
    }
  };

  return {
    /** The existing lines, with a few more than requested. */
    past: async function* (
      history: readonly ContainerState[],
      { tail, since, until }: Pick<LogQuery, 'tail' | 'since' | 'until'>,
    ): LogStream {
      // With a line count, Docker would count lines after `until` too, so all lines are read. To
      // follow the log, its last line must be known, so at least one is read.
      const lines = tail === null || until !== null ? null : Math.max(1, tail);
      for (const each of history) yield* read(each, { follow: false, tail: lines, since });
    },
    /** New lines, also of containers that do not exist yet. */
    follow: (service: string): LogStream =>
      gather(async (give) => {
        while (!signal.aborted) {
          // While dockerd restarts, the list is empty. The containers are back later.
          for (const container of await containers.history(service).catch(() => [])) {
            const reading = followOne(container, give);
            // The log of an ended container is read before that of its successor.
            if (!container.running) await reading;
          }
          await clock.sleep(pollIntervalMs);
        }
      }),
  };
}

/** Bytes. A longer line is split, so that no line uses up the memory. */
const maxLineBytes = 1024 * 1024;

/**
 * Converts a container's output to lines. Each frame begins with its time. Docker splits a line of
 * more than 16 kB into several frames.
 */
export async function* containerLines(log: AsyncIterable<readonly Frame[]>): LogStream {
  const writers = [lineWriter(false), lineWriter(true)] as const;
  for await (const frames of log) {
    const entries: LogEntry[] = [];
    for (const { error, bytes } of frames) {
      const entry = writers[error ? 1 : 0].take(bytes);
      if (entry !== null) entries.push(entry);
    }
    if (entries.length > 0) yield entries;
  }
  yield writers.map((writer) => writer.end()).filter((entry) => entry !== null);
}

function lineWriter(error: boolean) {
  let at = '';
  let pendingPieces: Buffer[] = [];
  const entry = (line: Buffer): LogEntry => ({ at, error, line: line.toString() });
  /** The incomplete line, if there is one. */
  const end = (): LogEntry | null => {
    if (pendingPieces.length === 0) return null;
    const line = Buffer.concat(pendingPieces);
    pendingPieces = [];
    return entry(line);
  };
  /** Null until the line is complete. */
  const take = (frame: Buffer): LogEntry | null => {
    const space = frame.indexOf(0x20);
    if (pendingPieces.length === 0) at = frame.toString('latin1', 0, space);
    const isWhole = frame.at(-1) === 0x0a;
    const piece = frame.subarray(space + 1, isWhole ? -1 : undefined);
    if (isWhole && pendingPieces.length === 0) return entry(piece);
    pendingPieces.push(piece);
    const length = pendingPieces.reduce((sum, each) => sum + each.length, 0);
    return isWhole || length > maxLineBytes ? end() : null;
  };
  return { take, end };
}
