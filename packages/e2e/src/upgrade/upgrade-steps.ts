import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { minuteMs, paths } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { addRoas, expectRoas, sessionAt } from '../clients/added-roas.ts';
import { whileAsking } from '../clients/undisturbed.ts';
import { Drill } from '../drill/drill.ts';
import { faultsNamed } from '../drill/faults/deal-faults.ts';
import { History } from '../drill/history.ts';
import { Cluster, ownRelease } from '../harness/cluster.ts';
import { smallTestbed } from '../harness/small-testbed.ts';
import { keyCrossesCable, ordinaryUserGetsKey } from '../security/outsiders.ts';
import { type EarlierRelease, earlierRelease, releaseIn } from './earlier-releases.ts';

// The two suites with these steps may run at the same time.
const { suite, ...networks } = expect.getState().testPath?.endsWith('upgrade.lab.test.ts')
  ? { suite: 'upgrade', net: '10.77.0', net6: 'fd77::' }
  : { suite: 'upgrade-all', net: '10.88.0', net6: 'fd88::' };
const cluster = new Cluster({ dir: `/var/tmp/krillmanager-lab-${suite}`, ...networks });
const { lab } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];

let origin = 64_990;

/** No request fails meanwhile, and no ROA is lost. The session stays, unless the volume stops. */
async function undisturbed(work: () => Promise<unknown>, stopsVolume = false): Promise<void> {
  const same = stopsVolume ? {} : { session: await sessionAt(cluster, 'h1') };
  const adding = addRoas(cluster, hosts, origin);
  origin += 1;
  const { requests, failures } = await whileAsking(cluster, hosts, work).finally(adding.stop);
  const added = await adding.stop();
  expect(failures).toEqual([]);
  expect(requests).toBeGreaterThan(50);
  expect(added.length).toBeGreaterThan(1);
  await adding.repeatUnanswered();
  await cluster.awaitHealthy();
  await expectRoas(cluster, hosts, { ...same, first: smallTestbed.cas * smallTestbed.roas, added });
}

const upgrade = (...words: readonly string[]) =>
  lab.exec('h1', ['krillmanager', 'upgrade', ...words], { timeoutMs: 10 * minuteMs });

/** The release of each node's agent, and of the krillsync that runs there. */
async function releases(): Promise<readonly string[]> {
  const program = `docker inspect -f '{{.Path}} {{.Args}}' krillmanager-krillsync`;
  const { nodes } = await cluster.status('h1');
  for (const { ip, release } of nodes) {
    expect(await lab.sh(cluster.hostOf(ip), program)).toContain(`/${release}/`);
  }
  return nodes.map(({ release }) => release);
}

function expectRelease(archive: string): Promise<void> {
  const release = releaseIn(archive);
  return expect(releases()).resolves.toEqual(hosts.map(() => release));
}

async function upgradeTo(archive: string): Promise<void> {
  await lab.push('h1', archive, '/root/next.tar.gz');
  await undisturbed(() => upgrade('/root/next.tar.gz'));
  await expectRelease(archive);
}

/**
 * Forms a cluster of an earlier release, takes it through the steps, and ends with a power cut.
 * @param formedWith lines of the configuration that only the first `init` gets
 */
export function clusterOf(commit: EarlierRelease, steps: () => void, formedWith = ''): void {
  describe(`a cluster of release ${commit}`, () => {
    beforeAll(async () => {
      const { configuration } = smallTestbed;
      cluster.release = await earlierRelease(commit);
      await cluster.form(hosts, `${configuration}${formedWith}`);
      await lab.sh('h1', `cat >${paths.configuration}`, { stdin: configuration });
    }, 30 * minuteMs);

    afterAll(() => lab.down());

    steps();

    test('then loses nothing in a power cut', async () => {
      // What the earlier Krill has written reaches the disks within half a minute.
      for (const host of hosts) await lab.sh(host, 'sync -f /srv');
      const drill = await Drill.open(cluster, hosts, 1, new History(suite));
      await drill.round(faultsNamed('power-all')).finally(() => drill.close());
      expect(drill.violations).toEqual([]);
    });
  });
}

export function upgradesByHand(): void {
  test('becomes one of this release by hand, and has nothing left to do', async () => {
    cluster.release = null;
    await undisturbed(async () => {
      for (const host of hosts) await cluster.install(host);
      await cluster.init();
    });
    await expectRelease(ownRelease());
    expect(JSON.parse(await cluster.init('--dry-run', '--json'))).toEqual({
      version: 1,
      steps: [],
    });
  });
}

export function upgradesByCommandOf(commit: EarlierRelease): void {
  test(`comes to this release by the "upgrade FILE" of ${commit}`, () => upgradeTo(ownRelease()));
}

export function downgradesTo(commit: EarlierRelease): void {
  test(`goes back to release ${commit} by "upgrade FILE"`, async () =>
    upgradeTo(await earlierRelease(commit)));
}

export function rollsBackTo(commit: EarlierRelease): void {
  test(`goes back to release ${commit} by "upgrade --rollback"`, async () => {
    await undisturbed(() => upgrade('--rollback'));
    await expectRelease(await earlierRelease(commit));
  });
}

export function changesToTls(): void {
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
    }, true);
    process.stdout.write(`the change to TLS took ${(tookMs / 1000).toFixed(1)} s\n`);
    expect(await keyCrossesCable(cluster, 'h2', 'secret')).toBe(false);
    expect(await ordinaryUserGetsKey(cluster, 'h2')).toBe(false);
    expect(await lab.exec('h2', ['krillmanager', 'status'])).not.toContain('storage.tls');
  });
}
