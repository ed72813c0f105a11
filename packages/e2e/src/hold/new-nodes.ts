import { expect, test } from '@jest/globals';
import { minuteMs, paths } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import type { Cluster } from '../harness/cluster.ts';

interface Hold {
  /** What relying parties got before the hold. */
  readonly vrps: () => readonly string[];
  readonly serial: () => number;
  /** Fails unless all nodes serve that serial, and report the hold. */
  readonly expectHeld: () => Promise<void>;
}

/** Nodes without content, in a cluster of three that holds an update. It has four nodes afterwards. */
export function describeNewNodes(cluster: Cluster, hold: Hold): void {
  const { lab } = cluster;
  const all: readonly LabHost[] = ['h1', 'h2', 'h3', 'h4'];
  const healthOf = async (host: LabHost) =>
    JSON.parse(await lab.sh(host, `cat ${paths.publish}/state/health.json`));

  async function expectHeldOn(hosts: readonly LabHost[]): Promise<void> {
    await eventually(hold.expectHeld, () => true, 2 * minuteMs);
    for (const host of hosts) {
      expect(await cluster.vrpsOn(host)).toEqual(hold.vrps());
      expect((await cluster.validate(host, 'rpki-client', 'rsync')).vrps).toEqual(hold.vrps());
      // These show also a serial that was served only for a moment.
      const { servedRanges } = await healthOf(host);
      expect(servedRanges.at(-1)).toMatchObject({ to: hold.serial() });
    }
  }

  test('stays held on a node that loses its published files, which then has no vote', async () => {
    const lostAtMs = Date.now();
    // A rename is one step, whereas "rm" fails if krillsync writes meanwhile.
    await lab.sh(
      'h2',
      `mv ${paths.publish}/rrdp ${paths.publish}/state ${paths.publish}/rsync /var/tmp`,
    );
    await eventually(
      () => healthOf('h2'),
      ({ emptyAt }) => Date.parse(emptyAt) >= lostAtMs,
      minuteMs,
    );
    await expectHeldOn(['h2']);
    const status = JSON.parse(await lab.sh('h2', 'curl -s localhost:9655/status'));
    expect(status.servingSinceMs).toBeGreaterThanOrEqual(lostAtMs);
  });

  test(
    'stays held on the replacement of a dead server, and on a server with a new address',
    async () => {
      await lab.kill('h3');
      await lab.wipe('h3');
      await lab.boot('h3');
      await lab.up(all.length);
      await Promise.all([cluster.prepareSlave('h3'), cluster.prepareSlave('h4')]);
      const peers = all.map((host) => cluster.ip(host)).join();
      for (const host of all) await lab.exec(host, ['open-cluster-ports', `--peers=${peers}`]);
      expect(await cluster.initWith(all.slice(1), '--yes')).toContain('4 nodes');
      await expectHeldOn(['h3', 'h4']);
    },
    15 * minuteMs,
  );
}
