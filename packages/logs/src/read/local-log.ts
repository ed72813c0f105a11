import { accessLogOf, agentUnit, paths } from '@krillmanager/core';
import type { LogQuery, LogStream } from '../log-entry.ts';
import { fileLog, namesOf } from '../log-file.ts';
import { redactedLog } from '../query-strings.ts';
import { journalOf } from './journal.ts';
import { lastOf, withinTime } from './log-streams.ts';
import { mergeByTime } from './merge-by-time.ts';
import { type ServiceLogPorts, serviceLog } from './service-log.ts';

export interface LogPorts extends ServiceLogPorts {
  /** The directory of the access logs, if it is not the usual one. */
  readonly logDirectory?: string;
}

interface Log {
  readonly past: (query: LogQuery) => LogStream;
  readonly follow: () => LogStream;
}

/** While following, how long a line waits for an older one of another log. */
const timeoutMs = 200;

/**
 * The log on this node; null if the service has not run here and the log is not followed.
 * @param signal aborted when the reader has disconnected
 */
export async function localLog(
  ports: LogPorts,
  query: LogQuery,
  signal: AbortSignal,
): Promise<LogStream | null> {
  const { source, follow, tail } = query;
  if (source === 'agent') return withinTime(agentLog(query, signal), query);
  const accessLog = await accessLogHere(ports, query);
  const containers = await ports.containers.history(source).catch((error: unknown) => {
    // The access log can be read without Docker.
    if (accessLog === null) throw error;
    return [];
  });
  if (containers.length === 0 && accessLog === null && !follow) return null;
  const containerLog = (): Log => {
    const log = serviceLog(ports, signal);
    return { past: (range) => log.past(containers, range), follow: () => log.follow(source) };
  };
  const open = (): readonly Log[] => [
    ...(accessLog === null ? [] : [fileLog({ ...accessLog, clock: ports.clock, signal })]),
    containerLog(),
  ];
  let logs = open();
  const past = (): LogStream => {
    logs = open();
    const streams = logs.map((log) => log.past(query));
    return withinTime(merged(streams, Number.POSITIVE_INFINITY), query);
  };
  const pastLines = tail === null ? past() : lastOf(past, tail);
  const newLines = (): LogStream => {
    const streams = logs.map((log) => log.follow());
    return withinTime(merged(streams, timeoutMs), query);
  };
  return redactedLog(source, follow ? concat(pastLines, newLines) : pastLines);
}

/** The access log of the service; null if it has none on this node. */
async function accessLogHere(
  { logDirectory: directory = paths.accessLogs }: LogPorts,
  { source, follow }: LogQuery,
): Promise<{ readonly directory: string; readonly name: string } | null> {
  const name = accessLogOf(source);
  if (name === null) return null;
  return follow || (await namesOf(directory, name)).length > 0 ? { directory, name } : null;
}

/** @throws the error of one source, once the others have ended */
async function* merged(sources: readonly LogStream[], timeoutMs: number): LogStream {
  const failures: unknown[] = [];
  const failed = (_source: LogStream, error: unknown) => failures.push(error);
  if (sources.length === 1 && sources[0] !== undefined) return yield* sources[0];
  yield* mergeByTime({ sources, timeoutMs, failed });
  if (failures.length > 0) throw failures[0];
}

async function* concat(first: LogStream, then: () => LogStream): LogStream {
  yield* first;
  yield* then();
}

async function* agentLog(query: LogQuery, signal: AbortSignal): LogStream {
  for await (const entries of journalOf(agentUnit, { ...query, signal })) {
    yield entries.map(({ at, line }) => ({ at, error: false, line }));
  }
}
