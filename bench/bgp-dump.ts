import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import {
  settingsWith,
  startLocalKrill,
  useRealKrill,
} from '../packages/supervisor/src/testing/local-krill.ts';

/**
 * Measures Krill's memory without a dump of BGP, with one, and after it has loaded the next one.
 * Krill looks for that after 10 minutes. The routes are invented, and a sixth of them is IPv6.
 *
 * Usage: node bench/bgp-dump.ts [ROUTES]   (default: 1300000)
 */

const routes = Number(process.argv[2] ?? 1_300_000);
const six = Math.round(routes / 6);

/** Spreads the numbers from 0 on over 24 bits. No two get the same place. */
const spread = (at: number): number => Math.imul(at, 0x9e3779b1) & 0xffffff;

function dumpOf(length: number, prefix: (bits: number) => string): Buffer {
  const line = (_: unknown, at: number) => `${1 + (at % 80_000)}\t${prefix(spread(at))}\t300\n`;
  return gzipSync(Array.from({ length }, line).join(''));
}

const dumps: Readonly<Record<string, Buffer>> = {
  '/4': dumpOf(routes - six, (bits) => `${bits >> 16}.${(bits >> 8) & 255}.${bits & 255}.0/24`),
  '/6': dumpOf(six, (bits) => `2a00:${(bits >> 8).toString(16)}:${(bits & 255).toString(16)}::/48`),
};
const server = createServer(({ url = '' }, to) => {
  to.end(dumps[url]);
  server.emit(url);
});
await once(server.listen(0, '127.0.0.1'), 'listening');
const base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

async function report(what: string, pid: number): Promise<void> {
  await pause(20_000);
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const [now, peak] = ['VmRSS', 'VmHWM'].map((name) =>
    Math.round(Number(new RegExp(`${name}:\\s*(\\d+)`).exec(status)?.[1]) / 1024),
  );
  const times = readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ').slice(13, 15).map(Number);
  const seconds = times.reduce((sum, ticks) => sum + ticks) / 100;
  console.log(`${what}: ${now} MiB, at most ${peak} MiB; ${seconds} s of processor time so far`);
}

useRealKrill();
console.log(`${routes} routes, load ${loadavg()[0]?.toFixed(1)}`);
const settings = {
  bgp_riswhois_v4_uri: `${base}/4`,
  bgp_riswhois_v6_uri: `${base}/6`,
  bgp_riswhois_refresh_minutes: 1,
};
for (const bgp of [false, true]) {
  const dir = mkdtempSync(join(tmpdir(), 'bench-bgp-'));
  const fetched = once(server, '/6');
  const krill = await startLocalKrill(settingsWith({ mode: 'own', bgp, settings }), dir);
  if (bgp) await fetched;
  await report(bgp ? 'with the dump' : 'without a dump', krill.process.pid);
  if (bgp) await once(server, '/6').then(() => report('with the next one', krill.process.pid));
  for (const line of krill.log.filter((each) => each.includes('[ERROR]'))) console.log(line);
  await krill.stop();
  rmSync(dir, { recursive: true });
}
server.close();
