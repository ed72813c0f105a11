import { truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import {
  type ClusterSettings,
  downloadLimits,
  krillTlsName,
  mebibyte,
  minuteMs,
  parseIp,
  usualSettings,
} from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { eventually } from '@krillmanager/testkit/until';
import {
  type ServingCertificates,
  servingCertificates,
} from '@krillmanager/tls/testing/serving-certificates';
import { SlowDownloads } from '../crowd/slow-downloads.ts';
import { fetched } from './fetched.ts';
import { LocalNginx } from './local-nginx.ts';

const [ip, peer, name] = ['127.0.97.1', '127.0.97.2', 'rpki.lab'];
// So a test can name its client.
const http = 'set_real_ip_from 127.0.0.0/8;';
const settings: ClusterSettings = {
  ...usualSettings,
  domains: { krill: name, rrdp: name, rsync: name },
  release: 'r1',
  nodes: [parseIp(ip)],
  ports: { ...usualSettings.ports, http: 18_097, https: 18_497 },
  limits: { ...usualSettings.limits, nginxMiB: 128 },
  krill: { mode: 'own', ca: 'ca' },
  serving: { waitForKrillSeconds: 0 },
  nginx: { http },
};
const { perWorker, perAddress, relays } = downloadLimits(settings);
const serial = '346b0160-76c7-4a45-ab60-d52b4d0b8547/2/7feb45cc22557636';
const [snapshot, delta] = [`${serial}/snapshot.xml`, `${serial}/delta.xml`];
const fileBytes = 16 * mebibyte;

let certificates: ServingCertificates;
let nginx: LocalNginx;
const downloads = new SlowDownloads();

beforeAll(async () => {
  certificates = await servingCertificates([name]);
});
afterEach(async () => {
  downloads.stop();
  await nginx?.stop();
});

async function start(
  changes: Partial<ClusterSettings> = {},
  address = ip,
  files = [snapshot, delta, 'notification.xml'],
): Promise<LocalNginx> {
  nginx = new LocalNginx(address, temporaryDirectory());
  nginx.workers = 1;
  nginx.waitsForPeers = true;
  for (const file of files) {
    await nginx.write(`../publish/rrdp/${file}`, '');
    await truncate(join(nginx.serving, '../publish/rrdp', file), fileBytes);
  }
  await nginx.start({ ...settings, ...changes }, certificates);
  return nginx;
}

const uriOf = (file: string, host = name) => `https://${host}:${settings.ports.https}/rrdp/${file}`;

const download = (uri: string, addresses: readonly string[], isHttp2 = false) =>
  downloads.start(
    { uri, ip, authority: certificates.authority, isHttp2 },
    addresses.map((address) => ({ headers: { 'x-real-ip': address } })),
  );

const strangers = (count: number) => Array.from({ length: count }, (_, at) => `198.51.100.${at}`);

async function fill(uri = uriOf(snapshot)): Promise<void> {
  expect(await download(uri, strangers(perWorker))).toEqual(Array(perWorker).fill(200));
}

const ask = (uri: string, ...curl: readonly string[]) =>
  fetched(uri, { ip, authority: join(nginx.serving, 'tls/authority.pem'), curl });

test('the default limit admits more than 1,000 downloads, and grows with the memory', () => {
  const inAll = (nginxMiB: number) =>
    8 * downloadLimits({ limits: { ...usualSettings.limits, nginxMiB } }).perWorker;
  expect([128, 512, 2048, 65_536].map(inAll)).toEqual([320, 1280, 5120, 16_384]);
});

describe('a full node', () => {
  test.each(['--http1.1', '--http2'])(
    'refuses a snapshot over %s, for a while',
    async (version) => {
      await start();
      await fill();
      expect(await ask(uriOf(snapshot), version)).toMatchObject({
        status: 503,
        headers: { 'retry-after': '10', 'cache-control': 'no-store' },
      });
      expect(await downloads.finish(1)).toEqual([fileBytes]);
      await eventually(
        () => ask(uriOf(snapshot), version, '--head'),
        ({ status }) => status === 200,
        minuteMs,
      );
    },
  );

  test("serves the notification, deltas and Krill's clients", async () => {
    await start();
    await fill();
    for (const file of ['notification.xml', delta])
      expect(await download(uriOf(file), strangers(2))).toEqual([200, 200]);
    const { body } = await ask(`https://${name}:${settings.ports.https}/rfc8181/snapshot/`);
    expect(body).toMatch(/^Krill is not running/);
  });

  test('serves other nodes, but no stranger who asks by the internal name', async () => {
    await start({ nodes: [parseIp(ip), parseIp(peer)] });
    await fill();
    for (const uri of [uriOf(snapshot), uriOf(snapshot, krillTlsName)])
      expect(await download(uri, [peer, '203.0.113.1'])).toEqual([200, 503]);
  });

  test('has its whole capacity again after its worker was killed', async () => {
    await start();
    const greedy = Array(perAddress).fill('203.0.113.1');
    await download(uriOf(snapshot), [...greedy, ...strangers(perWorker)]);
    await nginx.killLimitingWorker();
    const statuses = await download(uriOf(snapshot), [
      ...greedy,
      ...strangers(perWorker - perAddress),
    ]);
    expect(statuses).toEqual(Array(perWorker).fill(200));
  });

  test("refuses beside the operator's own limit_conn and output_buffers", async () => {
    const ownLines = { http: `${http} output_buffers 2 8k;`, server: 'limit_conn addresses 500;' };
    await start({ nginx: ownLines });
    await fill();
    expect(await download(uriOf(snapshot), ['203.0.113.1'])).toEqual([503]);
  });

  test('takes no delta for a snapshot, whatever the path of the repository is', async () => {
    await start({ uris: { ...usualSettings.uris, rrdpPath: '/snapshots/' } });
    const moved = (file: string) => uriOf(file).replace('/rrdp/', '/snapshots/');
    await fill(moved(snapshot));
    expect(await download(moved(snapshot), ['203.0.113.1'])).toEqual([503]);
    expect(await download(moved(delta), ['203.0.113.1'])).toEqual([200]);
  });
});

test.each([
  ['192.0.2.7', '192.0.2.7', '192.0.2.8'],
  ['2001:db8:a0a::1', '2001:db8:a0a::2', '2001:db8:a0a:1::1'],
])('after %s has taken a quarter, %s is refused, and %s is not', async (client, same, other) => {
  await start();
  const quarter = Array(perWorker / 4).fill(client);
  expect(await download(uriOf(snapshot), quarter, true)).toEqual(quarter.map(() => 200));
  expect(await download(uriOf(snapshot), [same, other])).toEqual([503, 200]);
  expect(await download(uriOf(delta), [same])).toEqual([200]);
});

test('few snapshots are relayed from another node at once, and any number of deltas', async () => {
  const changes = { nodes: [parseIp(ip), parseIp(peer)] };
  const source = await start(changes, peer);
  try {
    await start(changes, ip, []);
    const clients = strangers(relays + 1);
    // The requests arrive in any order.
    const statuses = await download(uriOf(snapshot), clients);
    expect(statuses.toSorted()).toEqual([...Array(relays).fill(200), 503]);
    expect(await download(uriOf(delta), clients)).toEqual(clients.map(() => 200));
    expect(await downloads.finish(1)).toEqual([fileBytes]);
  } finally {
    await source.stop();
  }
});
