import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { Health } from '../daemon/health.ts';
import { watch } from '../daemon/watch.ts';
import type { Setup } from '../setup.ts';
import { followPeers } from '../source/follow-peers.ts';
import { holdPeers } from '../source/hold-peers.ts';
import { makeCertificate } from './https-origin.ts';
import type { NodeOnDisk } from './node-on-disk.ts';
import { stateDirOf } from './run-command.ts';
import { Scene } from './scene.ts';

/** Nodes on loopback addresses that answer as NGINX does under the internal name. */
export class PeerScene extends Scene {
  static readonly downAddress = '127.0.69.99';
  /** NGINX answers 403 until it has a list of nodes with the caller. */
  admitsCallers = true;
  readonly caFile = join(this.root, 'ca.pem');
  readonly callers = new Set<string | undefined>();
  readonly #key = join(this.root, 'key.pem');
  readonly #servers = new Map<string, Server>();
  #port = 0;

  async addPeer(): Promise<NodeOnDisk> {
    if (this.#servers.size === 0) makeCertificate(this.#key, this.caFile);
    const address = `127.0.69.${this.#servers.size + 1}`;
    const node = this.node(address);
    const pair = { key: readFileSync(this.#key), cert: readFileSync(this.caFile) };
    const server = createServer(pair, ({ url = '', socket }, response) => {
      this.callers.add(socket.remoteAddress);
      if (!this.admitsCallers) return void response.writeHead(403).end();
      const path = join(node.root, url.replace(/^\/krillsync/, 'state'));
      if (!existsSync(path)) return void response.writeHead(404).end();
      response.setHeader('last-modified', statSync(path).mtime.toUTCString());
      response.end(readFileSync(path));
    });
    server.keepAliveTimeout = 60_000;
    this.#servers.set(address, server);
    await once(server.listen(this.#port, address), 'listening');
    this.#port = (server.address() as AddressInfo).port;
    reportHealth(node);
    return node;
  }

  /** The setup of a follower that has just started. Its first peer is down. */
  following(node: NodeOnDisk, caFile = this.caFile) {
    return followPeers(...this.#peersOf(node, caFile));
  }

  /** The same peers, for a node with the volume. */
  holdPeers(node: NodeOnDisk, monotonicMs: () => number) {
    return holdPeers(...this.#peersOf(node, this.caFile), monotonicMs);
  }

  #peersOf(node: NodeOnDisk, caFile: string) {
    const base = `https://localhost:${this.#port}/rrdp/`;
    const addresses = [PeerScene.downAddress, ...this.#servers.keys()];
    return [addresses, { ...node.setup(), base, caFile, userAgent: 'test' }] as const;
  }

  override remove(): void {
    for (const server of this.#servers.values()) server.close().closeAllConnections();
    super.remove();
  }
}

/** Starts the daemon, and stops it after one update. @returns its error, or "ok" */
export async function watchOnce(node: NodeOnDisk, changes: Partial<Setup>): Promise<string> {
  const stop = new AbortController();
  await watch(node.setup({ ...changes, stop: stop.signal }), {
    pollMs: 10,
    updated: () => stop.abort('ok'),
    failed: (_fault, message) => stop.abort(message),
  });
  return stop.signal.reason;
}

export function reportHealth(node: NodeOnDisk, changes: Partial<Health> = {}): void {
  const health = { sourceSeenAt: new Date().toISOString(), ...changes };
  mkdirSync(stateDirOf(node), { recursive: true });
  writeFileSync(join(stateDirOf(node), 'health.json'), JSON.stringify(health));
}
