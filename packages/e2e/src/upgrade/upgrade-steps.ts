import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { agentPort, healOptions, minuteMs, onVolume, paths, volumeName } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { addRoas, expectRoas, sessionAt } from '../clients/added-roas.ts';
import { whileAsking } from '../clients/undisturbed.ts';
import { Drill } from '../drill/drill.ts';
import { faultsNamed } from '../drill/faults/deal-faults.ts';
import { History } from '../drill/history.ts';
import { Cluster, ownRelease, type StatusJson } from '../harness/cluster.ts';
import { smallTestbed } from '../harness/small-testbed.ts';
import { keyCrossesCable, ordinaryUserGetsKey } from '../security/outsiders.ts';
import { previousRelease, releaseIn } from './previous-release.ts';

const cluster = new Cluster({
  dir: '/var/tmp/krillmanager-lab-upgrade',
  net: '10.77.0',
  net6: 'fd77::',
});
const { lab } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];

let origin = 64_990;

/** Until `upgrade --defaults` has run, an upgraded cluster may have that one fault. */
function awaitUpgraded(): Promise<StatusJson> {
  const isUpgraded = ({ ok, faults }: StatusJson): boolean =>
    ok || faults?.every(({ code }) => code === 'former-defaults') === true;
  return eventually(
    () => cluster.status('h1'),
    isUpgraded,
    3 * minuteMs,
    (status) => JSON.stringify(status),
  );
}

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
  await awaitUpgraded();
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

/** What the last `upgrade FILE` has printed. */
let upgradeOutput = '';

async function upgradeTo(archive: string): Promise<void> {
  await lab.push('h1', archive, '/root/next.tar.gz');
  await undisturbed(async () => {
    upgradeOutput = await upgrade('/root/next.tar.gz');
  });
  await expectRelease(archive);
}

/**
 * Forms a cluster of the previous release, takes it through the steps, and ends with a power cut.
 * @param formedWith lines of the configuration that only the first `init` gets
 */
export function previousCluster(formedWith: string, steps: () => void): void {
  describe('a cluster of the previous release', () => {
    beforeAll(async () => {
      const { configuration } = smallTestbed;
      cluster.release = await previousRelease();
      await cluster.form(hosts, `${configuration}${formedWith}`);
      await lab.sh('h1', `cat >${paths.configuration}`, { stdin: configuration });
    }, 30 * minuteMs);

    afterAll(() => lab.down());

    steps();

    test('then loses nothing in a power cut', async () => {
      // What the earlier Krill has written reaches the disks within half a minute.
      for (const host of hosts) await lab.sh(host, 'sync -f /srv');
      const drill = await Drill.open(cluster, hosts, 1, new History('upgrade'));
      await drill.round(faultsNamed('power-all')).finally(() => drill.close());
      expect(drill.violations).toEqual([]);
    });
  });
}

/** The token of a login that was made with the previous release. */
let loginToken = '';

/** Any node passes the request on to Krill. */
const askKrill = (path: string, options: string): Promise<string> =>
  lab.sh('h2', `curl -fsSk --connect-to ::127.0.0.1: ${options} https://krill.lab${path}`);

export function hasLoggedInUser(): void {
  test('has a user who is logged in', async () => {
    const password = 'a password of the lab';
    await lab.sh('h1', 'krillmanager users add joe --role admin --yes', { stdin: password });
    await awaitUpgraded();
    loginToken = JSON.parse(await askKrill('/auth/login', `-X POST -u 'joe:${password}'`)).token;
    expect(loginToken).not.toBe('');
  });
}

