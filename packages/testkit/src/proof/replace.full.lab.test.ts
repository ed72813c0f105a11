import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import type { LabHost } from '../lab.ts';
import { addRoas, expectRoas, sessionAt } from './added-roas.ts';
import { Cluster } from './cluster.ts';
import { inStep, killCommand } from './kill-command.ts';
import { smallTestbed } from './small-testbed.ts';
import { whileAsking } from './undisturbed.ts';
import { eventually } from './until.ts';

const place = { dir: '/var/tmp/krillmanager-lab-replace', net: '10.84.0', net6: 'fd84::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const all: readonly LabHost[] = ['h1', 'h2', 'h3', 'h4'];
const first = smallTestbed.cas * smallTestbed.roas;

jest.setTimeout(15 * minuteMs);

beforeAll(async () => {
  await cluster.prepare(all, smallTestbed.configuration);
  await cluster.init();
  await cluster.wellAgain();
  await cluster.trust('h1');
}, 30 * minuteMs);

afterAll(() => lab.down());

/** A new server with the address of the old one, as an operator prepares it. */
async function renew(host: LabHost): Promise<void> {
  await lab.wipe(host);
  await lab.boot(host);
  await cluster.prepareSlave(host);
  const peers = all.map((each) => cluster.ip(each)).join();
  await lab.exec(host, ['open-cluster-ports', `--peers=${peers}`]);
}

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
  { dead: 'h3', by: 'h4', on: 'h2', beside: 'h1', after: '' },
  { dead: 'h2', by: 'h2', on: 'h4', beside: 'h1', ...killed('pool.readmit') },
  { dead: 'h1', by: 'h3', on: 'h2', beside: 'h4', ...killed('volume.replaceBrick') },
];

test.each(replacements)(
  '$by replaces the dead $dead by init on $on$after: no request fails, no ROA is lost',
  async ({ dead, by, on, beside, killedAt }) => {
    const living = [on, beside];
    const session = await sessionAt(cluster, on);
    const adding = addRoas(cluster, living);
    const argv =
      by === dead ? ['krillmanager', '--yes', 'init'] : cluster.initArgv([beside, by], ['--yes']);
    let tookMs = 0;
    const { requests, failures } = await whileAsking(cluster, living, async () => {
      await lab.kill(dead);
      if (by !== 'h4') await renew(by);
      if (killedAt !== undefined) await killCommand(lab, on, [...argv, '--json'], inStep(killedAt));
      const startedMs = Date.now();
      await lab.exec(on, argv, { deadlineMs: 10 * minuteMs });
      tookMs = Date.now() - startedMs;
    }).finally(adding.stop);
    const added = await adding.stop();
    console.log(`init took ${tookMs} ms; ${requests} requests, ${added.length} ROAs`);
    expect(failures).toEqual([]);
    expect(requests).toBeGreaterThan(50);
    const status = await eventually(
      () => cluster.status(on),
      ({ ok, copiesWhole }) => ok && copiesWhole,
      5 * minuteMs,
    );
    const nodes = [on, beside, by].toSorted();
    expect(status.nodes.map(({ ip }) => cluster.hostOf(ip)).toSorted()).toEqual(nodes);
    await expectRoas(cluster, nodes, { session, first, added });
    expect(JSON.parse(await lab.exec(on, ['krillmanager', '--dry-run', '--json', 'init']))).toEqual(
      {
        version: 1,
        steps: [],
      },
    );
  },
);
