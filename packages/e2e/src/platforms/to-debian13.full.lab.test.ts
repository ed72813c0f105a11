import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { isFull } from '@krillmanager/testkit/counts';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { addRoas, expectRoas, sessionAt } from '../clients/added-roas.ts';
import { whileAsking } from '../clients/undisturbed.ts';
import { Cluster } from '../harness/cluster.ts';
import { labBase } from '../harness/lab-base.ts';
import { smallTestbed } from '../harness/small-testbed.ts';

const place = { dir: '/var/tmp/krillmanager-lab-to-debian13', net: '10.79.0', net6: 'fd79::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const first = smallTestbed.cas * smallTestbed.roas;
let session: string | undefined;
let adding: ReturnType<typeof addRoas>;

jest.setTimeout(10 * minuteMs);

beforeAll(async () => {
  const trixie = await labBase('trixie');
  await cluster.form(['h1', 'h2', 'h3']);
  session = await sessionAt(cluster, 'h1');
  adding = addRoas(cluster, ['h1', 'h2']);
  lab.base = trixie;
}, 40 * minuteMs);

afterAll(() => lab.down());

/** The hosts answer all requests while the work is done, and until all copies are complete again. */
async function undisturbed(hosts: readonly LabHost[], work: () => Promise<unknown>): Promise<void> {
  const { failures } = await whileAsking(cluster, hosts, async () => {
    await work();
    await eventually(
      () => cluster.status('h1'),
      ({ ok, copiesWhole }) => ok && copiesWhole,
      5 * minuteMs,
    );
  });
  expect(failures).toEqual([]);
}

/** As the manual says. The suite `drain` has a reboot without it. */
async function drainFor(restart: 'upgrade' | 'reboot', host: LabHost): Promise<void> {
  const options = { timeoutMs: 5 * minuteMs };
  // It refuses until the other nodes may run Krill again, some time after they are healthy.
  await eventually(
    () => lab.tryExec(host, ['krillmanager', 'drain'], options),
    ({ code }) => code === 0,
    options.timeoutMs,
  );
  await lab[restart](host);
  await lab.exec(host, ['krillmanager', 'undrain'], options);
}

describe('servers move from Debian 12 to 13 while the cluster works', () => {
  test("GlusterFS's records lose the option that version 11 does not know", () =>
    undisturbed(['h1', 'h2', 'h3'], async () => {
      const record = '/var/lib/glusterd/vols/krillmanager/info';
      const edit = `systemctl stop glusterd; sed -i '/^nfs.disable=/d' ${record}; systemctl start glusterd`;
      for (const host of ['h1', 'h2', 'h3'] as const) await lab.sh(host, edit);
    }));

  test('a server with Debian 13 is refused while all nodes have Debian 12', async () => {
    await lab.up(4);
    await cluster.prepareSlave('h4');
    const peers = (['h1', 'h2', 'h3', 'h4'] as const).map((host) => cluster.ip(host)).join();
    for (const host of ['h1', 'h2', 'h3', 'h4'] as const) {
      await lab.exec(host, ['open-cluster-ports', `--peers=${peers}`]);
    }
    await expect(cluster.initWith(['h2', 'h4'], '--yes')).rejects.toThrow(
      'cannot import the volume',
    );
  });

  test('the first server', () => undisturbed(['h2', 'h3'], () => drainFor('upgrade', 'h1')));

  test('a server with Debian 12 reboots', () =>
    undisturbed(['h1', 'h3'], () => drainFor('reboot', 'h2')));

  // The suite `debian13` has a power cut, too.
  if (isFull) {
    test('a server with Debian 13 loses power', () =>
      undisturbed(['h2', 'h3'], async () => {
        await lab.kill('h1');
        await lab.boot('h1');
      }));
  }

  test('a server with Debian 13 replaces one with Debian 12', () =>
    undisturbed(['h1', 'h2'], () => cluster.initWith(['h2', 'h4'], '--yes')));

  test('the last server', () => undisturbed(['h1', 'h4'], () => drainFor('upgrade', 'h2')));

  test('no ROA is lost, the session stays, and nothing is left to do', async () => {
    expect(await lab.exec('h1', ['krillmanager', 'events'])).not.toContain('session-reset');
    await expectRoas(cluster, ['h1', 'h2', 'h4'], { session, first, added: await adding.stop() });
    const plan = await cluster.initWith(['h2', 'h4'], '--dry-run', '--json');
    expect(JSON.parse(plan)).toMatchObject({ steps: [] });
  });
});
