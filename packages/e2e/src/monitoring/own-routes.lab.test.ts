import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { monitoringRoutes } from '@krillmanager/agent/api/metrics/monitoring-routes';
import { httpServer } from '@krillmanager/agent/api/serve';
import { agentPort, dayMs, hourMs, minuteMs, parseIp } from '@krillmanager/core';
import { statusOf } from '@krillmanager/core/testing/three-nodes';
import { checkRoutesJob } from '@krillmanager/roas/jobs';
import { routeTasks } from '@krillmanager/roas/tasks/routes';
import {
  settingsWith,
  startLocalKrill,
  useRealKrill,
} from '@krillmanager/supervisor/testing/local-krill';
import { settledView } from '@krillmanager/tasks/testing/settled-view';
import { jobDoes, tryTasks } from '@krillmanager/tasks/testing/try-tasks';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { eventually } from '@krillmanager/testkit/until';
import { Prometheus } from './prometheus.ts';

jest.setTimeout(3 * minuteMs);

/** CA benchmark-N holds 10.0.N.0/24, as a child of testbed. */
const roas = {
  'benchmark-0': ['10.0.0.0/24 => 64496', '10.0.0.0/26 => 64497'],
  'benchmark-1': ['10.0.1.0/24 => 64498'],
  testbed: ['10.0.0.0/16 => 64499', '10.0.0.128/25 => 64496', '2001:db8::/32 => 64499'],
};
const dumps: Readonly<Record<string, readonly (readonly [number, string])[]>> = {
  '/4': [
    [64_496, '10.0.0.0/24'],
    // Too long, and from the CA's other AS.
    [64_496, '10.0.0.0/25'],
    [64_497, '10.0.0.0/24'],
    // A hijack, also from the AS of another CA.
    [64_511, '10.0.0.0/24'],
    [64_498, '10.0.0.0/24'],
    // Invalid for benchmark-0, but testbed authorises it.
    [64_496, '10.0.0.128/25'],
    // Invalid for testbed, but its child holds it.
    [64_499, '10.0.1.0/24'],
  ],
  '/6': [[64_499, '2001:db8:1::/48']],
};
const repairs = {
  'benchmark-0': ['10.0.0.0/25 => 64496', '10.0.0.0/24 => 64497'],
  testbed: ['2001:db8:1::/48 => 64499'],
};

const ip = parseIp('127.0.85.1');
const prometheus = new Prometheus(19_091);
const servers: Server[] = [];
const dumpRelease = Promise.withResolvers<void>();
const volume = new Map<string, string>();
let krill: Awaited<ReturnType<typeof startLocalKrill>>;
let settings: ReturnType<typeof settingsWith>;
let imagesAgeDays = 89;

const roaSources = () => ({
  api: krill.api,
  data: async () => krill.data,
  copy: async () => krill.data,
  served: async () => '',
});
const check = () =>
  checkRoutesJob.run(undefined, { machine: { roaSources }, log: () => undefined });
const tasks = tryTasks(routeTasks, {
  isChosen: () => true,
  jobs: jobDoes(checkRoutesJob, check),
  files: {
    read: async (path) => volume.get(path) ?? null,
    write: async (path, text) => void volume.set(path, String(text)),
  },
});

async function notesAfterAnHour() {
  const view = { localState: { ...settledView.localState, settings } };
  for (const ms of [0, hourMs, minuteMs]) await tasks.after(ms, view);
  return tasks.notes;
}

function addRoas(byCa: Readonly<Record<string, readonly string[]>>): void {
  for (const [ca, list] of Object.entries(byCa))
    krill.krillc('roas', 'update', '--ca', ca, ...list.flatMap((roa) => ['--add', roa]));
}

async function listen(server: Server, port: number, address: string): Promise<number> {
  servers.push(server);
  await once(server.listen(port, address), 'listening');
  return (server.address() as AddressInfo).port;
}

