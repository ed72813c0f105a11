import { setServers } from 'node:dns/promises';
import { readFileSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, describe, expect, jest, test } from '@jest/globals';
import {
  type ClusterSettings,
  hourMs,
  onVolume,
  parseIp,
  usualSettings,
  type VolumeFiles,
} from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { type AcmePorts, readAcmeState } from '@krillmanager/tls/acme/acme-state';
import { obtainCertificate } from '@krillmanager/tls/acme/public-certificate';
import { isSignedBy } from '@krillmanager/tls/certificates/certificate-names';
import { opensslCertificates } from '@krillmanager/tls/certificates/openssl-certificates';
import {
  type ServingCertificates,
  servingCertificates,
} from '@krillmanager/tls/testing/serving-certificates';
import { fetched } from './fetched.ts';
import { LocalNginx } from './local-nginx.ts';
import { Pebble } from './pebble.ts';
import { startProxy } from './tinyproxy.ts';

const names = ['krill.lab', 'rrdp.lab', 'rsync.lab'] as const;
const [first, second] = ['127.0.18.1', '127.0.18.2'];
const ports = { ...usualSettings.ports, http: 18_081, https: 18_444 };
const eabKey = Buffer.from('a key that the authority gave its customer').toString('base64url');

let dir: string;
let pebble: Pebble;
let nodes: readonly LocalNginx[];
let settings: ClusterSettings;
let before: ServingCertificates;
let account: { readonly key: string; readonly thumbprint: string };
let tree: Map<string, string>;
let resolve: (name: string) => string | null;
let text: (name: string) => string | null = () => null;
let laterMs: number;

beforeAll(async () => {
  // No name server of this machine is asked.
  setServers(['127.0.18.9:9']);
  dir = temporaryDirectory();
  pebble = new Pebble('127.0.18.9', join(dir, 'pebble'));
  const made = await opensslCertificates({ scratch: dir }).accountKey();
  account = { key: made.key.reveal(), thumbprint: made.thumbprint };
  settings = {
    ...usualSettings,
    ports,
    tls: { mode: 'acme', email: 'noc@example.net', directory: pebble.directory },
    domains: { krill: names[0], rrdp: names[1], rsync: names[2] },
    krill: { mode: 'own', ca: 'ca' },
    release: 'r1',
    nodes: [first, second].map((ip) => parseIp(ip ?? '')),
  };
  before = await servingCertificates(names);
  nodes = settings.nodes.map((ip) => new LocalNginx(ip, join(dir, ip)));
  for (const node of nodes) {
    await node.write('tls/thumbprint.conf', `set $thumbprint "${account.thumbprint}";\n`);
    await node.start(settings, before);
  }
  await pebble.start({
    httpPort: ports.http,
    resolve: (name) => resolve(name),
    text: (name) => text(name),
    badNonces: 30,
  });
});
afterAll(async () => {
  await pebble.stop();
  for (const node of nodes) await node.stop();
});
beforeEach(() => {
  laterMs = 0;
  resolve = () => second ?? null;
  const { key } = account;
  tree = new Map([
    [onVolume.settings, JSON.stringify(settings)],
    [onVolume.acmeAccount, JSON.stringify({ key, authority: pebble.authority, eabKey: null })],
    [onVolume.certificate, before.server],
    [onVolume.certificateKey, before.key],
  ]);
});

const files = {
  read: async (path: string) => tree.get(path) ?? null,
  write: async (path: string, content: string) => void tree.set(path, content),
  remove: async (path: string) => void tree.delete(path),
} as unknown as VolumeFiles;

const obtain = (options: Partial<Parameters<typeof obtainCertificate>[1]> = {}) => {
  const acme: AcmePorts = {
    files,
    certificates: opensslCertificates({ scratch: dir }),
    // Pebble decides within milliseconds, but asks its clients to wait a second.
    clock: { now: () => Date.now() + laterMs, sleep: () => sleep(50) },
    acmeLock: () => ({ tryLock: async () => ({ held: true, release: async () => undefined }) }),
    scratch: dir,
  };
  return obtainCertificate(acme, { log: () => undefined, ...options });
};
const served = () => tree.get(onVolume.certificate) ?? '';
const change = (more: Partial<ClusterSettings>) =>
  tree.set(onVolume.settings, JSON.stringify({ ...settings, ...more }));

