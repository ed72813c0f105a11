import { rmSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { minuteMs, paths } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import type { Cluster, StatusJson } from '../harness/cluster.ts';
import { changedRelease } from '../upgrade/changed-release.ts';

const timeoutMs = 15 * minuteMs;
const archive = '/root/next.tar.gz';
const maxConnections = 123;

/**
 * Registers the tests of the operator's work beside h3, which is shut out and then dead.
 * @param cluster h1 to h3 with `smallTestbed`. It is whole before and after each test
 */
export function workBesideAbsent(cluster: Cluster): void {
  const { lab } = cluster;
  const command = (line: string) => lab.sh('h1', `krillmanager ${line}`, { timeoutMs });
  const awaitFaults = (pattern: RegExp) =>
    eventually(
      async () => JSON.stringify((await cluster.status('h1')).faults),
      (text) => pattern.test(text),
      3 * minuteMs,
    );
  const releases = async () => (await cluster.status('h1')).nodes.map(({ release }) => release);
  const hasSetting = async (host: LabHost) =>
    (await lab.sh(host, `cat ${paths.serving}/rsyncd.conf`)).includes(
      `max connections = ${maxConnections}`,
    );
  const presentedCertificate = (host: LabHost) =>
    lab.sh(
      host,
      'openssl s_client -connect 127.0.0.1:443 -servername rrdp.lab </dev/null 2>/dev/null | openssl x509',
    );
  const containerIds = () =>
    lab.sh('h3', `docker inspect -f '{{.Id}}' krillmanager-nginx krillmanager-rsyncd`);

  async function expectCurrentRoasOnReturned(asn: number): Promise<void> {
    await cluster.krillc('h1', 'roas', 'update', '--ca=benchmark-0', `--add=10.0.0.0/24 => ${asn}`);
    const hasRoa = (vrps: readonly string[]) => vrps.join().includes(`AS${asn}`);
    await eventually(() => cluster.vrpsOn('h3'), hasRoa, 3 * minuteMs);
  }

  /** Runs `upgrade` while h3 is dead, and after its return once more, as `status` advises. */
  async function changeReleaseWithout(words: string, advice: RegExp, asn: number) {
    const [[before], ids] = [await releases(), await containerIds()];
    await lab.sh('h3', 'sync');
    await lab.kill('h3');
    // The loss stalls the survivors' mounts, and may cause an election. Their bricks keep running.
    const hasSettled = ({ krill, nodes }: StatusJson): boolean => {
      const problemsOfSurvivors = nodes.slice(0, 2).flatMap(({ problems }) => problems);
      expect(problemsOfSurvivors.join()).not.toContain('brick is down');
      return krill.node !== null && nodes[2]?.online === false && problemsOfSurvivors.length === 0;
    };
    await eventually(() => cluster.status('h1'), hasSettled, 3 * minuteMs);
    await command(`upgrade --without ${cluster.ip('h3')} ${words}`);
    await lab.boot('h3');
    await awaitFaults(advice);
    await expectCurrentRoasOnReturned(asn);
    expect(await containerIds()).toBe(ids);
    const [after] = await releases();
    expect(after).not.toBe(before);
    expect(await releases()).toEqual([after, after, before]);
    // An upgrade refuses a node that has not rejoined the Swarm yet.
    await eventually(
      async () => (await cluster.status('h1')).faults ?? [],
      (faults) => faults.every(({ code }) => code === 'release-differs'),
      3 * minuteMs,
    );
    await command(`upgrade ${words}`);
    await cluster.awaitWhole();
    expect(await releases()).toEqual([after, after, after]);
  }

  describe("the operator's work goes on", () => {
    test(
      'beside a node that is shut out: init applies a setting, and that node gets a new certificate',
      async () => {
        // A frozen disk could not store the certificate.
        await lab.throttle('h3', 5);
        try {
          const write = `dd if=/dev/zero of=${paths.volume}/load bs=4k count=100000 oflag=sync`;
          await lab.sh('h1', `systemd-run --quiet timeout 45 ${write}`);
          await awaitFaults(/has shut out/);
          const line = `rsync: { maxConnections: ${maxConnections} }`;
          await lab.sh('h1', `echo '${line}' >>${paths.configuration}`);
          await command('init --yes');
          expect([await hasSetting('h1'), await hasSetting('h2')]).toEqual([true, true]);
          await command('renew --force');
          const renewed = await presentedCertificate('h1');
          // Its agent first replaces krillsync, for which Docker needs minutes on that disk.
          await eventually(
            () => presentedCertificate('h3'),
            (pem) => pem === renewed,
            7 * minuteMs,
          );
        } finally {
          await lab.throttle('h3', 0);
        }
        await cluster.awaitWhole();
        expect(await hasSetting('h3')).toBe(true);
      },
      timeoutMs,
    );

    test(
      'upgrade leaves out a dead node, which serves current ROAs after its return',
      async () => {
        const { file } = await changedRelease('99.2.0');
        await lab.push('h1', file, archive);
        rmSync(file);
        await changeReleaseWithout(archive, /release-differs.*upgrade FILE/, 65_101);
      },
      timeoutMs,
    );

    test(
      'so does the rollback',
      () => changeReleaseWithout('--rollback', /release-differs.*upgrade --rollback/, 65_102),
      timeoutMs,
    );
  });
}
