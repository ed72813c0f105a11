import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { pipeline, Readable } from 'node:stream';
import { type Ip, isIp, parseIp, unmapped } from '@krillmanager/core';
import { clusterHeader } from '@krillmanager/peers/plain-port';

export interface Answer {
  readonly status: number;
  /** A text or a stream if there is a `type`, else a value that is sent as JSON. */
  readonly body: unknown;
  /** What a caller that is not known gets in place of `body`. */
  readonly publicBody?: unknown;
  /** The media type of a text or a stream. */
  readonly type?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** By path. Answers are never cached or secret. */
export type Routes = Readonly<Record<string, Route>>;
type Route = (query: URLSearchParams, caller?: Ip | null) => Answer | Promise<Answer>;

export interface Caller {
  /** The address as the socket reports it. */
  readonly address: string | undefined;
  /** The id of the cluster that the caller claims to belong to. */
  readonly cluster: string | undefined;
}

export function addressOf(caller: Caller): Ip | null {
  const address = caller.address?.replace(/%.*$/, '') ?? '';
  return isIp(address) ? unmapped(parseIp(address)) : null;
}

const allowedMethods = ['GET', 'HEAD', 'OPTIONS'];
/** Nodes, load balancers and operators need some dozens. */
const connectionsMaxCount = 500;

/** A master sends the certificates of up to 100 nodes in a query. */
const maxHeaderSize = 96 * 1024;

export type Admits = (path: string, caller: Caller) => boolean | Promise<boolean>;

/** Never rejects, and returns quickly. */
export type IsKnown = (caller: Caller) => boolean | Promise<boolean>;

/**
 * The agent's plain-HTTP port for people, load balancers and enrolment. It needs no Host header, does not
 * redirect or cache, and accepts no body. Only a sealed /recruit changes anything.
 */
export function httpServer(
  routes: Routes,
  admits: Admits = () => true,
  isKnown: IsKnown = () => true,
): Server {
  const server = createServer(
    { requestTimeout: 10_000, headersTimeout: 5000, requireHostHeader: false, maxHeaderSize },
    (request, response) => {
      request.resume();
      void routeRequest(request, routes, admits)
        .catch(answerToError)
        .then((result) => answerFor(callerOf(request), result, isKnown))
        .then((result) => send(response, result, request.method === 'HEAD'))
        .catch(() => response.destroy());
    },
  );
  server.maxHeadersCount = 50;
  limitConnections(server);
  return server;
}

const callerOf = ({ socket, headers }: IncomingMessage): Caller => ({
  address: socket.remoteAddress,
  cluster: headers[clusterHeader]?.toString(),
});

const answerToError = (error: unknown): Answer => ({
  status: 500,
  body: { error: String(error) },
  publicBody: { error: 'the agent cannot answer; ask on its own server for the reason' },
});

const answerFor = async (caller: Caller, answer: Answer, isKnown: IsKnown): Promise<Answer> =>
  answer.publicBody === undefined || (await isKnown(caller))
    ? answer
    : { ...answer, body: answer.publicBody };

/**
 * Above the limit, the address with most connections loses its newest. Otherwise one client could keep
 * the load balancer from /ready, and so take a healthy node out.
 */
function limitConnections(server: Server): void {
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => {
    sockets.add(socket.once('close', () => sockets.delete(socket)));
    if (sockets.size <= connectionsMaxCount) return;
    const groups = [...Map.groupBy(sockets, ({ remoteAddress }) => remoteAddress).values()];
    const largestGroup = groups.reduce((one, other) => (other.length > one.length ? other : one));
    sockets.delete((largestGroup.at(-1) ?? socket).destroy());
  });
}

async function routeRequest(
  request: IncomingMessage,
  routes: Routes,
  admits: Admits,
): Promise<Answer> {
  const { method = 'GET', url = '/' } = request;
  const caller = callerOf(request);
  if (!allowedMethods.includes(method))
    return { status: 405, body: { error: `use ${allowedMethods.join(', ')}` } };
  const [path = '/', query] = url.split('?');
  const route = routes[path];
  if (route === undefined)
    return { status: 404, body: { error: 'no such path', paths: Object.keys(routes) } };
  if (!(await admits(path, caller))) return { status: 403, body: { error: accessDenial } };
  return route(new URLSearchParams(query), addressOf(caller));
}

const accessDenial =
  'only the servers of the cluster, access.balancers and access.monitoring may read this; every client may read /live and /ready';

export function send(response: ServerResponse, result: Answer, headOnly: boolean): void {
  const { status, body, type, headers } = result;
  if (body instanceof Readable) {
    // The client has hung up, and `pipeline` would throw.
    if (response.destroyed) return void body.destroy();
    response.writeHead(status, { 'content-type': type, 'cache-control': 'no-store' });
    // Neither side waits for the other if one of them is lost.
    pipeline(headOnly ? [] : body, response, () => void body.destroy());
    return;
  }
  const text = type === undefined ? `${JSON.stringify(body)}\n` : String(body);
  response.writeHead(status, {
    ...headers,
    'content-type': type ?? 'application/json',
    'content-length': Buffer.byteLength(text),
    'cache-control': 'no-store',
    ...(status === 405 ? { allow: allowedMethods.join(', ') } : {}),
  });
  response.end(headOnly ? undefined : text);
}
