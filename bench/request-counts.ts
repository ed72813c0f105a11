import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { requestCounts } from '../packages/logs/src/request-counts.ts';

/**
 * Measures what the agent pays to count requests for its metrics: the processor time for a log of a
 * million requests, which it reads in the blocks of its usual work. It also prints the share of a
 * core for 1,000 requests a second.
 *
 * Usage: node bench/request-counts.ts [LINES]   (default: 1000000)
 */

const lines = Number(process.argv[2] ?? 1_000_000);
const directory = mkdtempSync(join(tmpdir(), 'bench-requests-'));
const session = '8a9c2a2e-6a3c-4a11-9a53-2b9b6a4b8f11';
const paths = [
  '/rrdp/notification.xml',
  `/rrdp/${session}/1234/0a1b2c3d4e5f6071/delta.xml`,
  `/rrdp/${session}/1234/0a1b2c3d4e5f6071/snapshot.xml`,
];
const agents = ['Routinator/0.15.2', 'OpenBSD rpki-client', 'fort/1.6.7', 'Mozilla/5.0 (X11)'];

try {
  const log = join(directory, 'nginx.log');
  writeFileSync(log, '');
  const counts = requestCounts({ now: Date.now, sleep: async () => undefined }, directory);
  await counts.poll();
  writeLog(log);
  const before = process.cpuUsage();
  await counts.poll();
  const { user, system } = process.cpuUsage(before);
  const each = (user + system) / lines;
  const [requests] = counts.metrics();
  const counted = requests?.samples.reduce((all, [, count]) => all + Number(count), 0);
  console.log(`${counted} requests, load ${loadavg()[0]?.toFixed(1)}`);
  console.log(`${each.toFixed(2)} µs of processor time for each`);
  console.log(`${(each / 10).toFixed(2)} % of a core at 1,000 requests a second`);
} finally {
  rmSync(directory, { recursive: true });
}

function writeLog(path: string): void {
  const file = openSync(path, 'a');
  const time = new Date().toISOString().replace('Z', '+00:00');
  for (let at = 0; at < lines; at += 1000) {
    const some = Array.from({ length: Math.min(1000, lines - at) }, (_, n) => {
      const [asked, agent] = [paths[n % paths.length], agents[n % agents.length]];
      return `192.0.2.1 [${time}] rrdp.example.net "GET ${asked} HTTP/1.1" 200 1234 "${agent}" 0.000\n`;
    });
    writeSync(file, some.join(''));
  }
  closeSync(file);
}
