import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { glusterdPort, minuteMs, paths } from '@krillmanager/core';
import { tcpReaches } from '@krillmanager/host';
import { newKey } from '@krillmanager/krill-data/testing/sample-keys';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { Cluster } from '../harness/cluster.ts';
import { rotateLogs } from '../harness/rotated-logs.ts';
import { smallTestbed } from '../harness/small-testbed.ts';

const place = { dir: '/var/tmp/krillmanager-lab-nodes', net: '10.93.0', net6: 'fd93::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];

jest.setTimeout(5 * minuteMs);

beforeAll(async () => {
  await cluster.form(hosts);
  // Every server is in this state from its second day on.
  await rotateLogs(cluster, hosts);
}, 40 * minuteMs);

afterAll(() => lab.down());

describe('another list of nodes', () => {
  const newcomers: readonly LabHost[] = ['h4', 'h5'];
  let published: readonly string[];

  beforeAll(async () => {
    published = (await cluster.validate('h1', 'rpki-client', 'rrdp')).vrps;
    expect(published).toHaveLength(smallTestbed.cas * smallTestbed.roas);
  });

  test('takes new servers in, and they serve', async () => {
    await lab.up(5);
    await Promise.all(newcomers.map((host) => cluster.prepareSlave(host)));
    expect(await cluster.initWith(['h2', 'h3', 'h4', 'h5'])).toContain('5 nodes');
    for (const host of newcomers) {
      for (const transport of ['rrdp', 'rsync'] as const) {
        const { vrps } = await cluster.validate(host, 'routinator', transport);
        expect(vrps).toEqual(published);
      }
    }
    await cluster.awaitHealthy();
    const storage = async () => (await cluster.status('h1')).nodes.map((node) => node.storage);
    const arePolled = (all: readonly string[]): boolean => !all.includes('absent');
    const polled = await eventually(storage, arePolled, minuteMs);
    expect(polled).toEqual(['ok', 'ok', 'ok', 'client', 'client']);
  });

  test('removes nobody without consent', async () => {
    await lab.sh(
      'h2',
      'krillmanager backup; krillmanager backup /var/backups/krillmanager/mine.tgz',
    );
    expect(await lab.sh('h1', 'krillmanager backup list')).toMatch(/10.93.0.2 +\S+\/mine.tgz/);
    const argv = cluster.initArgv(['h3', 'h4', 'h5']);
    const { code, stderr } = await lab.tryExec('h1', argv);
    expect(code).toBe(3);
    expect(stderr).toMatch(
      /remove 10.93.0.2 from the cluster: it stops serving.* This server takes over its \w+ backups? in/s,
    );
    expect((await cluster.status('h1')).nodes).toHaveLength(5);
  });

  test(
    'moves the copy of a node that goes, and leaves no data on it',
    async () => {
      const before = await krillTask();
      // As a key from before a restore, which only this node's store has.
      const { id, text } = newKey();
      await lab.sh('h2', `cd ${paths.keyStore}/* && cat >${id}`, { stdin: text });
      const removal = cluster.initArgv(['h3', 'h4', 'h5'], ['--yes']);
      const { code, stderr } = await lab.tryExec('h1', removal, { timeoutMs: 10 * minuteMs });
      expect([code, stderr]).toEqual([
        0,
        expect.stringContaining(`keeps ${paths.backups}/mine.tgz.`),
      ]);
      expect(await lab.sh('h2', `ls ${paths.backups}`)).toBe('mine.tgz\n');
      expect(
        await lab.sh(
          'h1',
          `krillmanager backup verify $(ls ${paths.backups}/*.moved.tgz | head -1)`,
        ),
      ).toContain('is intact');
      await cluster.awaitHealthy();
      expect(await lab.sh('h1', `cat ${paths.keyStore}/*/${id}`)).toBe(text);
      expect(await lab.sh('h2', `ls ${paths.keyStore}`)).toBe('');
      // Krill does not restart unless its own node is removed.
      const after = await krillTask();
      expect(after).toBe(before.endsWith(' h2') ? after : before);
      expect(after).not.toMatch(/ h2$/);
      const bricks = await lab.sh('h1', 'gluster volume info krillmanager | grep -c "^Brick[0-9]"');
      expect(bricks.trim()).toBe('3');
      expect(await lab.sh('h1', 'gluster volume info; gluster peer status')).not.toMatch(
        /km-10-93-0-2|10\.93\.0\.2/,
      );
      // The ids of its bricks stay. A disk that was unmounted at the removal may come back after a rejoin.
      const left = `docker ps -q; docker info -f '{{.Swarm.LocalNodeState}}'
      ls /var/lib/krillmanager/volume /var/lib/krillmanager/local; ls -d /srv/krillmanager/brick || true`;
      await eventually(
        () => lab.sh('h2', left),
        (text) =>
          text
            .trim()
            .split('\n')
            .filter((line) => !line.endsWith(':') && line !== '')
            .join() === 'inactive,brick-ids.json',
        minuteMs,
      );
      expect(await tcpReaches(cluster.ip('h2'), glusterdPort)).toBe(false);
      await expect(cluster.initWith(['h2', 'h3', 'h4', 'h5'])).rejects.toThrow(
        '10.93.0.2 does not wait for a master',
      );
      const { vrps } = await cluster.validate('h4', 'fort', 'rsync');
      expect(vrps).toEqual(published);
    },
    10 * minuteMs,
  );

  test('what Krill publishes afterwards reaches every node', async () => {
    const roa = '10.0.1.0/24-24 => 64997';
    await cluster.krillc('h1', 'roas', 'update', '--ca', 'benchmark-1', '--add', roa);
    const hasIt = (vrps: readonly string[]) => vrps.includes('10.0.1.0/24 => AS64997');
    for (const host of ['h1', 'h3', ...newcomers] as const)
      await eventually(() => cluster.vrpsOn(host), hasIt, minuteMs);
    // The changes of the bricks have detached each mount on the volume from Krill's container.
    const scratch = ['.locks', 'repo/rsync'].map((name) => `${paths.volume}/krill/data/${name}`);
    expect(await lab.sh('h1', `find ${scratch.join(' ')} -mindepth 1`)).toBe('');
  });
});

/** "ID NODE" of the task that should run. */
const krillTask = async (): Promise<string> => {
  const format = '{{.ID}} {{.Node}}';
  const argv = ['docker', 'service', 'ps', '-f', 'desired-state=running', '--format', format];
  return (await lab.exec('h1', [...argv, 'krillmanager-krill'])).trim();
};
