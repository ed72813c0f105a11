import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import type { ProbeResult } from './probe.ts';
import { probeMetrics, requireTextfile, writeTextfile } from './textfile.ts';

const uri = 'https://rrdp.example.net/rrdp/notification.xml';
const unknown = { session: null, serial: null, publishedAt: null, ageSeconds: null };
const silent = { ...unknown, headers: {}, certificate: null, ms: null, notes: [] };
const result: ProbeResult = {
  ok: false,
  uri,
  names: [],
  notes: [],
  validUntil: '2026-12-24T00:00:00.000Z',
  problems: [],
  addresses: [
    {
      ...silent,
      address: '192.0.2.1',
      transport: 'rrdp',
      ok: true,
      problems: [],
      serial: 12,
      publishedAt: '2026-12-23T00:00:00.000Z',
      ms: { total: 45 },
      certificate: { names: [], issuer: 'Try', notAfter: '2027-01-01T00:00:00.000Z' },
    },
    { ...silent, address: '2001:db8::1', transport: 'rsync', ok: false, problems: ['refused'] },
  ],
};

test('the metrics have all known values', async () => {
  const lines = (await probeMetrics(result)).split('\n');
  const first = `{uri="${uri}",address="192.0.2.1",transport="rrdp"}`;
  const second = `{uri="${uri}",address="2001:db8::1",transport="rsync"}`;
  const samples = lines.filter((line) => /^k(?!.*run_timestamp)/.test(line));
  expect(samples.map((line) => line.replace('krillmanager_probe_', ''))).toEqual([
    `ok{uri="${uri}"} 0`,
    `valid_until_timestamp_seconds{uri="${uri}"} 1798070400`,
    `address_ok${first} 1`,
    `address_ok${second} 0`,
    `serial${first} 12`,
    `published_timestamp_seconds${first} 1797984000`,
    `certificate_end_timestamp_seconds${first} 1798761600`,
    `duration_seconds${first} 0.045`,
  ]);
  expect(lines).toContain('# TYPE krillmanager_probe_serial gauge');
});

test('the file is replaced as a whole, and all users can read it', async () => {
  const dir = temporaryDirectory();
  const file = join(dir, 'probe.prom');
  await writeTextfile(file, 'old\n');
  await writeTextfile(file, 'new\n');
  expect(readFileSync(file, 'utf8')).toBe('new\n');
  expect(statSync(file).mode & 0o777).toBe(0o644);
  expect(readdirSync(dir)).toEqual(['probe.prom']);
  await expect(writeTextfile(join(file, 'x.prom'), '')).rejects.toThrow(/^cannot write .*x.prom: /);
});

test('a file that node_exporter does not read is refused', () => {
  expect(() => requireTextfile('/dev/stdout')).toThrow(/end in \.prom/);
  requireTextfile('probe.prom');
  requireTextfile('-');
});