/** Even at 0%, Pebble reuses one authorization in a hundred. A new account has none. */
async function useNewAccount() {
  const made = await opensslCertificates({ scratch: dir }).accountKey();
  const key = made.key.reveal();
  account = { key, thumbprint: made.thumbprint };
  tree.set(
    onVolume.acmeAccount,
    JSON.stringify({ key, authority: pebble.authority, eabKey: null }),
  );
  for (const node of nodes) {
    await node.write('tls/thumbprint.conf', `set $thumbprint "${account.thumbprint}";\n`);
    await node.reload();
  }
}

describe('a certificate of a public authority', () => {
  test('replaces the one of the cluster, which is kept, and stays until it is due', async () => {
    expect(await obtain()).toBe('issued');
    expect(served()).not.toBe(before.server);
    expect(tree.get(onVolume.previousCertificate)).toBe(before.server);
    const { issued } = await readAcmeState(files);
    const days = ((issued?.renewAtMs ?? 0) - Date.now()) / (24 * hourMs);
    expect(days).toBeGreaterThan(55);
    expect(days).toBeLessThan(65);
    const current = served();
    expect(await obtain()).toBe('valid');
    laterMs = 66 * 24 * hourMs;
    expect(await obtain()).toBe('issued');
    expect(served()).not.toBe(current);
  });

  test('is taken up by NGINX while clients ask, and no request fails', async () => {
    const [both, newOne] = [join(dir, 'both.pem'), join(dir, 'new.pem')];
    const root = await pebble.root();
    await writeFile(both, `${before.authority}\n${root}`);
    await writeFile(newOne, root);
    // Over HTTP/2, an old worker tells a client to ask again, and curl takes that for a failure.
    const curl = ['--http1.1'];
    const ask = (tlsCa: string) =>
      fetched(`https://rrdp.lab:${ports.https}/`, { ip: first ?? '', authority: tlsCa, curl });
    const failures: string[] = [];
    let isDone = false;
    const client = (async () => {
      while (!isDone) await ask(both).catch((error: unknown) => failures.push(String(error)));
    })();
    await obtain();
    await nodes[0]?.write('tls/server.key', tree.get(onVolume.certificateKey) ?? '');
    await nodes[0]?.write('tls/server.pem', served());
    await nodes[0]?.reload();
    expect((await ask(newOne)).status).toBe(404);
    isDone = true;
    await client;
    expect(failures).toEqual([]);
  });

  test('is renewed when its authority says so', async () => {
    await obtain();
    const current = served();
    await pebble.suggestRenewal(current, new Date(Date.now() - 2 * hourMs), new Date());
    expect(await obtain()).toBe('valid');
    laterMs = 7 * hourMs;
    expect(await obtain()).toBe('issued');
    expect(served()).not.toBe(current);
  });

  test('is not ordered if a node would fail the validation, and the node is named', async () => {
    await nodes[0]?.write('tls/thumbprint.conf', 'set $thumbprint "old";\n');
    await nodes[0]?.reload();
    await expect(obtain()).rejects.toThrow(`${first} does not answer challenges for krill.lab yet`);
    expect(await readAcmeState(files)).toEqual({});
    await nodes[0]?.write('tls/thumbprint.conf', `set $thumbprint "${account.thumbprint}";\n`);
    await nodes[0]?.reload();
  });

  test('is ordered although a node is down', async () => {
    change({ nodes: [...settings.nodes, parseIp('127.0.18.3')] });
    expect(await obtain()).toBe('issued');
  });

  test('is ordered in the end if only the authority reaches port 80', async () => {
    change({ nodes: [parseIp('127.0.18.3')] });
    await expect(obtain()).rejects.toThrow('is not asked yet');
    expect(await obtain({ waitedMs: hourMs })).toBe('issued');
  });

  test("is ordered although the tests' name server stalls, as on a busy machine", async () => {
    await useNewAccount();
    resolve = () => {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3000);
      resolve = () => second ?? null;
      return second ?? null;
    };
    expect(await obtain()).toBe('issued');
  });

  test('is tried again later if the authority cannot reach a name', async () => {
    await useNewAccount();
    resolve = (name) => (name === 'rrdp.lab' ? null : (second ?? null));
    await expect(obtain()).rejects.toThrow(/^no certificate from 127\.0\.18\.9:14000: rrdp\.lab: /);
    expect(served()).toBe(before.server);
    expect(await obtain()).toBe('later');
    resolve = () => second ?? null;
    expect(await obtain({ atOnce: true })).toBe('issued');
    expect((await readAcmeState(files)).failure).toBeUndefined();
  });

  test('is tried again at the announced time, also if the renewal was forced', async () => {
    await obtain();
    const full = jest.spyOn(files, 'write').mockRejectedValueOnce(new Error('no space left'));
    await expect(obtain({ force: true })).rejects.toThrow('The next try is at');
    full.mockRestore();
    expect(await obtain()).toBe('later');
    laterMs = hourMs;
    expect(await obtain()).toBe('issued');
    expect(await obtain()).toBe('valid');
  });

  test('needs no port 80 if a program of the operator sets DNS records', async () => {
    const [hook, zone] = [join(dir, 'hook'), join(dir, 'zone')];
    const script = `#!/bin/sh
case $1 in present) echo "$2 $3" >>${zone} ;; cleanup) sed -i "/$3/d" ${zone} ;; esac
`;
    await writeFile(hook, script, { mode: 0o755 });
    resolve = () => null;
    text = (name) => {
      const lines = readFileSync(zone, 'utf8').split('\n');
      return lines.find((line) => line.startsWith(`${name}. `))?.split(' ')[1] ?? null;
    };
    change({ tls: { ...settings.tls, dnsHook: hook } as ClusterSettings['tls'] });
    expect(await obtain()).toBe('issued');
    expect(await readFile(zone, 'utf8')).toBe('');
  });

  test('is ordered through a proxy, unless the authority is an exception', async () => {
    const proxy = await startProxy('127.0.18.8', pebble.ip, dir);
    try {
      change({ proxy: { url: proxy.url, except: [pebble.ip] } });
      expect(await obtain()).toBe('issued');
      expect(proxy.requests()).toEqual([]);
      change({ proxy: { url: proxy.url, except: [] } });
      expect(await obtain({ force: true })).toBe('issued');
      expect(proxy.requests()[0]).toContain(`CONNECT ${pebble.ip}:14000`);
    } finally {
      await proxy.stop();
    }
    await expect(obtain({ force: true })).rejects.toThrow('ECONNREFUSED 127.0.18.8');
  });

  test('is ordered once, if the next node takes over from one that died', async () => {
    const { write } = files;
    const dying = jest.spyOn(files, 'write').mockImplementation(async (path, content, access) => {
      await write(path, content, access);
      if (content.includes('my-order')) throw new Error('it died');
    });
    await expect(obtain()).rejects.toThrow('it died');
    dying.mockRestore();
    const { order } = await readAcmeState(files);
    const key = tree.get(onVolume.acmeNextKey);
    expect(order?.url).toContain('my-order');
    expect(await obtain({ atOnce: true })).toBe('issued');
    expect(tree.get(onVolume.certificateKey)).toBe(key);
  });
});

