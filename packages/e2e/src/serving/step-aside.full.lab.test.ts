import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { minuteMs, paths } from '@krillmanager/core';
import { askHttp, errorCode } from '@krillmanager/host';
import type { LabHost } from '@krillmanager/testkit/lab';
import { validate } from '@krillmanager/testkit/relying-party';
import { eventually } from '@krillmanager/testkit/until';
import { fetchNotification, listModules } from '../clients/client.ts';
import { Cluster } from '../harness/cluster.ts';

const place = { dir: '/var/tmp/krillmanager-lab-step-aside', net: '10.53.0', net6: 'fd53::' };
const cluster = new Cluster(place);
const { lab } = cluster;
/** It runs Krill. */
let peer: LabHost;
let faulty: LabHost;

jest.setTimeout(10 * minuteMs);

/** What a client gets over RRDP and rsync, and a load balancer at /ready. */
async function outcomes(): Promise<string> {
  const ip = cluster.ip(faulty);
  const requests = [fetchNotification(ip, readFileSync(cluster.authority)), listModules(ip)];
  const results = await Promise.all(
    requests.map((request) =>
      request.then(
        () => 'answer',
        (error) => errorCode(error) ?? error,
      ),
    ),
  );
  const { status } = await askHttp(`http://${ip}:9655/ready`, { timeoutMs: 5000 });
  return [...results, status].join(' ');
}
const serving = 'answer answer 200';
const refusing = 'ECONNREFUSED ECONNREFUSED 503';

async function awaitOutcomes(wanted: string, after: string): Promise<void> {
  const beganMs = Date.now();
  await eventually(outcomes, (found) => found === wanted, 4 * minuteMs);
  process.stdout.write(
    `${Math.round((Date.now() - beganMs) / 1000)} s after ${after}: ${wanted}\n`,
  );
}

async function addRoa(asn: number): Promise<void> {
  await cluster.krillc(peer, 'roas', 'update', '--ca=benchmark-0', `--add=10.0.0.0/24 => ${asn}`);
  await eventually(
    () => cluster.vrpsOn(peer),
    (vrps) => vrps.join().includes(`AS${asn}`),
    2 * minuteMs,
  );
}

beforeAll(async () => {
  const { krill } = await cluster.form(['h1', 'h2', 'h3']);
  peer = cluster.hostOf(krill.node ?? '');
  faulty = peer === 'h3' ? 'h2' : 'h3';
  await eventually(
    () => cluster.status(peer),
    ({ copiesWhole }) => copiesWhole,
    3 * minuteMs,
  );
}, 20 * minuteMs);
afterAll(() => lab.down());

describe('a node with a frozen disk', () => {
  const loggedRequests = () =>
    lab.sh(faulty, `grep -c '^${cluster.outside} ' ${paths.accessLogs}/nginx.log || true`);

  test('answers every request while it is current', async () => {
    await lab.sh(faulty, 'fsfreeze --freeze /srv');
    for (let request = 0; request < 20; request += 1) expect(await outcomes()).toBe(serving);
    expect(Number(await loggedRequests())).toBe(0);
  });

  test('refuses clients once it stays behind, but neither itself nor its peers', async () => {
    await addRoa(65_001);
    await awaitOutcomes(refusing, 'a ROA that a frozen disk cannot take');
    for (const host of [faulty, peer]) {
      expect(await lab.sh(host, `rsync rsync://${cluster.ip(faulty)}/`)).toContain('repo');
    }
  });

  test.each([
    ['rpki-client', 'rrdp'],
    ['rpki-client', 'rsync'],
    ['routinator', 'rrdp'],
    ['fort', 'rrdp'],
  ] as const)('sends %s on to the next address, over %s', async (name, transport) => {
    const repository = cluster.repositoryAt(`${cluster.ip(faulty)} ${cluster.ip(peer)}`);
    expect((await validate(name, transport, repository)).vrps).toEqual(await cluster.vrpsOn(peer));
  });

  test('admits clients when its agent no longer renews the rule', async () => {
    await lab.sh(faulty, 'systemctl kill --kill-who=main --signal=STOP krillmanager-agent');
    await eventually(() => listModules(cluster.ip(faulty)), Boolean, minuteMs).finally(() =>
      lab.sh(faulty, 'systemctl kill --kill-who=main --signal=CONT krillmanager-agent'),
    );
  });

  test('serves the ROA after the thaw, and logs the requests that it has answered', async () => {
    await lab.sh(faulty, 'fsfreeze --unfreeze /srv');
    await eventually(loggedRequests, (count) => Number(count) >= 20, minuteMs);
    await eventually(
      () => cluster.vrpsOn(faulty),
      (vrps) => vrps.join().includes('AS65001'),
      4 * minuteMs,
    );
    await awaitOutcomes(serving, 'it has the ROA');
  });
});

test('a node whose requests hang on a stalled disk refuses clients, although it is current', async () => {
  // A frozen file system still gives reads. A stalled device would stop the workers in this way.
  await lab.sh(faulty, 'fsfreeze --freeze /srv; pkill -STOP --exact nginx');
  await awaitOutcomes(refusing, 'requests began to hang').finally(() =>
    lab.sh(faulty, 'pkill -CONT --exact nginx; fsfreeze --unfreeze /srv'),
  );
  await awaitOutcomes(serving, 'the thaw');
});

test('a node that cannot write refuses clients, and status says why', async () => {
  const directories = `${paths.publish}/*`;
  await lab.sh(faulty, `chattr +i ${directories}`);
  await addRoa(65_002);
  await awaitOutcomes(refusing, 'a ROA that cannot be written');
  expect((await cluster.status(peer)).faults).toContainEqual(
    expect.objectContaining({ code: 'node-aside', nodes: [cluster.ip(faulty)] }),
  );
  await lab.sh(faulty, `chattr -i ${directories}`);
  await awaitOutcomes(serving, 'it can write again');
  expect(await cluster.vrpsOn(faulty)).toEqual(await cluster.vrpsOn(peer));
});