export function keepsLogin(): void {
  test('still accepts that login', async () => {
    const answer = await askKrill('/api/v1/cas', `--oauth2-bearer '${loginToken}'`);
    expect(JSON.parse(answer).cas).toContainEqual({ handle: 'testbed' });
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

export function upgradesByCommand(): void {
  test('comes to this release by its "upgrade FILE"', () => upgradeTo(ownRelease()));
}

export function rollsBack(): void {
  test('goes back by "upgrade --rollback"', async () => {
    await undisturbed(() => upgrade('--rollback'));
    await expectRelease(await previousRelease());
  });
}

/** What the defaults decide about, as Krill, krillsync and GlusterFS have got it. */
async function observeDefaults() {
  const { krill } = await awaitUpgraded();
  const krillConf = await cluster.krillConf(cluster.hostOf(krill.node ?? ''));
  const krillsync = await lab.sh('h2', `docker inspect -f '{{.Args}}' krillmanager-krillsync`);
  const volume = await lab.sh('h2', `gluster volume info ${volumeName}`);
  return {
    keepsDeltas: krillConf.includes('rrdp_delta_files_min_seconds = 14400'),
    passesRenewals: krillsync.includes('--hold-pass-renewals'),
    holdsEmptiedCas: krillsync.includes('--hold-emptied'),
    healsFast: Object.keys(healOptions).every((option) => volume.includes(option)),
    encrypts: !(await keyCrossesCable(cluster, 'h2', `probe-${randomUUID()}`)),
  };
}

async function expectDefaults(areTodays: boolean): Promise<void> {
  const observed = await observeDefaults();
  expect(observed).toEqual(
    Object.fromEntries(Object.keys(observed).map((key) => [key, areTodays])),
  );
}

/** For a cluster without TLS. Its own `init` applies the changed settings, as if it had been upgraded. */
export function getsOldestDefaults(): void {
  test('gets the defaults of the first build of 1.0.0', async () => {
    const file = `${paths.volume}/${onVolume.settings}`;
    const { defaultsVersion: _, ...settings } = JSON.parse(await lab.exec('h1', ['cat', file]));
    await lab.sh('h1', `cat >${file}.new && mv ${file}.new ${file}`, {
      stdin: JSON.stringify(settings),
    });
    for (const option of Object.keys(healOptions))
      await lab.sh('h1', `gluster --mode=script volume reset ${volumeName} ${option}`);
    await cluster.init();
    await expectDefaults(false);
  });
}

export function keepsOldestDefaults(): void {
  test('is told the last step, and keeps its defaults until then, also after "init --yes"', async () => {
    expect(upgradeOutput).toMatch(/One step is left: .*"krillmanager upgrade --defaults".*\n?$/);
    await cluster.init('--yes');
    expect(await lab.tryExec('h1', ['krillmanager', 'upgrade', '--defaults'])).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('storage.tls: from false to true'),
    });
    await expectDefaults(false);
  });

  test('is not green meanwhile, but every node is ready', async () => {
    expect(await awaitUpgraded()).toMatchObject({
      ok: false,
      faults: [{ code: 'former-defaults' }],
    });
    for (const host of hosts) {
      expect(await lab.tryExec(host, ['krillmanager', 'status'])).toMatchObject({ code: 1 });
      expect((await fetch(`http://${cluster.ip(host)}:${agentPort}/ready`)).status).toBe(200);
    }
  });

  test('keeps its storage closed to ordinary users', async () => {
    expect(await ordinaryUserGetsKey(cluster, 'h2')).toBe(false);
    // The same question without the guard. The agent loads its rules again.
    await lab.sh('h2', 'nft flush chain inet krillmanager output');
    expect(await ordinaryUserGetsKey(cluster, 'h2')).toBe(true);
  });
}

async function plannedForDefaults(): Promise<readonly string[]> {
  const { steps } = JSON.parse(await upgrade('--defaults', '--dry-run', '--json'));
  return steps.map(({ kind }: { kind: string }) => kind);
}

export function appliesDefaults(): void {
  test('gets today\'s defaults by "upgrade --defaults", and any change to TLS last', async () => {
    const kinds = await plannedForDefaults();
    const changesToTls = kinds.includes('tls.switch');
    if (changesToTls) expect(kinds.slice(-2)).toEqual(['tls.switch', 'krill.await']);
    await undisturbed(async () => {
      const beganMs = performance.now();
      await upgrade('--defaults', '--yes');
      const seconds = ((performance.now() - beganMs) / 1000).toFixed(1);
      process.stdout.write(`upgrade --defaults took ${seconds} s: ${kinds.join(', ')}\n`);
    }, changesToTls);
    await cluster.awaitHealthy();
    expect(await plannedForDefaults()).toEqual([]);
    expect(await ordinaryUserGetsKey(cluster, 'h2')).toBe(false);
  });
}

export function hasTodaysDefaults(): void {
  test("runs with today's defaults, and its init has nothing to do", async () => {
    await cluster.awaitHealthy();
    await expectDefaults(true);
    expect(JSON.parse(await cluster.init('--dry-run', '--json'))).toMatchObject({ steps: [] });
  });
}
