import { readFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { isFull } from '@krillmanager/testkit/counts';
import type { LabHost } from '@krillmanager/testkit/lab';
import { RelyingParty, type Validation } from '@krillmanager/testkit/relying-party';
import { eventually } from '@krillmanager/testkit/until';
import { addRoas, sessionAt } from '../clients/added-roas.ts';
import { expectUndisturbed } from '../clients/undisturbed.ts';
import { Cluster } from '../harness/cluster.ts';
import { killCommand } from '../harness/kill-command.ts';
import { smallTestbed } from '../harness/small-testbed.ts';

const place = { dir: '/var/tmp/krillmanager-lab-restore', net: '10.75.0', net6: 'fd75::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];

jest.setTimeout(15 * minuteMs);

beforeAll(async () => {
  await cluster.form(hosts);
  // A test bed publishes its first ROAs some time after init.
  await published('h1');
});
afterAll(() => lab.down());

const secondsSince = (began: number): number => Math.round((performance.now() - began) / 100) / 10;

async function backUp(host: LabHost, file: string): Promise<number> {
  const argv = ['krillmanager', 'backup', '--json', '--yes', file];
  let printed = '';
  await expectUndisturbed('backup', cluster, hosts, async () => {
    printed = await lab.exec(host, argv, { timeoutMs: 10 * minuteMs });
  });
  return JSON.parse(printed).objects;
}

const restoreArgv = (file: string) => ['krillmanager', 'restore', '--yes', file];

/** Restores while clients ask every host, and Krill on h3. No request of relying parties may fail. */
async function restore(host: LabHost, file: string): Promise<void> {
  await expectUndisturbed('restore', cluster, hosts, async () => {
    const away = await krillAway(lab.exec(host, restoreArgv(file), { timeoutMs: 10 * minuteMs }));
    process.stdout.write(`Krill was away for ${away} s\n`);
  });
}

const askKrill = `curl -sk -o /dev/null -m 1 -w '%{http_code}' \
  --resolve krill.lab:443:127.0.0.1 https://krill.lab/health || true`;

/** The longest time for which Krill did not answer while `work` ran, in seconds. */
async function krillAway(work: Promise<unknown>): Promise<number> {
  let isDone = false;
  const done = work.finally(() => {
    isDone = true;
  });
  done.catch(() => undefined);
  let [answered, longest] = [performance.now(), 0];
  while (!isDone) {
    const isThere = (await lab.sh('h3', askKrill)) === '200';
    longest = Math.max(longest, secondsSince(answered));
    if (isThere) answered = performance.now();
  }
  await done;
  return longest;
}

/** What relying parties get once a host serves all ROAs that Krill has. */
async function published(host: LabHost): Promise<Validation['vrps']> {
  const { vrps } = await eventually(
    async () => {
      const roas = await cluster.krillc('h1', 'roas', 'list', '--ca', 'benchmark-0');
      const others = (smallTestbed.cas - 1) * smallTestbed.roas;
      const count = others + roas.trim().split('\n').length;
      return { count, vrps: (await cluster.validate(host, 'rpki-client', 'rrdp')).vrps };
    },
    ({ count, vrps }) => vrps.length === count,
    2 * minuteMs,
  );
  return vrps;
}

// After a failure, the load would change the ROAs of the later tests.
let load: ReturnType<typeof addRoas> | undefined;
afterEach(async () => {
  await load?.stop();
});

test('a backup comes back while ROAs are added, and validators follow in their next run', async () => {
  load = addRoas(cluster, hosts);
  const file = '/root/first.tgz';
  const objects = await backUp('h2', file);
  // The restore has to remove something, whatever the pace of the load is.
  const later = ['--ca', 'benchmark-0', '--add', '10.0.0.200/32 => 64991'];
  await cluster.krillc('h1', 'roas', 'update', ...later);
  const parties = (['rpki-client', 'fort', 'routinator'] as const).map(
    (name, at) =>
      new RelyingParty(name, 'rrdp', cluster.repositoryAt(cluster.ip(hosts[at] ?? 'h1'))),
  );
  for (const party of parties) expect((await party.run()).vrps).not.toEqual([]);
  const shown = await lab.exec('h2', ['krillmanager', 'restore', '--dry-run', '--json', file]);
  expect(JSON.parse(shown)).toMatchObject({ objects, removed: expect.any(Number) });
  expect(JSON.parse(shown).removed).toBeGreaterThan(0);
  const session = await sessionAt(cluster, 'h1');
  await restore('h2', file);
  await load.stop();
  for (const host of hosts) expect(await sessionAt(cluster, host)).not.toBe(session);
  for (const [at, party] of parties.entries()) {
    const vrps = await published(hosts[at] ?? 'h1');
    const { vrps: followed, log } = await party.run();
    expect({ party: party.name, vrps: followed, log }).toEqual({ party: party.name, vrps, log });
    party.remove();
  }
  await cluster.awaitHealthy();
});

/** Those of ended processes: they contain private keys. The agent's audit may have one in use. */
const workDirectories = (host: LabHost): Promise<string> =>
  lab.sh(
    host,
    `for work in /var/lib/krillmanager/.krillmanager-* /root/.krillmanager-*; do
      pid=$(echo "$work" | awk -F- '{ print $(NF - 1) }')
      if test ! -d "/proc/$pid" && test -e "$work"; then echo "$work"; fi
    done`,
  );

// The plan has the same words, but without the bracket of a step's number.
const kills = [
  { when: 'stops Krill', said: '] stop Krill', seconds: 1 },
  { when: 'tries the data', said: 'Trying it', seconds: 1 },
  { when: 'waits for the nodes', said: '] wait until all nodes serve', seconds: 0 },
].slice(0, isFull ? undefined : 1);

test.each(kills)('a restore that is killed while it $when can be run again', async (moment) => {
  const file = '/root/killed.tgz';
  await backUp('h1', file);
  await killCommand(lab, 'h1', restoreArgv(file), moment);
  await restore('h1', file);
  await cluster.awaitHealthy();
  await published('h3');
  expect(await workDirectories('h1')).toBe('');
});

test('a backup that is killed leaves no archive, and can be run again', async () => {
  const file = '/root/half.tgz';
  await killCommand(lab, 'h2', ['krillmanager', 'backup', file], { said: 'Copying', seconds: 0.2 });
  await lab.sh('h2', `test ! -e ${file}`);
  await cluster.awaitHealthy();
  expect(await backUp('h2', file)).toBeGreaterThan(0);
  expect(await workDirectories('h2')).toBe('');
});

test('on new servers, clients go on with the token, authority and anchor that they know', async () => {
  const [token, before] = [await cluster.adminToken(), await published('h1')];
  await backUp('h1', '/root/last.tgz');
  const archive = await lab.sh('h1', 'base64 /root/last.tgz');
  const [tlsCa, tal] = ['ca.pem', 'testbed.tal'].map((name) => `${place.dir}/shared/${name}`) as [
    string,
    string,
  ];
  const known = [tlsCa, tal].map((file) => [file, readFileSync(file)] as const);
  await cluster.prepare(hosts, smallTestbed.configuration);
  await cluster.init();
  await lab.sh('h1', 'base64 -d >/root/last.tgz', { stdin: archive });
  const output = await lab.exec('h1', restoreArgv('/root/last.tgz'), { timeoutMs: 10 * minuteMs });
  expect(output).toContain(`${before.length} of ${before.length} ROAs valid`);
  await cluster.trust('h1');
  for (const [file, content] of known) expect(readFileSync(file)).toEqual(content);
  expect(await cluster.adminToken()).toBe(token);
  await cluster.awaitHealthy();
  for (const host of hosts) expect(await published(host)).toEqual(before);
});
