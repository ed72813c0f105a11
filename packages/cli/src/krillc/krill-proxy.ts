import { once } from 'node:events';
import { chmodSync, rmSync } from 'node:fs';
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { connect, type TLSSocket } from 'node:tls';
import {
  type Agents,
  type Clock,
  hasComponent,
  type Ip,
  krillPort,
  krillStopSeconds,
  krillTlsName,
  limits,
  mebibyte,
  messageOf,
  until,
} from '@krillmanager/core';
import { sendRequest } from '@krillmanager/host';
import { annotationHeaders } from '@krillmanager/krill-api';

interface KrillProxyOptions {
  readonly socket: string;
  /** The node on which Krill runs. Waits during a failover. Null: Krill runs on no node. */
  readonly find: () => Promise<Ip | null>;
  /** Called when Krill's node takes no connection. */
  readonly onWait?: () => void;
  readonly token: string;
  /** The person whom Krill's history names for each change. */
  readonly author?: string;
  /** PEM of the TLS CA that signed Krill's certificate. */
  readonly tlsCa: string;
  /** Milliseconds before a request without a connection is sent again. 1 s by default. */
  readonly retryDelayMs?: number;
  readonly port?: number;
  /** Why a request must not reach Krill; null if it may. */
  readonly whyRefused?: (path: string, body: Buffer) => string | null;
}

/** Opens a socket that forwards requests to Krill as its administrator. Only root can use it. */
export async function openKrillProxy(options: KrillProxyOptions) {
  const { socket } = options;
  const server = createServer((incoming, response) => {
    forward(incoming, response, options).catch((error: unknown) =>
      fail(response, messageOf(error)),
    );
  });
  rmSync(socket, { force: true });
  await once(server.listen(socket), 'listening');
  chmodSync(socket, 0o600);
  return {
    socket,
    close: () => {
      server.close();
      server.closeAllConnections();
      rmSync(socket, { force: true });
    },
  };
}

/** While Krill stops, and for some seconds afterwards, its agent still reports it as running. */
const maxAttempts = krillStopSeconds + 15;

async function forward(
  incoming: IncomingMessage,
  response: ServerResponse,
  options: KrillProxyOptions,
) {
  const body = await readBody(incoming);
  if (body === null) return fail(response, tooLarge, 413, 'too-large');
  const refusal = options.whyRefused?.(incoming.url ?? '', body);
  if (refusal) return fail(response, refusal, 400, 'refused');
  for (let attempt = 1; ; attempt += 1) {
    const node = await options.find();
    // krillc has given up, and told the operator that the call has failed.
    if (response.destroyed) return;
    if (node === null) {
      return fail(
        response,
        'Krill does not run on any node at the moment; see "krillmanager status"',
      );
    }
    try {
      const answer = await send(node, incoming, body, options);
      response.writeHead(answer.statusCode ?? 502, answer.headers);
      answer.on('error', () => response.destroy()).pipe(response);
      return;
    } catch (error) {
      const failure = `Krill on ${node}: ${messageOf(error)}`;
      if (!(error instanceof NotSent)) throw new Error(`${failure}. ${unknownOutcome}`);
      if (attempt >= maxAttempts) throw new Error(failure);
      options.onWait?.();
      await pause(options.retryDelayMs ?? 1000);
    }
  }
}

const unknownOutcome = 'The outcome is unknown: check the effect of this call before you repeat it';

const maxBodyBytes = limits.messageBytes.api;
const tooLarge = `the request is larger than the ${maxBodyBytes / mebibyte} MiB that Krill takes; send it in parts`;

/** Null if it is too large for Krill. All of it is read, so that krillc gets the error. */
async function readBody(incoming: IncomingMessage): Promise<Buffer | null> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of incoming as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes <= maxBodyBytes) chunks.push(chunk);
    else chunks.length = 0;
  }
  return bytes > maxBodyBytes ? null : Buffer.concat(chunks);
}

/** The connection failed, so Krill cannot have received the request. */
class NotSent extends Error {}

async function send(
  node: Ip,
  { method, url, headers }: IncomingMessage,
  body: Buffer,
  options: KrillProxyOptions,
): Promise<IncomingMessage> {
  const socket = await connectToKrill(node, options);
  const adminHeaders = { host: krillTlsName, authorization: `Bearer ${options.token}` };
  const upstreamRequest = request({
    createConnection: () => socket,
    method,
    path: url,
    headers: { ...headers, ...annotationHeaders(options), ...adminHeaders, connection: 'close' },
  });
  return sendRequest(upstreamRequest, body);
}

const connectToKrill = (
  host: Ip,
  { tlsCa, port = krillPort }: KrillProxyOptions,
): Promise<TLSSocket> =>
  new Promise((resolve, reject) => {
    const options = { host, port, servername: krillTlsName, ca: tlsCa };
    const socket = connect(options, () => resolve(socket));
    socket.on('error', ({ message }) => reject(new NotSent(message)));
  });

function fail(response: ServerResponse, message: string, status = 503, label = 'krill-away'): void {
  if (response.headersSent) return void response.destroy();
  response.writeHead(status, { 'content-type': 'application/json' });
  response.end(JSON.stringify({ label, msg: message }));
}

/** A failover usually takes less than the minimum. krillc itself gives up after 120 s. */
const [minWaitSeconds, maxWaitSeconds] = [30, 100];

interface KrillSearch {
  readonly agents: Pick<Agents, 'status'>;
  readonly clock: Clock;
  /** `krillmanager stop` stopped the cluster, so there is nothing to wait for. */
  readonly stopped: boolean;
  /** `serving.waitForKrillSeconds` */
  readonly waitSeconds?: number;
}

/** The node on which Krill runs. Waits during a failover; null if that takes too long. */
export async function krillNode(
  nodes: readonly Ip[],
  { agents, clock, stopped, waitSeconds = 0 }: KrillSearch,
  onWait: () => void,
): Promise<Ip | null> {
  const confirm = async (ip: Ip): Promise<Ip> => {
    if (hasComponent(await agents.status(ip), 'krill')) return ip;
    throw new Error(`Krill does not run on ${ip}`);
  };
  // Another node may be down, or wait for its Docker.
  const findNode = (): Promise<Ip | null> => Promise.any(nodes.map(confirm)).catch(() => null);
  let node = await findNode();
  if (node !== null || stopped) return node;
  onWait();
  const isFound = async (): Promise<boolean> => {
    node = await findNode();
    return node !== null;
  };
  const timeoutMs = 1000 * Math.min(Math.max(waitSeconds, minWaitSeconds), maxWaitSeconds);
  const waitOptions = { clock, timeoutMs, everyMs: 1000, what: 'Krill' };
  await until(isFound, waitOptions).catch(() => null);
  return node;
}
