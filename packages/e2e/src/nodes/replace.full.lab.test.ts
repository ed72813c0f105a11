import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs, paths } from '@krillmanager/core';
import { isFull } from '@krillmanager/testkit/counts';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { addRoas, expectRoas, sessionAt } from '../clients/added-roas.ts';
import { whileAsking } from '../clients/undisturbed.ts';
import { Cluster } from '../harness/cluster.ts';
import { withJoinSecret } from '../harness/join-secret.ts';
import { inStep, killCommand } from '../harness/kill-command.ts';
import { smallTestbed } from '../harness/small-testbed.ts';

const place = { dir: '/var/tmp/krillmanager-lab-replace', net: '10.84.0', net6: 'fd84::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const all: readonly LabHost[] = ['h1', 'h2', 'h3', 'h4'];
const first = smallTestbed.cas * smallTestbed.roas;

jest.setTimeout(15 * minuteMs);

const healed = (host: LabHost) =>
  eventually(
    () => cluster.status(host),
    ({ ok, copiesWhole }) => ok && copiesWhole,
    5 * minuteMs,
  );

beforeAll(async () => {
  await cluster.prepare(all, smallTestbed.configuration);
  await cluster.init();
  await healed('h1');
  await cluster.trust('h1');
}, 30 * minuteMs);

afterAll(() => lab.down());

/** A new server with the address of the old one, as an operator prepares it. */
async function renew(host: LabHost): Promise<void> {
  await lab.wipe(host);
  await lab.boot(host);
  await cluster.prepareSlave(host);
  await lab.exec(host, ['open-cluster-ports']);
}

/** On this host's brick, Krill's data and its former data share a file. */
async function expectHardLink(host: LabHost): Promise<void> {
  const names = `${paths.brick}/krill/data*/cas/benchmark-1/command-2.json`;
  const [inode, ...others] = (await lab.sh(host, `stat -c %i ${names}`)).trim().split('\n');
  expect(others).toEqual([inode]);
}

async function expectEqualBricks(host: LabHost): Promise<void> {
  const argv = ['krillmanager', 'compare-copies', '--dry-run', '--json'];
  // Only a command that could not compare is repeated.
  const compared = await eventually(
    async () => JSON.parse((await lab.tryExec(host, argv)).stdout),
    ({ files }) => files > 0,
    minuteMs,
  );
  expect(compared).toMatchObject({ ok: true, differing: [] });
  // An agent's own comparison would have repaired what the heal missed.
  const { nodes } = await cluster.status(host);
  expect(nodes.flatMap(({ notes }) => notes).join()).not.toContain('replicas have replaced');
}

test('a restore leaves hard links, which each new brick has to get', async () => {
  await eventually(
    () => cluster.vrpsOn('h1'),
    ({ length }) => length === first,
    2 * minuteMs,
  );
  await lab.sh('h1', 'krillmanager backup /root/shared.tgz');
  await lab.sh('h1', 'krillmanager restore --yes /root/shared.tgz', { timeoutMs: 8 * minuteMs });
  await healed('h1');
  await expectHardLink('h2');
});

interface Replacement {
  readonly dead: LabHost;
  /** The new server. */
  readonly by: LabHost;
  /** The manager on which `init` runs. */
  readonly on: LabHost;
  /** The other node that lives. */
  readonly beside: LabHost;
  /** `init` is killed as soon as this step has begun, and run again. */
  readonly killedAt?: string;
  /** The same in words. */
  readonly after: string;
}

const killed = (step: string) => ({ killedAt: step, after: `, killed in ${step}` });

const replacements: readonly Replacement[] = [
  { dead: 'h1', by: 'h1', on: 'h2', beside: 'h3', after: '' },
  { dead: 'h3', by: 'h4', on: 'h2', beside: 'h1', ...killed('volume.replaceBrick') },
  { dead: 'h2', by: 'h2', on: 'h4', beside: 'h1', ...killed('pool.readmit') },
  { dead: 'h1', by: 'h3', on: 'h2', beside: 'h4', after: '' },
];

let origin = 64_990;

test.each(isFull ? replacements : replacements.slice(0, 2))(
  '$by replaces the dead $dead by init on $on$after: no request fails, no ROA is lost',
  async ({ dead, by, on, beside, killedAt }) => {
    const living = [on, beside];
    const session = await sessionAt(cluster, on);
    const adding = addRoas(cluster, living, origin);
    origin += 1;
    const argv =
      by === dead
        ? ['krillmanager', '--yes', withJoinSecret, 'init']
        : cluster.initArgv([beside, by], ['--yes']);
    let tookMs = 0;
    const { requests, failures } = await whileAsking(cluster, living, async () => {
      await lab.kill(dead);
      if (by !== 'h4') await renew(by);
      if (killedAt !== undefined) await killCommand(lab, on, [...argv, '--json'], inStep(killedAt));
      const startedMs = Date.now();
      await lab.exec(on, argv, { timeoutMs: 10 * minuteMs });
      tookMs = Date.now() - startedMs;
    }).finally(adding.stop);
    const added = await adding.stop();
    console.log(`init took ${tookMs} ms; ${requests} requests, ${added.length} ROAs`);
    expect(failures).toEqual([]);
    expect(requests).toBeGreaterThan(50);
    await lab.sh(by, `test -d ${paths.brick}/.glusterfs/krillmanager-seed`);
    expect(await lab.sh(by, 'journalctl -u krillmanager-agent -o cat')).toContain(
      'seeding the brick',
    );
    const status = await healed(on);
    expect(added).not.toEqual([]);
    const nodes = [on, beside, by].toSorted();
    expect(status.nodes.map(({ ip }) => cluster.hostOf(ip)).toSorted()).toEqual(nodes);
    await expectRoas(cluster, nodes, { session, first, added });
    expect(JSON.parse(await lab.exec(on, ['krillmanager', '--dry-run', '--json', 'init']))).toEqual(
      {
        version: 1,
        steps: [],
      },
    );
    await expectEqualBricks(on);
    await expectHardLink(by);
  },
);
