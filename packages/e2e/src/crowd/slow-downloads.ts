import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { connect as connectHttp2 } from 'node:http2';
import { request } from 'node:https';
import type { Readable } from 'node:stream';
import { connect as connectTls, createSecureContext, type TLSSocket } from 'node:tls';
import { SlowLink } from './slow-link.ts';

export interface Download {
  readonly uri: string;
  /** The server's address. */
  readonly ip: string;
  /** PEM of the trusted TLS CA. */
  readonly authority: string;
  readonly isHttp2?: boolean;
}

/** A client's own address, or the headers by which a test's NGINX takes it for another client. */
export interface Client {
  readonly localAddress?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

const handshakesAtOnce = 20;

/** Validators on slow links. Each has its own connection. */
export class SlowDownloads {
  #running: { readonly link: SlowLink; readonly length: Promise<number> }[] = [];

  /** @returns the status that each client got */
  async start(download: Download, clients: readonly Client[]): Promise<readonly number[]> {
    const { hostname: servername, port } = new URL(download.uri);
    const server = { host: download.ip, port: Number(port || 443) };
    const tls = {
      servername,
      secureContext: createSecureContext({ ca: download.authority }),
      ALPNProtocols: [download.isHttp2 ? 'h2' : 'http/1.1'],
    };
    const ask = download.isHttp2 ? askOverHttp2 : askOverHttp1;
    const startOne = async ({ headers = {}, ...source }: Client): Promise<number> => {
      const link = new SlowLink({ ...server, ...source });
      const socket = connectTls({ ...tls, socket: link });
      await once(socket, 'secureConnect');
      // A download that breaks shows in its length.
      socket.on('error', () => undefined);
      const { status, body } = await ask(download.uri, socket, headers);
      const length = lengthOf(body);
      if (status === 200) this.#running.push({ link, length });
      else link.destroy();
      return status;
    };
    const statuses: number[] = [];
    for (let at = 0; at < clients.length; at += handshakesAtOnce)
      statuses.push(...(await Promise.all(clients.slice(at, at + handshakesAtOnce).map(startOne))));
    return statuses;
  }

  /** Lets the oldest downloads end at full speed. @returns the bytes that each has received */
  finish(count: number): Promise<readonly number[]> {
    const lengths = this.#running.splice(0, count).map(({ link, length }) => {
      link.speedUp();
      return length.finally(() => link.destroy());
    });
    return Promise.all(lengths);
  }

  /** All clients leave. */
  stop(): void {
    for (const { link } of this.#running.splice(0)) link.destroy();
  }
}

/** Of a body that has ended or was cut off. */
function lengthOf(body: Readable): Promise<number> {
  let length = 0;
  body.on('error', () => undefined);
  body.on('data', (chunk: Buffer) => {
    length += chunk.length;
  });
  return new Promise((resolve) => body.on('close', () => resolve(length)));
}

type Ask = (
  uri: string,
  socket: TLSSocket,
  headers: Record<string, string>,
) => Promise<{ readonly status: number; readonly body: Readable }>;

const askOverHttp1: Ask = async (uri, socket, headers) => {
  const call = request(uri, { headers, defaultPort: 443, createConnection: () => socket });
  const [body] = (await once(call.end(), 'response')) as [IncomingMessage];
  call.on('error', () => undefined);
  return { status: body.statusCode ?? 0, body };
};

/** Like curl, it grants a large window. So only TCP slows the server down. */
const http2WindowBytes = 32 * 1024 * 1024;

const askOverHttp2: Ask = async (uri, socket, headers) => {
  const { origin, pathname } = new URL(uri);
  const settings = { initialWindowSize: http2WindowBytes };
  const session = connectHttp2(origin, { createConnection: () => socket, settings });
  await once(session, 'connect');
  session.on('error', () => undefined).setLocalWindowSize(http2WindowBytes);
  const body = session.request({ ':path': pathname, ...headers });
  const [answer] = (await once(body, 'response')) as [{ ':status': number }];
  return { status: answer[':status'], body };
};
