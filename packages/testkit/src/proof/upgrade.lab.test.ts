import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { faultsNamed } from '../drill/deal-faults.ts';
import { Drill } from '../drill/drill.ts';
import { History } from '../drill/history.ts';
import type { LabHost } from '../lab.ts';
import { addRoas, expectRoas, sessionAt } from './added-roas.ts';
import { Cluster, ownRelease } from './cluster.ts';
import { earlierRelease, hasEarlierReleases } from './earlier-releases.ts';
import { keyCrossesCable, ordinaryUserGetsKey } from './outsiders.ts';
import { smallTestbed } from './small-testbed.ts';
import { whileAsking } from './undisturbed.ts';

const describeUpgrade = hasEarlierReleases ? describe : describe.skip;
const place = { dir: '/var/tmp/krillmanager-lab-upgrade', net: '10.77.0', net6: 'fd77::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];

jest.setTimeout(20 * minuteMs);

beforeAll(async () => {
  if (!hasEarlierReleases) return;
  cluster.release = await earlierRelease('9a20383');
  await cluster.prepare(hosts, smallTestbed.configuration);
  await cluster.init();
  await cluster.wellAgain();
  await cluster.trust('h1');
}, 30 * minuteMs);

afterAll(() => lab.down());

let origin = 64_990;

/** No request fails meanwhile, no ROA is lost, and the session stays. */
async function undisturbed(work: () => Promise<unknown>): Promise<void> {
  const session = await sessionAt(cluster, 'h1');
  const adding = addRoas(cluster, hosts, origin);
  origin += 1;
  const { requests, failures } = await whileAsking(cluster, hosts, work).finally(adding.stop);
  const added = await adding.stop();
  expect(failures).toEqual([]);
  expect(requests).toBeGreaterThan(50);
  expect(added.length).toBeGreaterThan(1);
  await adding.repeatUnanswered();
  await cluster.wellAgain();
  await expectRoas(cluster, hosts, { session, first: smallTestbed.cas * smallTestbed.roas, added });
}

const upgrade = (...words: readonly string[]) =>
  lab.exec('h1', ['krillmanager', 'upgrade', ...words], { deadlineMs: 10 * minuteMs });

const isPatched = async (host: LabHost): Promise<boolean> =>
  (await lab.exec(host, ['krillmanager', 'version'])).includes('patches: durable-writes');

describeUpgrade('a cluster of release 9a20383', () => {
  test('becomes one of this release by hand, and has nothing left to do', async () => {
    cluster.release = null;
    await undisturbed(async () => {
      for (const host of hosts) await cluster.install(host);
      await cluster.init();
    });
    expect(JSON.parse(await cluster.init('--dry-run', '--json'))).toEqual({
      version: 1,
      steps: [],
    });
  });

  test('goes back to release 85a6ef85 by "upgrade FILE"', async () => {
    await lab.push('h1', await earlierRelease('85a6ef85'), '/root/earlier.tar.gz');
    await undisturbed(() => upgrade('/root/earlier.tar.gz'));
    expect(await Promise.all(hosts.map(isPatched))).toEqual([false, false, false]);
  });

  test('comes to this release by the "upgrade FILE" of 85a6ef85', async () => {
    await lab.push('h1', ownRelease(), '/root/own.tar.gz');
    await undisturbed(() => upgrade('/root/own.tar.gz'));
    expect(await Promise.all(hosts.map(isPatched))).toEqual([true, true, true]);
  });

  test('keeps its storage as it is, with a note, but closed to ordinary users', async () => {
    expect(await lab.exec('h2', ['krillmanager', 'status'])).toContain('Set storage.tls to true');
    expect(await keyCrossesCable(cluster, 'h2', 'in-clear')).toBe(true);
    expect(await ordinaryUserGetsKey(cluster, 'h2')).toBe(false);
    // The same question without the guard. The agent loads its rules again.
    await lab.sh('h2', 'nft flush chain inet krillmanager output');
    expect(await ordinaryUserGetsKey(cluster, 'h2')).toBe(true);
  });

  test('changes to TLS when it is told to', async () => {
    await lab.sh('h1', `echo 'storage: { tls: true }' >>/etc/krillmanager/krillmanager.yaml`);
    expect(await lab.tryExec('h1', cluster.initArgv(['h2', 'h3']))).toMatchObject({ code: 3 });
    let tookMs = 0;
    await undisturbed(async () => {
      const beganMs = performance.now();
      await cluster.init('--yes');
      tookMs = performance.now() - beganMs;
    });
    process.stdout.write(`the change to TLS took ${(tookMs / 1000).toFixed(1)} s\n`);
    expect(await keyCrossesCable(cluster, 'h2', 'secret')).toBe(false);
    expect(await ordinaryUserGetsKey(cluster, 'h2')).toBe(false);
    expect(await lab.exec('h2', ['krillmanager', 'status'])).not.toContain('storage.tls');
  });

  test('then loses nothing in a power cut', async () => {
    // What the earlier Krill has written reaches the disks within half a minute.
    for (const host of hosts) await lab.sh(host, 'sync -f /srv');
    const drill = await Drill.open(cluster, hosts, 1, new History('upgrade'));
    await drill.round(faultsNamed('power-all')).finally(() => drill.close());
    expect(drill.violations).toEqual([]);
  });
});
