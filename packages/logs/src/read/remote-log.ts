import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { linesOf, type Route, withSmallMemory } from '@krillmanager/host';
import { askAgent } from '@krillmanager/peers/cluster-port/ask-agent';
import type { Dial } from '@krillmanager/peers/cluster-port/cluster-port';
import { type LogQuery, type LogStream, parseEntry, parseQuery, queryText } from '../log-entry.ts';
import { type LogPorts, localLog } from './local-log.ts';

/**
 * The log on another node; null if the service has not run there.
 * @throws Error if its agent does not answer, or stops answering.
 */
export async function remoteLog(
  connection: Dial,
  query: LogQuery,
  answerMs?: number,
): Promise<LogStream | null> {
  const answer = await askAgent(connection, `/logs?${queryText(query)}`, answerMs);
  if (answer.statusCode === 404) {
    answer.resume();
    return null;
  }
  if (answer.statusCode !== 200) throw new Error(`HTTP status ${answer.statusCode}`);
  return entriesOf(answer);
}

async function* entriesOf(answer: IncomingMessage): LogStream {
  for await (const lines of linesOf(answer)) yield lines.map(parseEntry);
  if (!answer.complete) throw new Error('the connection was lost');
}

/** GET /logs on the cluster port: one JSON object a line; 404 if the service has not run here. */
export const logsRoute =
  (ports: LogPorts): Route =>
  async (query, response, signal) => {
    const log = await localLog(ports, parseQuery(query), signal);
    if (log === null) return void response.writeHead(404).end();
    response.writeHead(200, { 'content-type': 'application/jsonl' }).flushHeaders();
    await withSmallMemory(() => send(log, response, signal));
  };

async function send(log: LogStream, response: ServerResponse, signal: AbortSignal): Promise<void> {
  for await (const entries of log) {
    const hasRoom = response.write(entries.map((entry) => `${JSON.stringify(entry)}\n`).join(''));
    // A command that sorts by time may let one node wait until it has read the others.
    if (!hasRoom) await once(response, 'drain', { signal }).catch(() => undefined);
    if (signal.aborted) return;
  }
  response.end();
}