test('an authority that is away for a day is asked a few times, and then again', async () => {
  await pebble.stop();
  let tries = 0;
  for (; laterMs < 24 * hourMs; laterMs += hourMs / 4) {
    tries += (await obtain().catch(() => 'failed')) === 'failed' ? 1 : 0;
  }
  expect(tries).toBeGreaterThan(5);
  expect(tries).toBeLessThan(20);
  expect(served()).toBe(before.server);
  const eabKeys = { 'key-1': eabKey };
  await pebble.start({
    httpPort: ports.http,
    resolve: (name) => resolve(name),
    lifetime: 21_600,
    eabKeys,
  });
  laterMs += 7 * hourMs;
  await expect(obtain()).rejects.toThrow(/externalAccountBinding/);
});

test('an account is bound to a customer of the authority, and a life of six hours is enough', async () => {
  const tls = { ...settings.tls, eabKeyId: 'key-1', eabKeyFile: '/key' } as ClusterSettings['tls'];
  change({ tls });
  const { key } = account;
  tree.set(onVolume.acmeAccount, JSON.stringify({ key, authority: pebble.authority, eabKey }));
  expect(await obtain()).toBe('issued');
  expect(isSignedBy(before.authority, served())).toBe(false);
  const { issued } = await readAcmeState(files);
  const hours = ((issued?.renewAtMs ?? 0) - Date.now()) / hourMs;
  // Pebble suggests any time of such a short life. The last tenth is too late.
  expect(hours).toBeGreaterThan(-0.1);
  expect(hours).toBeLessThan(5.5);
});
