import { createSocket } from 'node:dgram';
import dns, { setServers } from 'node:dns/promises';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { type DnsHook, withDnsRecord } from './dns-record.ts';

const cnames: Readonly<Record<string, string>> = {
  '_acme-challenge.rrdp.lab': 'first.other.lab',
  'first.other.lab': 'last.other.lab',
  '_acme-challenge.circle.lab': '_acme-challenge.circle.lab',
};

/** Knows these CNAMEs and nothing else (RFC 1035, 4). */
const server = createSocket('udp4', (query, { port, address }) => {
  const labels: string[] = [];
  let at = 12;
  for (let length = query[at] ?? 0; length > 0; length = query[at] ?? 0) {
    labels.push(query.toString('latin1', at + 1, at + 1 + length));
    at += length + 1;
  }
  const name = labels.join('.').toLowerCase();
  const target = query.readUInt16BE(at + 1) === 5 ? cnames[name] : undefined;
  const data = `${target}.`.split('.').flatMap((label) => [label.length, ...Buffer.from(label)]);
  const record = target ? [0xc0, 12, 0, 5, 0, 1, 0, 0, 0, 0, 0, data.length, ...data] : [];
  const head = [0x81, name.includes('broken') ? 0x82 : 0x80, 0, 1, 0, target ? 1 : 0, 0, 0, 0, 0];
  const reply = [...query.subarray(0, 2), ...head, ...query.subarray(12, at + 5), ...record];
  server.send(Buffer.from(reply), port, address);
});

let dir: string;
beforeAll(async () => {
  await once(server.bind(0, '127.0.0.1'), 'listening');
  setServers([`127.0.0.1:${server.address().port}`]);
  dir = temporaryDirectory();
  const script = `#!/bin/sh\necho "$*" >>${dir}/calls; env >${dir}/env\n`;
  await writeFile(join(dir, 'hook'), script, { mode: 0o755 });
});
afterAll(() => {
  server.close();
});

async function calls(options: Partial<DnsHook>, domain = 'rrdp.lab'): Promise<string> {
  await writeFile(join(dir, 'calls'), '');
  const hook = { program: join(dir, 'hook'), followsCname: false, environment: {}, ...options };
  await withDnsRecord(hook, { name: `_acme-challenge.${domain}`, value: 'v' }, async () => null);
  return readFile(join(dir, 'calls'), 'utf8');
}

test.each([
  [false, 'rrdp.lab', '_acme-challenge.rrdp.lab.'],
  [true, 'rrdp.lab', 'last.other.lab.'],
  [true, 'plain.lab', '_acme-challenge.plain.lab.'],
])('with followsCname %s, the hook for %s gets %s', async (followsCname, domain, name) => {
  expect(await calls({ followsCname }, domain)).toBe(`present ${name} v\ncleanup ${name} v\n`);
});

test.each([
  ['circle.lab', 'form a loop'],
  ['broken.lab', 'is a CNAME: ESERVFAIL'],
])('the CNAME of %s is not guessed', async (domain, message) => {
  await expect(calls({ followsCname: true }, domain)).rejects.toThrow(message);
});

test('the authority is asked after the wait', async () => {
  const beganMs = performance.now();
  await calls({ waitSeconds: 2 });
  expect(performance.now() - beganMs).toBeGreaterThan(2000);
});

test('the hook gets nothing from the shell of its caller', async () => {
  await calls({ environment: { https_proxy: 'http://proxy.lab:3128' } });
  const lines = (await readFile(join(dir, 'env'), 'utf8')).split('\n');
  const wanted = ['HOME=/root', 'PWD=/', 'https_proxy=http://proxy.lab:3128'];
  expect(lines).toEqual(expect.arrayContaining(wanted));
  expect(process.env).toHaveProperty('JEST_WORKER_ID');
  expect(lines.join()).not.toContain('JEST_WORKER_ID');
});

test('a name server that has only an IPv6 address is asked for the record', async () => {
  jest.spyOn(dns, 'resolveNs').mockResolvedValue(['ns.lab']);
  jest.spyOn(dns, 'resolve6').mockResolvedValue(['::1'] as never);
  const asked = jest.spyOn(dns.Resolver.prototype, 'setServers');
  jest.spyOn(dns.Resolver.prototype, 'resolveTxt').mockResolvedValue([['v']]);
  await calls({});
  expect(asked.mock.calls).toEqual([[['::1']]]);
  jest.restoreAllMocks();
});
