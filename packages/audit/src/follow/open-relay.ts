import { once } from 'node:events';
import { createServer as createProxy, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer, request } from 'node:https';
import type { AddressInfo } from 'node:net';
import { type Duplex, pipeline } from 'node:stream';
import { sniName } from '@krillmanager/core';
import { makeTlsPair } from './throw-away-certificates.ts';

export interface WebServer {
  readonly address: string;
  readonly port: number;
}

export const anchorPath = '/throw-away-anchor.cer';

/**
 * Opens an HTTP CONNECT proxy on loopback, through which rpki-client probes one web server,
 * whatever DNS says. The proxy terminates TLS with a throw-away certificate, because the server's
 * own may be from a TLS CA that this machine does not trust.
 * @param anchor an RPKI trust anchor certificate, which the proxy itself serves at `anchorPath`
 */
export async function openRelay(notification: URL, { address, port }: WebServer, anchor: Buffer) {
  const pair = await makeTlsPair(notification.hostname);
  /** The web server's HTTP errors and connection errors. */
  const failures: string[] = [];

  const forward = (
    { url: path = '', headers }: IncomingMessage,
    clientResponse: ServerResponse,
  ): void => {
    if (path === anchorPath) return void clientResponse.end(anchor);
    const upstreamRequest = request({
      host: address,
      port,
      path,
      servername: sniName(notification.hostname),
      // NGINX neither logs nor counts these requests.
      headers: { ...headers, 'user-agent': 'krillmanager-agent' },
      rejectUnauthorized: false,
      agent: false,
    });
    upstreamRequest.on('response', (response) => {
      const { statusCode: status = 0 } = response;
      if (status >= 400) failures.push(`HTTP status ${status} ${describeFile(path, notification)}`);
      pipeline(response, clientResponse.writeHead(status, response.headers), () => undefined);
    });
    upstreamRequest.on('error', ({ message }) => {
      if (!clientResponse.destroyed) failures.push(message);
      clientResponse.destroy();
    });
    clientResponse.on('close', () => upstreamRequest.destroy());
    upstreamRequest.end();
  };

  const tlsServer = createServer(pair, forward);
  const tunnels = new Set<Duplex>();
  const proxy = createProxy((_, clientResponse) => clientResponse.writeHead(405).end());
  proxy.on('connect', (_, tunnel: Duplex) => {
    tunnels.add(tunnel.on('error', () => undefined));
    tunnel.write('HTTP/1.1 200 OK\r\n\r\n');
    tlsServer.emit('connection', tunnel);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  return {
    uri: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    certificate: pair.cert,
    failures,
    [Symbol.dispose]: (): void => {
      proxy.close().closeAllConnections();
      for (const tunnel of tunnels) tunnel.destroy();
    },
  };
}

function describeFile(path: string, notification: URL): string {
  if (path === notification.pathname) return 'instead of a notification';
  return `for ${path.endsWith('snapshot.xml') ? 'the snapshot' : path}`;
}
