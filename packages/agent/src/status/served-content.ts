import { createConnection } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { SecureContext } from 'node:tls';
import {
  type ClusterSettings,
  messageOf,
  notificationName,
  rsyncdConnections,
  type ServicePorts,
  sessionAndSerial,
  usualSettings,
} from '@krillmanager/core';
import { countConnections } from '@krillmanager/host';
import {
  askNginx,
  type HttpsEndpoint,
  type NginxAnswer,
  type PresentedCertificate,
} from './ask-nginx.ts';

const timeoutMs = 3000;

export interface ServedContent {
  readonly session: string | null;
  readonly serial: number | null;
  /** Null if NGINX returned the notification. */
  readonly httpProblem: string | null;
  /** Null if the certificate stays valid long enough. */
  readonly certificateProblem: string | null;
  readonly certificate?: PresentedCertificate | null;
  /** Null if rsyncd sent its greeting, or has reached its connection limit. */
  readonly rsyncProblem: string | null;
}

/** The content for a client on this machine: the notification over TLS, and rsyncd's greeting. */
export async function servedContent(
  rrdpName: string,
  trust: SecureContext | Promise<SecureContext>,
  { https, rsync }: ServicePorts,
  settings: Pick<ClusterSettings, 'uris' | 'rsync'> = usualSettings,
): Promise<ServedContent> {
  const path = settings.uris.rrdpPath + notificationName(settings);
  const [content, rsyncProblem] = await Promise.all([
    contentOf(async () =>
      fetchNotification({ name: rrdpName, trust: await trust, port: https }, path),
    ),
    greetUnlessFull(rsync, rsyncdConnections(settings)).then(
      () => null,
      (error: unknown) => `rsyncd: ${messageOf(error)}`,
    ),
  ]);
  return { ...content, rsyncProblem };
}

/** With a third party's repository, only NGINX's service for Krill is checked. */
export async function servedKrillProxy(
  krillName: string,
  trust: SecureContext | Promise<SecureContext>,
  { https }: ServicePorts,
): Promise<ServedContent> {
  // Any status is accepted. NGINX itself answers this path, because Krill may be away.
  const content = await contentOf(async () => ({
    ...(await askNginx(
      { name: krillName, trust: await trust, port: https },
      { method: 'HEAD', path: '/metrics' },
    )),
    ...noVersion,
  }));
  return { ...content, rsyncProblem: null };
}

const noVersion = { session: null, serial: null } as const;

type Content = Pick<ServedContent, 'session' | 'serial'>;

async function contentOf(
  fetch: () => Promise<Content & Pick<NginxAnswer, 'certificateProblem' | 'certificate'>>,
): Promise<Omit<ServedContent, 'rsyncProblem'>> {
  try {
    const { session, serial, certificateProblem: problem, certificate } = await withOneRetry(fetch);
    const certificateProblem = problem && `NGINX: ${problem}`;
    return { session, serial, httpProblem: null, certificateProblem, certificate };
  } catch (error) {
    return { ...noVersion, httpProblem: `NGINX: ${messageOf(error)}`, certificateProblem: null };
  }
}

const retryAfterMs = 800;

/** While NGINX loads a certificate, it presents the old one for a moment. That is not a problem. */
async function withOneRetry<T>(fetch: () => Promise<T>): Promise<T> {
  const startedMs = Date.now();
  try {
    return await fetch();
  } catch (error) {
    if (Date.now() - startedMs > retryAfterMs) throw error;
    await sleep(retryAfterMs);
    return fetch();
  }
}

async function fetchNotification(
  endpoint: HttpsEndpoint,
  path: string,
): Promise<Content & NginxAnswer> {
  const answer = await askNginx(endpoint, { method: 'GET', path });
  if (answer.status !== 200) throw new Error(`HTTP status ${answer.status} for the notification`);
  return { ...answer, ...sessionAndSerial(answer.text) };
}

const usualGreetingMs = 250;

/**
 * At its connection limit, rsyncd lets new clients wait. That is a fault of its own. If it also failed
 * /ready, a crowd of rsync clients would take RRDP off the balancer, on one node after the other.
 */
async function greetUnlessFull(port: number, limit: number): Promise<void> {
  const greeting = greetRsyncd(port);
  const isLate = await Promise.race([greeting, sleep(usualGreetingMs, true, { ref: false })]);
  if (isLate && (await countConnections(port)) < limit) await greeting;
}

/** The daemon sends its greeting first: "@RSYNCD: 32.0 …". */
export function greetRsyncd(port: number, waitMs: number = timeoutMs): Promise<void> {
  return new Promise((resolve, reject) => {
    // Connections from this address are not logged (docker/rsyncd/serve-rsync).
    const options = { localAddress: '127.0.0.2', timeout: waitMs };
    const socket = createConnection({ host: '127.0.0.1', port, ...options });
    socket.on('data', (chunk: Buffer) => {
      socket.destroy();
      if (chunk.subarray(0, 8).toString('latin1') === '@RSYNCD:') resolve();
      else reject(new Error(`something else answers on port ${port}`));
    });
    socket.on('timeout', () => socket.destroy(new Error(`no answer within ${waitMs} ms`)));
    socket.on('error', reject);
    socket.on('close', () => reject(new Error('closed without a greeting')));
  });
}
