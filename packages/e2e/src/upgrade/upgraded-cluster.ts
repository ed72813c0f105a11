import { rmSync } from 'node:fs';
import { afterAll, beforeAll, expect } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import type { LabHost, LabPlace } from '@krillmanager/testkit/lab';
import { addRoas, expectRoas, sessionAt } from '../clients/added-roas.ts';
import { expectUndisturbed } from '../clients/undisturbed.ts';
import { Cluster } from '../harness/cluster.ts';
import { smallTestbed } from '../harness/small-testbed.ts';
import { changedRelease } from './changed-release.ts';

const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];
const first = smallTestbed.cas * smallTestbed.roas;

/** Forms a cluster of this release for the tests of a file, which upgrade it to changed releases. */
export function clusterToUpgrade(place: LabPlace) {
  const cluster = new Cluster(place);
  const { lab } = cluster;

  beforeAll(async () => {
    await cluster.form(hosts);
  }, 30 * minuteMs);

  afterAll(() => lab.down());

  const releases = async (): Promise<readonly string[]> => [
    ...new Set((await cluster.status('h1')).nodes.map(({ release }) => release)),
  ];

  const upgrade = (...words: readonly string[]) =>
    lab.tryExec('h1', ['krillmanager', 'upgrade', ...words], { timeoutMs: 15 * minuteMs });

  /** Puts a changed release on the first host. */
  async function give(...of: Parameters<typeof changedRelease>): Promise<string> {
    const { name, file } = await changedRelease(...of);
    await lab.push('h1', file, '/root/new.tar.gz');
    rmSync(file);
    return name;
  }

  let origin = 64990;

  /** Clients get all answers meanwhile, and Krill's new ROAs reach them. */
  async function undisturbed(work: () => Promise<unknown>): Promise<void> {
    const session = await sessionAt(cluster, 'h1');
    const adding = addRoas(cluster, hosts, origin);
    origin += 1;
    await expectUndisturbed('upgrade', cluster, hosts, work).finally(adding.stop);
    const added = await adding.stop();
    expect(added).not.toEqual([]);
    await cluster.awaitHealthy();
    await expectRoas(cluster, hosts, { session, first, added });
  }

  return { cluster, releases, upgrade, give, undisturbed };
}
