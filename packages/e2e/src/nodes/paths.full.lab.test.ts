import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { minuteMs, onVolume, paths } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { Cluster } from '../harness/cluster.ts';

const cluster = new Cluster({
  dir: '/var/tmp/krillmanager-lab-paths',
  net: '10.95.0',
  net6: 'fd95::',
});
const { lab } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];
const timeoutMs = 4 * minuteMs;
const ourDirectories = `/srv ${paths.state} ${paths.logs} ${paths.run} -xdev`;

jest.setTimeout(10 * minuteMs);
beforeAll(() => cluster.form(['h1']));
afterAll(() => lab.down());

const sh = (script: string, host: LabHost = 'h1') => lab.sh(host, script, { timeoutMs });
const awaitOutput = (command: string, pattern: RegExp, host: LabHost = 'h1') =>
  eventually(
    () => sh(`{ ${command}; } 2>&1 || true`, host),
    (output) => pattern.test(output),
    timeoutMs,
  );

let asn = 100_000;

async function expectPublishing(host: LabHost = 'h1'): Promise<void> {
  await cluster.awaitHealthy('h1', timeoutMs);
  asn += 1;
  await cluster.krillc(
    host,
    'roas',
    'update',
    '--ca',
    'benchmark-0',
    '--add',
    `10.0.0.0/24 => ${asn}`,
  );
  const hasRoa = (vrps: readonly string[]) => vrps.some((vrp) => vrp.includes(String(asn)));
  await eventually(() => cluster.vrpsOn(host), hasRoa, timeoutMs);
}

describe('one server', () => {
  test('has no orphaned files, and a walk finds nothing wrong', async () => {
    expect(await sh(`find ${ourDirectories} -nouser -o -nogroup`)).toBe('');
    const request = JSON.stringify({ input: { hasBrick: true, mayRepair: false } });
    expect(await sh(`echo '${request}' | krillmanager job repair-permissions`)).toContain(
      '{"output":{}}',
    );
    expect(await sh('krillmanager status')).not.toContain('account');
  });

  test("status gives systemd's reason for an agent that does not start", async () => {
    await sh(`systemctl stop krillmanager-agent
      mv ${paths.logs} /srv/logs; ln -s /srv/logs ${paths.logs}; systemctl start krillmanager-agent || true`);
    await awaitOutput('krillmanager status', /LOGS_DIRECTORY.*is a symbolic link.*mount --bind/s);
    await sh(`systemctl stop krillmanager-agent; rm ${paths.logs}; mkdir ${paths.logs}
      mount --bind /srv/logs ${paths.logs}; systemctl start krillmanager-agent`);
    await cluster.awaitHealthy();
  });

  test('recover brings it back after GlusterFS has lost its records', async () => {
    const vrps = await cluster.vrpsOn('h1');
    await sh(`systemctl stop glusterd; cd /var/lib/glusterd; rm -r vols glusterd.info secure-access
      systemctl reset-failed; systemctl start glusterd`);
    const status = await awaitOutput(
      'krillmanager status',
      /lost its records.*krillmanager recover/,
    );
    expect(status).not.toContain('cleartext');
    await sh('krillmanager recover --yes');
    await expectPublishing();
    expect(await cluster.vrpsOn('h1')).toEqual(expect.arrayContaining([...vrps]));
    expect(await sh('gluster volume info')).toContain('server.ssl: on');
    // Otherwise it would have restarted glusterd in the middle of `recover`.
    expect(await sh('journalctl -u krillmanager-agent')).not.toContain('changing GlusterFS to TLS');
  });
});

describe('three servers', () => {
  beforeAll(async () => {
    await lab.up(3);
    await Promise.all(hosts.slice(1).map((host) => cluster.prepareSlave(host)));
    await cluster.initWith(hosts.slice(1));
    await cluster.awaitWhole();
  });

  const giveToRoot = `find ${ourDirectories} \\( -uid 1012 -o -uid 1013 \\) -exec chown -h 0:0 {} + || true`;
  const rootsFiles = `find ${paths.brick}/${onVolume.krillData} ${paths.publish} -type d,f -uid 0 | wc -l`;
  const awaitOwners = () => Promise.all(hosts.map((host) => awaitOutput(rootsFiles, /^0$/m, host)));

  test('one brick gets its owners back, and Krill then works on its node', async () => {
    const krillHost = await cluster.krillHost();
    const [host = 'h1', other = 'h1'] = hosts.filter((each) => each !== krillHost);
    await sh(giveToRoot, host);
    await awaitOwners();
    await awaitOutput('krillmanager events', /repaired the owner or mode of \d+ files/);
    await cluster.moveKrillOff(krillHost, other);
    await expectPublishing(host);
  });

  test('all bricks get their owners and modes back', async () => {
    const stricter = `chmod -R o-rx ${paths.publish} ${paths.brick}/${onVolume.krill} || true`;
    await Promise.all(hosts.map((host) => sh(`${giveToRoot}; ${stricter}`, host)));
    await awaitOwners();
    await expectPublishing();
  });

  test('status names a file that the agent cannot repair', async () => {
    const key = `${paths.serving}/tls/server.key`;
    await sh(`chmod 644 ${key}; chattr +i ${key}`);
    await awaitOutput(
      'krillmanager status',
      /server.key has the mode 0644.*immutable.*permissions-wrong/s,
    );
    await sh(`chattr -i ${key}; chmod 600 ${key}`);
    await cluster.awaitHealthy();
  });

  test('the last server can leave, just after its leader', async () => {
    const leader = (
      await sh(`docker node ls --format '{{.Hostname}} {{.ManagerStatus}}' | sed -n 's/ Leader//p'`)
    ).trim() as LabHost;
    const order = hosts.filter((host) => host !== leader).toSpliced(1, 0, leader);
    for (const host of order)
      expect(await sh('krillmanager leave --force --yes', host)).toContain('no cluster any more');
  });
});
