// Measures an outage. Connections begin at a fixed rate, so one that hangs hides no others.
import { connect } from 'node:net';
import { fetchNotification, listModules } from './client.ts';

const intervalMs = 100;
/** Before TCP repeats its SYN, which would hide up to a second. */
const lateMs = 900;
const connectTimeoutMs = 3000;

export interface FailedConnection {
  readonly ip: string;
  readonly beganMs: number;
  readonly error: string;
}

const handshake = (host: string): Promise<void> =>
  new Promise((resolve, reject) => {
    const socket = connect({ host, port: 443, timeout: connectTimeoutMs });
    let lateness: Error | undefined;
    // If this process was slow, the answer is waiting to be read.
    setTimeout(setImmediate, lateMs, () => {
      lateness = new Error('connected late');
    });
    socket.on('connect', () => socket.destroy(lateness)).on('close', () => resolve());
    socket.on('timeout', () => socket.destroy(new Error('no SYN-ACK')));
    socket.on('error', reject);
  });

/** Each address gets ten connections a second: one for RRDP, one for rsync, and bare handshakes. */
export async function failuresDuring(
  ips: readonly string[],
  ca: Buffer,
  work: () => Promise<unknown>,
) {
  const failures: FailedConnection[] = [];
  const attempts: Promise<unknown>[] = [];
  const ask = (ip: string, turn: number) =>
    turn === 0 ? fetchNotification(ip, ca) : turn === 5 ? listModules(ip) : handshake(ip);
  let round = 0;
  const timer = setInterval(() => {
    const beganMs = Date.now();
    round += 1;
    for (const [index, ip] of ips.entries()) {
      const record = (error: unknown) => failures.push({ ip, beganMs, error: String(error) });
      attempts.push(ask(ip, (round + index) % 10).catch(record));
    }
  }, intervalMs);
  await work().finally(() => clearInterval(timer));
  await Promise.all(attempts);
  return { failures, attempts: attempts.length };
}

/** From the first connection that failed to the last one. */
export function outageMs(failures: readonly FailedConnection[]): number {
  const times = failures.map(({ beganMs }) => beganMs);
  return times.length === 0 ? 0 : Math.max(...times) - Math.min(...times) + intervalMs;
}
