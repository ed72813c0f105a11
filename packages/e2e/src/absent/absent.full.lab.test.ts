import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { minuteMs, paths } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { Publishing } from '../clients/publisher.ts';
import { Cluster } from '../harness/cluster.ts';
import { backlogOf } from './backlog.ts';
import { workBesideAbsent } from './work-beside-absent.ts';

const place = { dir: '/var/tmp/krillmanager-lab-absent', net: '10.54.0', net6: 'fd54::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];

jest.setTimeout(6 * minuteMs);

beforeAll(() => cluster.form(hosts).then(() => cluster.awaitWhole()), 40 * minuteMs);

afterAll(() => lab.down());

const krillHost = async (): Promise<LabHost> => {
  const nodeOfKrill = async () => (await cluster.status('h1')).krill.node;
  return cluster.hostOf((await eventually(nodeOfKrill, Boolean, 2 * minuteMs)) ?? '');
};
const pidsOf = (host: LabHost, pattern: string) => lab.sh(host, `pgrep -f '${pattern}' || true`);
const clientPattern = `^/usr/sbin/glusterfs .* ${paths.volume}$`;

/** ROAs change through these nodes meanwhile, and no call may fail. */
async function whilePublishing(through: readonly LabHost[], work: () => Promise<unknown>) {
  const ips = through.map((host) => cluster.ip(host));
  const [ca, token] = [readFileSync(cluster.authority), await cluster.adminToken()];
  const publishing = new Publishing({ ips, ca, token }, 1000);
  const awaitChanges = (count: number) =>
    eventually(
      async () => publishing.published + publishing.failures.length,
      (calls) => calls >= count,
      2 * minuteMs,
    );
  try {
    await awaitChanges(1);
    await work();
    await awaitChanges(publishing.published + 5);
  } finally {
    await publishing.stop();
  }
  expect(publishing.failures).toEqual([]);
}

test("Debian's nightly rotation of GlusterFS's logs disturbs no write, and restarts nothing", async () => {
  const processes = () =>
    Promise.all(hosts.map((host) => lab.sh(host, "pgrep -x 'krill|glusterfsd?|glusterd'")));
  const before = await processes();
  const rotate = 'logrotate --force /etc/logrotate.d/glusterfs*; ls /var/log/glusterfs/*.log.1';
  await whilePublishing(hosts, () => Promise.all(hosts.map((host) => lab.sh(host, rotate))));
  await cluster.awaitWhole();
  expect(await processes()).toEqual(before);
});

describe('beside a dead node', () => {
  let dead: LabHost;
  let survivors: readonly LabHost[];
  /** The index entry of a file that does not exist. Any sweep removes it. */
  const staleEntry = `${paths.brick}/.glusterfs/indices/xattrop/${randomUUID()}`;
  const isSwept = async (): Promise<boolean> =>
    (await lab.tryExec('h1', ['test', '-e', staleEntry])).code === 1;

  beforeAll(async () => {
    dead = (await krillHost()) === 'h3' ? 'h2' : 'h3';
    survivors = hosts.filter((host) => host !== dead);
    await lab.kill(dead);
  });

  test('self-heal stops sweeping a large backlog, and the names that are gone are forgotten', async () => {
    await backlogOf(cluster, dead, survivors).add({ files: 600, names: 150_000 });
    // The change of the interval causes one last sweep.
    const staysUnswept = async (): Promise<boolean> => {
      await lab.exec('h1', ['touch', staleEntry]);
      await sleep(25_000);
      return !(await isSwept());
    };
    await eventually(staysUnswept, Boolean, 2 * minuteMs);
    const listGone = `find ${paths.brick}/.glusterfs/indices/entry-changes -name '.gone-*' | head -3`;
    for (const host of survivors) expect(await lab.sh(host, listGone)).toBe('');
  });

  test('a client that has leaked is replaced before its limit, and no call to Krill fails', async () => {
    const host = await krillHost();
    const metric = async (): Promise<number> => {
      const metrics = await lab.sh(host, 'curl -s localhost:9655/metrics');
      return Number(/^krillmanager_volume_client_memory_bytes\S* (\d+)/m.exec(metrics)?.[1]);
    };
    const formerClient = await pidsOf(host, clientPattern);
    const rename = `import os
os.chdir('${paths.volume}'); os.mkdir('leak'); open('leak/0', 'w').close()
for number in range(2000): os.rename(f'leak/{number % 2}', f'leak/{1 - number % 2}')`;
    await lab.exec(host, ['python3', '-c', rename], { timeoutMs: 4 * minuteMs });
    const leakedKiB = Number(
      await lab.sh(host, `awk '/^RssAnon/ { print $2 }' /proc/${formerClient.trim()}/status`),
    );
    // The real limit takes 100,000 renames. This one leaves no room for a second client, so it ends with Krill.
    const limit = 'systemctl set-property --runtime var-lib-krillmanager-volume.mount MemoryMax';
    const lowerLimit = `krill=$(pgrep -x krill); ${limit}=${Math.round(leakedKiB / 0.72)}K
      timeout 150 tail --pid=$krill -s 0.05 -f /dev/null; ${limit}=1G`;
    await whilePublishing(survivors, async () => {
      await lab.sh(host, lowerLimit, { timeoutMs: 3 * minuteMs });
      const isReplaced = (pids: string) => pids !== '' && !pids.includes(formerClient);
      await eventually(() => pidsOf(host, clientPattern), isReplaced, 2 * minuteMs);
    });
    const events = await lab.sh(host, 'krillmanager events || true');
    expect(events).toContain("mounting the volume again: GlusterFS's client uses");
    expect(events).not.toMatch(/krill-fence|krill-kill|session-reset/);
    await eventually(metric, (bytes) => bytes < leakedKiB * 1024, 2 * minuteMs);
  });

  test('the node returns, and its brick heals without visiting the names that are gone', async () => {
    await lab.boot(dead);
    const healLines = new Set<string>();
    const isWhole = async (): Promise<boolean> => {
      const { stdout } = await lab.tryExec('h1', ['krillmanager', 'status']);
      healLines.add(stdout.match(/.*(a brick is healing|not-healing)/g)?.join('\n') ?? '');
      return stdout.startsWith('✓ all is well');
    };
    // One by one, these names would take a quarter of an hour.
    await eventually(isWhole, Boolean, 5 * minuteMs);
    healLines.delete('');
    for (const line of healLines)
      expect(line).toMatch(new RegExp(`^  ! (${cluster.ip(dead)}: )?a brick is healing$`));
    await lab.exec('h1', ['krillmanager', 'compare-copies', '--dry-run']);
    for (let sweeps = 0; sweeps < 2; sweeps += 1) {
      await lab.exec('h1', ['touch', staleEntry]);
      await eventually(isSwept, Boolean, minuteMs);
    }
  });
});

workBesideAbsent(cluster);
