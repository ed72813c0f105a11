import { X509Certificate } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type RequestOptions, type Server } from 'node:https';
import { type AddressInfo, isIP, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { createSecureContext, type SecureContext, type TLSSocket } from 'node:tls';
import { type Ip, type Membership, messageOf, parseIp } from '@krillmanager/core';
import type { Route } from '@krillmanager/host';
import { inspectCertificate } from '@krillmanager/tls/certificates/certificate-names';
import type { ContextOf } from '@krillmanager/tls/certificates/kept-context';
import { echo, framesOf, type NodeState, questionBytes } from './heartbeat-frame.ts';
import type { Identity } from './identity.ts';

interface ClusterPortOptions {
  readonly self: Ip;
  readonly port: number;
  readonly identity: Identity;
  readonly isNode: (ip: Ip) => boolean;
  /** All that a former member gets, whatever it asks: it has a certificate, but is no node. */
  readonly membership?: () => Membership | null;
  readonly state: () => NodeState;
  readonly routes: Readonly<Record<string, Route>>;
  /** Further lasting connections, by their protocol. Each gives the reader for one connection. */
  readonly protocols?: Readonly<Record<string, (socket: Duplex) => Reader | undefined>>;
}

type Reader = (chunk: Buffer) => void;

export const heartbeatProtocol = 'krillmanager-heartbeat';
/** Connections that have not proven a node yet. Each of up to 64 nodes may open two at once. */
const maxStrangers = 128;
const idleTimeoutMs = 30_000;

/** TLS with certificates on both sides. The cluster's own TLS CA signs each node's address. */
const tlsOptionsOf = ({ key, certificate, tlsCa }: Identity) => ({
  key: key.reveal(),
  cert: certificate,
  ca: tlsCa,
  minVersion: 'TLSv1.3' as const,
});

export type ClusterPort = Awaited<ReturnType<typeof openClusterPort>>;

/** The port between agents: for heartbeats, and for requests of commands on other nodes. */
export async function openClusterPort(options: ClusterPortOptions) {
  const server = createServer(
    { ...tlsOptionsOf(options.identity), requestCert: true, handshakeTimeout: 5000 },
    (request, response) => void answer(options, request, response),
  );
  const admit = limitStrangers(server);
  /** Includes sockets that were upgraded to heartbeats, which the server no longer tracks. */
  const sockets = new Set<TLSSocket>();
  server.on('secureConnection', (socket: TLSSocket) => {
    const caller = callerOf(socket);
    if (caller === null) return void socket.destroy();
    if (options.isNode(caller)) admit(socket);
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
  });
  server.on('upgrade', (request: IncomingMessage, socket: Duplex) =>
    upgrade(options, request, socket),
  );
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  server.once('error', reject);
  server.listen({ port: options.port, host: options.self }, resolve);
  await promise;
  return {
    port: (server.address() as AddressInfo).port,
    /** Applies to new connections. */
    setIdentity: (identity: Identity) => server.setSecureContext(tlsOptionsOf(identity)),
    close: () => {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

/**
 * Any account on a node can open connections. Above the limit the oldest one ends, so that idle ones
 * cannot keep the nodes out.
 * @returns a function that exempts a connection
 */
function limitStrangers(server: Server): (socket: Socket) => void {
  const strangers = new Map<string, Socket>();
  const endpointOf = ({ remoteAddress, remotePort }: Socket) => `${remoteAddress} ${remotePort}`;
  server.on('connection', (socket: Socket) => {
    const endpoint = endpointOf(socket);
    strangers.set(endpoint, socket);
    socket.once('close', () => strangers.delete(endpoint));
    const [oldest] = strangers;
    if (strangers.size <= maxStrangers || oldest === undefined) return;
    strangers.delete(oldest[0]);
    oldest[1].destroy();
  });
  return (socket) => void strangers.delete(endpointOf(socket));
}

/** The caller's address, if it has the certificate of the agent there. */
function callerOf(socket: TLSSocket): Ip | null {
  const certificate = socket.getPeerX509Certificate();
  const from = remoteIp(socket.remoteAddress);
  return certificate !== undefined && from !== null && isAgentOf(certificate, from) ? from : null;
}

/** The handshake has checked the certificate. A connection that failed that check is destroyed. */
function isFromNode({ socket }: IncomingMessage, { isNode }: ClusterPortOptions): boolean {
  const from = remoteIp(socket.remoteAddress);
  return !socket.destroyed && from !== null && isNode(from);
}

function upgrade(options: ClusterPortOptions, request: IncomingMessage, socket: Duplex): void {
  const { state, protocols = {} } = options;
  const protocol = request.headers.upgrade ?? '';
  socket.on('error', () => socket.destroy());
  if (!isFromNode(request, options)) return void socket.destroy();
  const read =
    protocol === heartbeatProtocol
      ? framesOf(questionBytes, (asked) => socket.write(echo(asked, Date.now(), state())))
      : Object.hasOwn(protocols, protocol) && protocols[protocol]?.(socket);
  if (!read) return void socket.destroy();
  // The caller replaces a silent connection. Over a failing link, its end would never be noticed.
  (socket as TLSSocket).setNoDelay(true).setTimeout(idleTimeoutMs, () => socket.destroy());
  socket.write(
    `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: ${protocol}\r\n\r\n`,
  );
  socket.on('data', read);
  socket.once('end', () => socket.destroy());
}

async function answer(
  options: ClusterPortOptions,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  if (request.method !== 'POST') request.resume();
  if (!isFromNode(request, options)) {
    const membership = JSON.stringify(options.membership?.() ?? null);
    return void response.writeHead(403, { connection: 'close' }).end(membership);
  }
  const disconnected = new AbortController();
  response.once('close', () => disconnected.abort());
  try {
    const { pathname, searchParams } = new URL(request.url ?? '/', 'https://agent');
    const route =
      options.routes[request.method === 'GET' ? pathname : `${request.method} ${pathname}`];
    if (route === undefined) return void response.writeHead(404).end();
    await route(searchParams, response, disconnected.signal);
  } catch (error) {
    if (!response.headersSent) response.writeHead(500);
    response.end(messageOf(error));
  }
}

export interface Dial {
  readonly self: Ip;
  readonly peer: Ip;
  readonly port: number;
  readonly identity: Identity;
}

/** Node's own types lack this option. */
type SecuredRequest = RequestOptions & { readonly secureContext: SecureContext };

/** Options for a request to the agent at this address. No other certificate is accepted. */
export const dial = (
  { self, peer, port, identity }: Dial,
  contextOf: ContextOf = createSecureContext,
): SecuredRequest => ({
  secureContext: contextOf(tlsOptionsOf(identity)),
  host: peer,
  port,
  // The other nodes accept only this address, even if another route leads to them.
  localAddress: self,
  agent: false,
  checkServerIdentity: (_host, { raw }) =>
    isAgentOf(new X509Certificate(raw), peer)
      ? undefined
      : new Error(`what answers at ${peer} is not the agent of that node`),
});

/** id-kp-clientAuth (RFC 5280, 4.2.1.12). The TLS CA's public server certificates lack it. */
const clientAuth = '1.3.6.1.5.5.7.3.2';

/** Whether a certificate from the cluster's TLS CA belongs to the agent at this address. */
const isAgentOf = (certificate: X509Certificate, ip: Ip): boolean =>
  certificate.keyUsage?.includes(clientAuth) === true &&
  inspectCertificate(certificate.toString()).names.includes(ip);

/** The address of the peer; null if the connection has ended. */
function remoteIp(address: string | undefined): Ip | null {
  const plain = address?.replace(/^::ffff:(?=\d+\.)/i, '') ?? '';
  return isIP(plain) === 0 ? null : parseIp(plain);
}