const agent = () =>
  monitoringRoutes(
    {
      status: async () => statusOf(ip),
      settings: () => ({ ...settings, nodes: [ip] }),
      get refreshed() {
        return new Date(Date.now() - imagesAgeDays * dayMs).toISOString();
      },
      others: () => ({}),
      disks: () => [],
      copies: () => null,
      usage: async () => [],
      requests: { poll: async () => undefined, metrics: () => [] },
      tasks: tasks.metrics,
      krill: async () => ({ status: 503, body: {} }),
      clock: Date,
    },
    temporaryDirectory(),
  );

beforeAll(async () => {
  useRealKrill();
  const dumpServer = createServer(({ url = '' }, to) => {
    const lines = dumps[url]?.map(([asn, prefix]) => `${asn}\t${prefix}\t300\n`) ?? [];
    void dumpRelease.promise.then(() => to.end(gzipSync(lines.join(''))));
  });
  const base = `http://127.0.0.1:${await listen(dumpServer, 0, '127.0.0.1')}`;
  const uris = { bgp_riswhois_v4_uri: `${base}/4`, bgp_riswhois_v6_uri: `${base}/6` };
  settings = settingsWith({ cas: 2, bgp: true, settings: uris });
  krill = await startLocalKrill(settings, temporaryDirectory());
  const roaCount = async () => (await krill.api.roas('benchmark-1').catch(() => [])).length;
  await eventually(roaCount, Boolean, minuteMs);
  addRoas(roas);
  await listen(httpServer(agent()), agentPort, ip);
  prometheus.start([ip], 100);
});

afterAll(async () => {
  await prometheus.stop();
  for (const server of servers) server.close().closeAllConnections();
  await krill.stop();
});

const awaitSamples = (expression: string, count: number) =>
  eventually(
    () => prometheus.query(expression).catch(() => null),
    (samples) => samples?.length === count,
    minuteMs,
  );
const firing = (name: string) =>
  `ALERTS{alertname="KrillManager${name}",alertstate="firing",severity="warning"}`;

test('without BGP data, the routes are "not checked", and not zero', async () => {
  expect(await notesAfterAnHour()).toEqual([
    'the routes of CA benchmark-0, benchmark-1, testbed in BGP are not checked: Krill has no BGP data',
  ]);
  const metrics = await (await fetch(`http://${ip}:${agentPort}/metrics`)).text();
  expect(metrics).toMatch(/^krillmanager_ready /m);
  expect(metrics).not.toMatch(/^krillmanager_invalid_routes /m);
});

test('only own routes are reported, and the alert fires', async () => {
  dumpRelease.resolve();
  const { invalid } = await eventually(check, (each) => each.notChecked.length === 0, minuteMs);
  expect(invalid.map(({ ca, prefix, asn }) => `${ca} ${prefix} ${asn}`).toSorted()).toEqual([
    'benchmark-0 10.0.0.0/24 64497',
    'benchmark-0 10.0.0.0/25 64496',
    'testbed 2001:db8:1::/48 64499',
  ]);
  expect(await notesAfterAnHour()).toEqual([expect.stringContaining('10.0.0.0/25 from AS64496')]);
  await awaitSamples(`${firing('RoutesInvalid')} and on () krillmanager_invalid_routes == 3`, 1);
});

test('with their ROAs, the alert ends, although the hijacks go on', async () => {
  addRoas(repairs);
  expect(await notesAfterAnHour()).toEqual([]);
  await awaitSamples('krillmanager_invalid_routes == 0', 1);
  await awaitSamples(firing('RoutesInvalid'), 0);
});

test("a suspended child's prefix counts again", async () => {
  await krill.api.suspendChild('testbed', 'benchmark-1', true);
  expect((await check()).invalid).toEqual([{ ca: 'testbed', prefix: '10.0.1.0/24', asn: 64_499 }]);
});

test('the alert for old images fires after 90 days, and ends with newer ones', async () => {
  expect(await prometheus.query('ALERTS{alertname="KrillManagerImagesOld"}')).toEqual([]);
  imagesAgeDays = 91;
  await awaitSamples(firing('ImagesOld'), 1);
  imagesAgeDays = 0;
  await awaitSamples(firing('ImagesOld'), 0);
});
