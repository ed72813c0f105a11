import { once } from 'node:events';
import { chmod, rm } from 'node:fs/promises';
import type { Server } from 'node:http';
import { type Fault, fault } from '@krillmanager/core';
import { freePort } from '../tasks/krill/krill-port.ts';

/** Every account may connect. Only root can listen there, because it owns the directory. */
export async function listenOnSocket(server: Server, path: string): Promise<void> {
  await rm(path, { force: true });
  await once(server.listen({ path, readableAll: true, writableAll: true }), 'listening');
}

/** Only root may connect. Until the chmod, the umask keeps others from connecting. */
export async function listenForRoot(server: Server, path: string): Promise<void> {
  await rm(path, { force: true });
  await once(server.listen({ path }), 'listening');
  await chmod(path, 0o600);
}

const retryMs = 2000;

/**
 * Any account can take the port while the agent is down. The agent then works without it, and keeps trying.
 * @returns a function that returns the current faults
 */
export async function listenWhenFree(
  server: Server,
  port: number,
  signal: AbortSignal,
): Promise<() => readonly Fault[]> {
  // Without a host, it listens on both families, or on IPv4 alone if the kernel has no IPv6.
  const listen = () => server.listen({ port });
  server.on('error', () => {
    setTimeout(() => signal.aborted || server.listening || listen(), retryMs).unref();
  });
  await once(listen(), 'listening').catch(() => undefined);
  const what = `another program listens on port ${port}: load balancers and "status" get its answers`;
  return () => (server.listening ? [] : [fault('port-taken', what, freePort(port))]);
}
