import { beforeAll, describe, expect, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { sessionAt } from '../clients/added-roas.ts';
import { expectUndisturbed } from '../clients/undisturbed.ts';
import type { Cluster } from '../harness/cluster.ts';

/** The three cases that a cluster is there for. The drill and the suite `backup` go deeper. */
export function describeSurvival(cluster: Cluster, hosts: readonly LabHost[]): void {
  const { lab } = cluster;
  const { vrpsOn } = cluster;
  let saved: readonly string[];
  let session: string | undefined;

  async function expectVrps(on: readonly LabHost[], ...more: readonly string[]): Promise<void> {
    const wanted = [...saved, ...more].toSorted();
    const isWanted = (vrps: readonly string[]) => vrps.join() === wanted.join();
    for (const host of on) await eventually(() => vrpsOn(host), isWanted, 3 * minuteMs);
  }

  describe('the ROAs survive', () => {
    const added = '10.0.1.0/24 => AS64980';

    beforeAll(async () => {
      [saved, session] = [await vrpsOn('h1'), await sessionAt(cluster, 'h1')];
      await lab.exec('h1', ['krillmanager', 'backup', '/root/saved.tgz']);
    });

    test("a failover: another server takes a change after Krill's has lost its power", async () => {
      const dead = cluster.hostOf((await cluster.awaitHealthy()).krill.node ?? '');
      const others = hosts.filter((host) => host !== dead);
      const krillc = (...argv: string[]) => cluster.krillc(others[0] ?? 'h1', ...argv);
      await expectUndisturbed('failover', cluster, others, async () => {
        await lab.kill(dead);
        await eventually(() => krillc('list'), Boolean, 3 * minuteMs);
      });
      await krillc('roas', 'update', '--ca=benchmark-1', `--add=${added.replace('AS', '')}`);
      await expectVrps(others, added);
      for (const host of others) expect(await sessionAt(cluster, host)).toBe(session);
    });

    test('a power cut of all servers, after which a new session begins', async () => {
      await lab.kill(...hosts);
      await lab.up(hosts.length);
      await cluster.awaitHealthy('h1', 4 * minuteMs);
      const isNew = (now?: string) => now !== undefined && now !== session;
      for (const host of hosts) await eventually(() => sessionAt(cluster, host), isNew, minuteMs);
      await expectVrps(hosts, added);
    });

    test('a restore, as they were at the backup', async () => {
      const restore = ['krillmanager', 'restore', '--yes', '/root/saved.tgz'];
      await lab.exec('h1', restore, { timeoutMs: 4 * minuteMs });
      await expectVrps(hosts);
      await cluster.awaitHealthy();
    });
  });
}
