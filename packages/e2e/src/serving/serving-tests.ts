import { setTimeout as pause } from 'node:timers/promises';
import { describe, expect, test } from '@jest/globals';
import { isFull } from '@krillmanager/testkit/counts';
import type { LabHost } from '@krillmanager/testkit/lab';
import { runProgram } from '@krillmanager/testkit/run-program';
import { eventually } from '@krillmanager/testkit/until';
import { whileAsking } from '../clients/undisturbed.ts';
import type { Cluster } from '../harness/cluster.ts';
import { noGlusterd, noKrill, noSwarm, type Outage } from '../harness/outages.ts';

/** How long the stopped part of the cluster stays away. */
const awayMs = 8000;
const timeoutMs = 180_000;

/** Clients send requests to every node over both transports all the time. No request may fail. */
export function describeServing(cluster: Cluster, hosts: readonly LabHost[]): void {
  const { lab } = cluster;
  const everywhere = (script: string) => Promise.all(hosts.map((host) => lab.sh(host, script)));

  async function untouched(what: string, work: () => Promise<unknown>): Promise<void> {
    const { requests, failures } = await whileAsking(cluster, hosts, work);
    console.log(`${what}: ${requests} requests, ${failures.length} failed`);
    expect(failures).toEqual([]);
    expect(requests).toBeGreaterThan(50);
    await cluster.awaitHealthy();
  }

  /** Stops the parts one after the other, and starts them again in the opposite order. */
  async function without(
    [first, ...others]: readonly Outage[],
    work: () => Promise<void>,
  ): Promise<void> {
    if (first === undefined) return work();
    try {
      await first.begin(cluster, hosts);
      await without(others, work);
    } finally {
      await first.end(cluster, hosts);
    }
  }

  const containers = (part: string): Promise<readonly string[]> =>
    everywhere(`docker inspect -f '{{.Id}}' krillmanager-${part}`);

  describe('not one request fails', () => {
    test('while the configuration changes', async () => {
      const before = await containers('nginx');
      await lab.sh(
        'h1',
        `echo 'rsync: { maxConnections: 199 }' >>/etc/krillmanager/krillmanager.yaml`,
      );
      await untouched('configuration', () => cluster.init());
      expect(await lab.sh('h3', 'cat /var/lib/krillmanager/serving/rsyncd.conf')).toContain(
        'max connections = 199',
      );
      expect(await containers('nginx')).toEqual(before);
    });

    test.each(['nginx', 'rsyncd'])('while %s is replaced, node by node', async (part) => {
      const before = await containers(part);
      await untouched(`another ${part}`, () =>
        lab.exec('h1', ['krillmanager', 'restart', part], { timeoutMs }),
      );
      const after = await containers(part);
      expect(after.filter((id) => before.includes(id))).toEqual([]);
      await eventually(
        () =>
          everywhere('docker ps -a --format "{{.Names}}" | grep -c "[.]old$\\|[.]next$" || true'),
        (counts) => counts.every((count) => count.trim() === '0'),
        timeoutMs,
      );
    });

    const outages = isFull
      ? [noKrill, noGlusterd, noSwarm].map((outage) => [outage])
      : [[noKrill, noGlusterd, noSwarm]];

    test.each(outages.map((parts) => [parts.map(({ name }) => name).join(', '), parts] as const))(
      'without %s on any node',
      async (name, parts) => {
        await untouched(`without ${name}`, () => without(parts, () => pause(awayMs)));
      },
    );
  });

  test('a transfer that began before rsyncd was replaced ends as it should', async () => {
    const slow = ['--recursive', '--bwlimit=20', '--delete', `rsync://${cluster.ip('h1')}/repo/`];
    const target = `${cluster.authority}.transfer`;
    const transfer = runProgram('rsync', [...slow, target], {
      env: process.env,
      timeoutMs,
    });
    await pause(1000);
    await lab.exec('h1', ['krillmanager', 'restart', 'rsyncd'], { timeoutMs });
    expect((await transfer).code).toBe(0);
    await cluster.awaitHealthy();
  });
}
