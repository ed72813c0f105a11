import { readFileSync } from 'node:fs';
import { get } from 'node:https';
import { connect } from 'node:net';
import { counts } from '@krillmanager/testkit/counts';

/** Sends requests to one host until it is stopped. */
export interface ContinuousClient {
  stop(): Promise<{ readonly requests: number; readonly failures: readonly string[] }>;
}

const defaultTimeoutMs = 3000;

/** Fetches the notification over HTTPS, each time on a new connection. */
export function fetchContinuously(ip: string, tlsCa: string): ContinuousClient {
  const ca = readFileSync(tlsCa);
  return askContinuously(`https ${ip}`, () => fetchNotification(ip, ca));
}

/** Lists rsyncd's modules, which takes a full handshake. */
export const listContinuously = (ip: string): ContinuousClient =>
  askContinuously(`rsync ${ip}`, () => listModules(ip));

function askContinuously(what: string, ask: () => Promise<string>): ContinuousClient {
  const failures: string[] = [];
  let requests = 0;
  let stopped = false;
  const run = (async () => {
    while (!stopped) {
      requests += 1;
      await ask().catch((error: unknown) =>
        failures.push(`${new Date().toISOString()} ${what}: ${String(error)}`),
      );
      await new Promise((resolve) => setTimeout(resolve, counts.requestPauseMs));
    }
  })();
  return {
    stop: async () => {
      stopped = true;
      await run;
      return { requests, failures };
    },
  };
}

/** @throws Error unless the daemon sends its greeting, its modules and the end of the list. */
export function listModules(ip: string, timeoutMs = defaultTimeoutMs): Promise<string> {
  return new Promise((resolve, reject) => {
    let output = '';
    const socket = connect({ host: ip, port: 873, timeout: timeoutMs });
    socket.once('data', () => socket.write('@RSYNCD: 31.0\n#list\n'));
    socket.on('data', (chunk) => {
      output += chunk.toString('latin1');
    });
    socket.on('timeout', () => socket.destroy(new Error('timeout')));
    socket.on('error', reject);
    socket.on('close', () =>
      output.includes('repo') && output.includes('@RSYNCD: EXIT')
        ? resolve(output)
        : reject(new Error(`closed after ${JSON.stringify(output)}`)),
    );
  });
}

export function fetchNotification(ip: string, ca: Buffer): Promise<string> {
  return new Promise((resolve, reject) => {
    const asked = get(
      {
        host: ip,
        servername: 'rrdp.lab',
        headers: { host: 'rrdp.lab' },
        path: '/rrdp/notification.xml',
        ca,
        agent: false,
        timeout: defaultTimeoutMs,
      },
      (answer) => {
        let body = '';
        answer.setEncoding('utf8');
        answer.on('data', (chunk: string) => {
          body += chunk;
        });
        answer.on('error', reject);
        answer.on('end', () =>
          answer.statusCode === 200
            ? resolve(body)
            : reject(new Error(`status ${answer.statusCode}`)),
        );
      },
    );
    asked.on('timeout', () => asked.destroy(new Error('timeout')));
    asked.on('error', reject);
  });
}
