import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { counts, isFull } from '@krillmanager/testkit/counts';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { fetchNotification } from '../clients/client.ts';
import { whileAsking } from '../clients/undisturbed.ts';
import type { Cluster } from '../harness/cluster.ts';
import { type Offer, parseOffer } from './mixed-client.ts';
import { type MixedOutcome, mixNodes } from './mixed-nodes.ts';

/** An action on a host. */
type Operation = (host: LabHost) => Promise<unknown>;

/** Clients take the notification from one node and the files from others, also if one has a fault. */
export function describeMixing(cluster: Cluster, hosts: readonly LabHost[]): void {
  const { lab } = cluster;
  const everybody = hosts.map((host) => cluster.ip(host));

  async function mix(
    rounds: number,
    trouble?: LabHost,
    begin?: () => Promise<unknown>,
  ): Promise<MixedOutcome> {
    // So the client sees the serial of every tree.
    await Promise.all(hosts.map((host) => cluster.rsyncFollows(host)));
    const token = await cluster.adminToken();
    const ca = readFileSync(cluster.authority);
    const rsyncIps = hosts.filter((host) => host !== trouble).map((host) => cluster.ip(host));
    const inTheMiddle = begin === undefined ? {} : { inTheMiddle: begin };
    const run = { ips: everybody, ca, token, rounds, rsyncIps, ...inTheMiddle };
    const outcome = await mixNodes(run);
    console.log(JSON.stringify(outcome));
    expect(outcome).toMatchObject({ rounds, failures: [] });
    expect(outcome.published).toBeGreaterThan(0);
    return outcome;
  }

  // Krill publishes nothing while it moves, so its own node is never chosen.
  async function nodeWithoutKrill(): Promise<LabHost> {
    const { krill, nodes } = await cluster.awaitHealthy();
    const free = nodes.filter(({ ip, role }) => ip !== krill.node && role === 'slave');
    return cluster.hostOf(free[0]?.ip ?? '');
  }

  describe('a client that takes the notification from one node and the files from others', () => {
    test(
      'finds everything, while Krill publishes a serial a second',
      async () => {
        const { serials, trees, unreachable } = await mix(counts.mixedRounds);
        // If no node has a fault, a broken connection is a failure too.
        expect(unreachable).toBe(0);
        expect(serials).toBeGreaterThan(1);
        expect(trees).toBeGreaterThan(0);
        const stat = 'stat -c %Y-%s /var/lib/krillmanager/publish/rrdp/notification.xml';
        const times = () => Promise.all(hosts.map((host) => lab.sh(host, stat)));
        await eventually(times, (all) => new Set(all).size === 1, minuteMs);
      },
      15 * minuteMs,
    );

    const slow = 'docker update --cpus 0.05 krillmanager-krillsync';
    // Docker ignores 0, so this sets all processors.
    const fast = 'docker update --cpus $(nproc) krillmanager-krillsync';
    const drop = `nft add table inet apart
    for way in input output; do nft add chain inet apart $way "{ type filter hook $way priority -5; }"; done
    nft 'add rule inet apart output oifname != lo tcp dport { 24007, 49152-49251 } drop'
    nft 'add rule inet apart input iifname != lo tcp dport { 24007, 49152-49251 } drop'`;

    // The drill has faults like these two. So they are tested only with --full.
    const others: readonly (readonly [string, Operation, Operation])[] = [
      ['is slow', (host) => lab.sh(host, slow), (host) => lab.sh(host, fast)],
      ['is cut off from everybody', (host) => lab.cut(host), (host) => lab.join(host)],
    ];

    test.each<readonly [string, Operation, Operation]>([
      [
        'is cut off from the volume',
        (host) => lab.sh(host, drop),
        (host) => lab.sh(host, 'nft delete table inet apart'),
      ],
      ...(isFull ? others : []),
    ])(
      'finds everything while a node %s',
      async (_what, begin, end) => {
        const host = await nodeWithoutKrill();
        await mix(counts.mixedRoundsInTrouble, host, () => begin(host)).finally(() => end(host));
        await cluster.awaitHealthy();
      },
      15 * minuteMs,
    );
  });

  if (!isFull) return;

  describe('a node loses its power', () => {
    const notification = async (host: LabHost) =>
      parseOffer(await fetchNotification(cluster.ip(host), readFileSync(cluster.authority)));
    let victim: LabHost;
    let others: readonly LabHost[];
    let before: Offer;

    test(
      'the client finds everything, and no request to the other nodes fails',
      async () => {
        victim = await nodeWithoutKrill();
        others = hosts.filter((host) => host !== victim);
        const powerCut = async () => {
          before = await notification(victim);
          await lab.kill(victim);
        };
        const { requests, failures } = await whileAsking(cluster, others, () =>
          mix(counts.mixedRoundsInTrouble, victim, powerCut),
        );
        expect(failures).toEqual([]);
        expect(requests).toBeGreaterThan(50);
      },
      15 * minuteMs,
    );

    test('it serves again, although it reaches no manager, and later all is well', async () => {
      await Promise.all(others.map((host) => lab.cut(host)));
      try {
        await lab.boot(victim);
        const { session, serial } = await eventually(
          () => notification(victim),
          () => true,
          minuteMs,
        );
        expect(session).toBe(before.session);
        expect(serial).toBeGreaterThanOrEqual(before.serial);
        const { vrps } = await cluster.validate(victim, 'rpki-client', 'rsync');
        expect(vrps.length).toBeGreaterThanOrEqual(100);
      } finally {
        await Promise.all(others.map((host) => lab.join(host)));
      }
      await cluster.awaitHealthy();
    });
  });
}
