import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { runProgram } from '@krillmanager/testkit/run-program';
import { eventually } from '@krillmanager/testkit/until';
import { nextSecond, testValidators } from '../clients/every-validation.ts';
import { Cluster } from '../harness/cluster.ts';
import { describeRotatedLogs } from '../harness/rotated-logs.ts';
import { fetched } from '../web/fetched.ts';
import { describeSurvival } from './survival-tests.ts';

const dir = '/var/tmp/krillmanager-lab-proof';
const cluster = new Cluster({ dir, net: '10.60.0', net6: 'fd60::' });
const { lab } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];

let farewell: string;

jest.setTimeout(5 * minuteMs);

beforeAll(async () => {
  await lab.down();
  farewell = await cluster.quickstart();
}, 40 * minuteMs);

afterAll(() => lab.down());

const allAreHealthy = () => cluster.awaitHealthy();

describe('what Krill was told', () => {
  // The quickstart has checked each host. Routinator has to be compiled, so `clients` has it.
  testValidators(cluster, hosts, ['rpki-client', 'fort']);

  test('a ROA more, told to any host, is seen on every host, and so is its removal', async () => {
    const added = '10.0.0.0/24 => AS64999';
    await cluster.krillc(
      'h2',
      'roas',
      'update',
      '--ca',
      'benchmark-0',
      '--add',
      '10.0.0.0/24-24 => 64999',
    );
    for (const host of hosts)
      await seen(host, (vrps) => vrps.includes(added) && vrps.length === 101);
    await cluster.krillc(
      'h3',
      'roas',
      'update',
      '--ca',
      'benchmark-0',
      '--remove',
      '10.0.0.0/24-24 => 64999',
    );
    for (const host of hosts)
      await seen(host, (vrps) => !vrps.includes(added) && vrps.length === 100);
  });

  test('the notification has the same Last-Modified and ETag on all hosts', async () => {
    const dateOn = async (host: LabHost): Promise<string> => {
      const asked = { ip: cluster.ip(host), curl: ['--insecure'] };
      const { headers } = await fetched('https://rrdp.lab/rrdp/notification.xml', asked);
      return `${headers['last-modified']} ${headers['etag']}`;
    };
    const agree = (dates: readonly string[]) => new Set(dates).size === 1;
    const [date] = await eventually(() => Promise.all(hosts.map(dateOn)), agree, 10_000);
    expect(date).toMatch(/ GMT "/);
  });
});

const seen = (host: LabHost, satisfies: (vrps: readonly string[]) => boolean) =>
  eventually(() => cluster.vrpsOn(host), satisfies, minuteMs);

describe('the status', () => {
  test.each(hosts)('seen from %s names every node, service and address', async (host) => {
    const status = await cluster.status(host);
    expect(status).toMatchObject({
      ok: true,
      cluster: { epoch: 1 },
      krill: { node: expect.stringMatching(/^10\.60\.0\.[123]$/) },
      uris: { ui: 'https://krill.lab/', rsync: 'rsync://rsync.lab/repo/' },
    });
    expect(status.nodes.map(({ ip, role }) => `${ip} ${role}`)).toEqual([
      '10.60.0.1 master',
      '10.60.0.2 slave',
      '10.60.0.3 slave',
    ]);
    expect(new Set(status.nodes.map(({ serial }) => serial)).size).toBe(1);
    expect(status.services).toEqual([
      { name: 'krill', running: 1, desired: 1 },
      { name: 'nginx', running: 3, desired: 3 },
      { name: 'rsyncd', running: 3, desired: 3 },
      { name: 'krillsync', running: 3, desired: 3 },
    ]);
  });
});

describe('the port of the agents', () => {
  test('tells this machine, a stranger, whether a node is ready and no more', async () => {
    for (const host of hosts) {
      const ip = cluster.ip(host);
      const ask = async (path: string) =>
        (await fetched(`http://${ip}:9655/${path}`, { ip })).status;
      expect([await ask('live'), await ask('ready')]).toEqual([200, 200]);
      for (const path of ['facts', 'recruit', 'status', 'heartbeats']) {
        expect([path, await ask(path)]).toEqual([path, 403]);
        const other = `curl -s -o /dev/null -w '%{http_code}' http://${ip}:9655/${path}`;
        expect([path, await lab.sh('h2', other)]).toEqual([path, '200']);
      }
    }
  });
});

test('access logs outlive the containers, and leave out the agent', async () => {
  const since = await nextSecond();
  await lab.sh(
    'h2',
    `curl -sk -o /dev/null https://rrdp.lab/before; rsync rsync://rsync.lab/repo/
     docker rm -f krillmanager-nginx krillmanager-rsyncd`,
  );
  await allAreHealthy();
  const requests = (await cluster.logged('h2', 'nginx', since)).join('\n');
  expect(requests).toContain('"GET /before ');
  expect(requests).not.toContain('krillmanager-agent');
  const transfers = (await cluster.logged('h2', 'rsyncd', since)).join('\n');
  expect(transfers).toContain(' rsync on repo/ ');
  expect(transfers).not.toContain('(127.0.0.2)');
});

describeSurvival(cluster, hosts);

test('pause and resume reach all nodes, and events tells of them and of the outages', async () => {
  // A busy agent may answer too late, and both commands can be repeated.
  const give = (host: LabHost, command: string, state: string) =>
    eventually(
      () => lab.sh(host, `SUDO_USER=alice krillmanager ${command} --json`),
      (json) => json.split(`"state":"${state}"`).length > hosts.length,
      minuteMs,
    );
  const awaitStatus = (isPaused: boolean) =>
    eventually(
      () => cluster.status('h1'),
      (status) => 'pausedUntil' in status === isPaused,
      minuteMs,
    );
  await give('h2', 'pause --for=10m', 'paused');
  await awaitStatus(true);
  await give('h3', 'resume', 'active');
  await awaitStatus(false);

  const events = await eventually(() => lab.sh('h1', 'krillmanager events'), Boolean, minuteMs);
  expect(events).toContain(`${cluster.ip('h2')}  command  alice: krillmanager pause`);
  expect(events).toContain(`${cluster.ip('h3')}  command  alice: krillmanager resume`);
  // This one has outlasted the power cut, and the next one comes from Krill's supervisor.
  expect(events).toMatch(/command .* init/);
  // The doubt depends on how far the other agents have started when Krill does.
  expect(events.match(/session-reset: .*/g)?.join('\n')).toMatch(
    /because (all nodes were down|a revert cannot be ruled out)/,
  );
  expect(events).toContain('krill-start: Krill starts here');
  const report = `krillmanager report --yes /root/report.tgz >&2
    tar -xOf /root/report.tgz --wildcards '*events.txt'`;
  expect(await lab.sh('h1', report)).toContain('alice: krillmanager pause');
});

describeRotatedLogs(cluster, hosts);

describe('a second init', () => {
  const containers = async (): Promise<readonly string[]> =>
    Promise.all(
      hosts.map((host) => lab.sh(host, 'docker ps --no-trunc -q -f name=krillmanager | sort')),
    );

  test('plans nothing, restarts nothing', async () => {
    const before = await containers();
    expect(JSON.parse(await cluster.init('--dry-run', '--json'))).toEqual({
      version: 1,
      steps: [],
    });
    expect(await cluster.init()).toContain('Nothing to do');
    expect(await containers()).toEqual(before);
  });

  test('run dry writes nothing, not even a log or a lock', async () => {
    // Without what changes by itself: heartbeats, the supervisor's reports, and the probes' files.
    const state =
      'find /etc /run/krillmanager /var/lib/krillmanager/local /var/log/krillmanager -name ".krillmanager-*" -prune -o -type f -not -name krillmanager-probe -not -path "*/heartbeats/*" -not -path "/run/krillmanager/supervisor/*" -not -path "*/access/*" -printf "%p %i %T@\\n" | sort';
    const files = async () => new Set((await lab.sh('h1', state)).split('\n'));
    const changedByRun = async () => {
      const before = await files();
      await cluster.init('--dry-run');
      return [...before.symmetricDifference(await files())];
    };
    // The agent saves its history and its caches at any moment. A write of init shows in each run.
    let changed = await changedByRun();
    for (let runs = 1; changed.length > 0 && runs < 5; runs++) changed = await changedByRun();
    expect(changed).toEqual([]);
  });

  test('leaves no token behind', async () => {
    expect(await lab.sh('h1', 'ls /var/lib/krillmanager/volume/join')).toBe('');
  });
});

describe('two at once', () => {
  const init = async (host: LabHost) => {
    const argv = ['krillmanager', 'init'];
    return { host, ...(await lab.tryExec(host, argv, { timeoutMs: 2 * minuteMs })) };
  };
  const refused = (runs: readonly Awaited<ReturnType<typeof init>>[]) =>
    runs.find(({ code }) => code === 4);

  test('on two managers: one init works, the other names it and ends with 4', async () => {
    // Repeated until the two runs overlap.
    const runs = await eventually(
      () => Promise.all([init('h1'), init('h2')]),
      (both) => refused(both) !== undefined,
      2 * minuteMs,
    );
    const [loser, winner] = [refused(runs), runs.find(({ code }) => code !== 4)];
    expect(winner?.code).toBe(0);
    expect(loser?.stderr).toMatch(
      new RegExp(`"krillmanager init" \\(process \\d+ on ${winner?.host}, since 20`),
    );
  });

  test('a slave that has joined takes its command again, but no other master', async () => {
    await lab.exec('h2', ['krillmanager', '--slave=1', 'init']);
    const other = ['krillmanager', '--slave=1', `--master=${cluster.outside}`, 'init'];
    expect(await lab.tryExec('h2', other)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('already a member of a cluster'),
    });
  });
});

test("the quickstart's last lines add a user, who applies a ROA from outside", async () => {
  const [add = '', ...others] =
    /^Add a user.*\n((?: {2}.*\n)+)/m.exec(farewell)?.[1]?.split('\n') ?? [];
  const script = `cd ${import.meta.dirname}/../../../..; echo 'a long password' | ${add}\n${others.join('\n')}`;
  const { code, stdout, stderr } = await runProgram('bash', ['-ec', script], {
    env: { ...process.env, LAB_DIR: dir, LAB_NET: '10.60.0', LAB_NET6: 'fd60::' },
    stdin: 'a long password\n',
    timeoutMs: 4 * minuteMs,
  });
  expect({ code, stderr }).toEqual({ code: 0, stderr });
  expect(stdout).toContain('RRDP serves these ROAs');
  await seen('h2', (vrps) => vrps.includes('10.0.0.0/24 => AS64999'));
  const metrics = await lab.sh('h2', 'curl -fsS http://127.0.0.1:9655/metrics');
  expect(metrics).toMatch(/^krillmanager_publication_delay_seconds \d/m);
});
