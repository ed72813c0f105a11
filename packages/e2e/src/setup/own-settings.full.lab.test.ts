import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, afterEach, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { minuteMs, onVolume, paths } from '@krillmanager/core';
import { isFull } from '@krillmanager/testkit/counts';
import type { LabHost } from '@krillmanager/testkit/lab';
import { RemoteServer } from '@krillmanager/testkit/remote-server';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { unpacked } from '@krillmanager/testkit/unpacked';
import { eventually } from '@krillmanager/testkit/until';
import { parse } from 'yaml';
import { Cluster } from '../harness/cluster.ts';
import { type KrillBrowser, openKrill } from '../harness/krill-login.ts';
import { blocksOf } from '../harness/manual.ts';
import { smallTestbed } from '../harness/small-testbed.ts';
import { fetched } from '../web/fetched.ts';
import { startLoginProvider } from '../web/login-provider.ts';
import { Pebble } from '../web/pebble.ts';
import { startProxy } from '../web/tinyproxy.ts';

const place = { dir: '/var/tmp/krillmanager-lab-own-settings', net: '10.90.0', net6: 'fd90::' };
const cluster = new Cluster(place);
const { lab, outside } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];
const scratch = temporaryDirectory();
const secretsFile = '/etc/krillmanager/secrets.toml';
const ca = 'benchmark-0';
const slow = { timeoutMs: 10 * minuteMs };

jest.setTimeout(20 * minuteMs);

const usual = parse(smallTestbed.configuration);
const configuration = ({ krill, ...others }: Record<string, unknown>): string =>
  JSON.stringify({ ...usual, ...others, krill: { ...usual.krill, ...Object(krill) } });

const first = {
  krill: { settings: { timing_publish_next_hours: 72, timing_publish_hours_before_next: 24 } },
  access: { monitoring: [outside] },
  ...parse(blocksOf('configuration.md', 'yaml', 'Your own lines')[0] ?? ''),
};

beforeAll(async () => {
  await cluster.form(hosts, configuration(first));
}, 30 * minuteMs);

const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0)) await end();
});
afterAll(async () => {
  await lab.down();
}, 5 * minuteMs);

const write = (host: LabHost, file: string, stdin: string, mode = '644') =>
  lab.sh(host, `mkdir -p $(dirname ${file}); cat >${file}; chmod ${mode} ${file}`, { stdin });

async function tryInit(keys: Record<string, unknown>) {
  await write('h1', paths.configuration, configuration(keys));
  return lab.tryExec('h1', ['krillmanager', 'init'], slow);
}

async function apply(keys: Record<string, unknown>): Promise<void> {
  const { code, stdout, stderr } = await tryInit(keys);
  if (code !== 0) throw new Error(stderr);
  // Another manager has none of the files of h1.
  const plan = await lab.sh('h2', 'krillmanager init --dry-run');
  // A failed ACME order does not fail "init", which only prints the cause.
  if (plan !== 'nothing to do\n') throw new Error(`left to do: ${plan}after:\n${stderr}${stdout}`);
}

const { krillHost } = cluster;
const krillsContainer = async () =>
  lab.sh(await krillHost(), 'docker ps -q --filter name=krillmanager-krill\\\\.');

const moveKrill = async () => cluster.moveKrillOff(await krillHost());

let origin = 65_000;
const nextOrigin = (): number => {
  origin += 1;
  return origin;
};

const isValid = (asn: number) =>
  eventually(
    () => cluster.validate('h3', 'rpki-client', 'rrdp'),
    ({ vrps }) => vrps.includes(`10.0.0.0/24 => AS${asn}`),
    2 * minuteMs,
  );

async function publishRoa(): Promise<void> {
  const asn = nextOrigin();
  await cluster.krillc('h2', 'roas', 'update', '--ca', ca, '--add', `10.0.0.0/24 => ${asn}`);
  await isValid(asn);
}

async function logIn(name: string, password: string): Promise<KrillBrowser> {
  const browser = await openKrill(cluster.ip('h2'), outside);
  ends.push(browser.close);
  await browser.logIn(name, password);
  return browser;
}

describe('a new cluster with settings of its own', () => {
  test('has manifests of that lifetime, and a warning that follows it', async () => {
    const manifest = `${paths.publish}/rsync/current/${ca}/0/*.crl`;
    const end = await lab.sh('h2', `openssl crl -inform der -noout -nextupdate -in ${manifest}`);
    expect(Date.parse(end.split('=')[1] ?? '') - Date.now()).toBeGreaterThan(71 * 3_600_000);
    const metrics = await lab.sh('h2', 'curl -s localhost:9655/metrics');
    expect(metrics).toContain('krillmanager_manifest_warning_seconds 43200');
  });

  test("has the operator's lines on all nodes, also after init on another one", async () => {
    expect(await lab.sh('h2', 'krillmanager init --dry-run')).toBe('nothing to do\n');
    for (const host of hosts) {
      const asked = { ip: cluster.ip(host), authority: cluster.authority };
      const { headers } = await fetched('https://rrdp.lab/rrdp/notification.xml', asked);
      expect(headers['x-robots-tag']).toBe('noindex');
      expect((await fetched('https://rrdp.lab/robots.txt', asked)).body).toContain('Disallow');
      expect(await lab.sh(host, 'rsync rsync://rsync.lab/')).toContain('mirror');
    }
  });

  test.each([
    [
      { krill: { settings: { timing_publish_next_hour: 72 } } },
      'unknown field `timing_publish_next_hour`',
    ],
    [
      { nginx: { server: 'add_headers A b;' } },
      'unknown directive "add_headers", at: add_headers A b;',
    ],
    [{ rsync: { extra: 'time limit = 5' } }, 'Unknown Parameter encountered: "time limit"'],
    [{ rsync: { extra: '[open' } }, 'rsyncd refuses your lines'],
  ])('refuses %j, and Krill notices nothing', async (keys, message) => {
    const before = await krillsContainer();
    expect(await tryInit({ ...first, ...keys })).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(message),
    });
    expect(await krillsContainer()).toBe(before);
  });

  test('gets its former settings back if Krill passes the trial and does not start', async () => {
    const script =
      '#!/bin/sh\ntest -d /var/krill/guard && exit 1\nexec /usr/local/bin/krill "$@"\n';
    for (const host of hosts) await write(host, '/opt/odd/krill', script, '755');
    const krill = { files: ['/opt/odd'], environment: { PATH: '/opt/odd:/usr/bin' } };
    expect(await tryInit({ ...first, krill })).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('It runs with its former settings again'),
    });
    expect(await cluster.krillConf(await krillHost())).toContain('timing_publish_next_hours = 72');
    await apply(first);
  });

  test('tells an uptime service and cron if a service of another node is missing', async () => {
    const health = async () => (await fetch(`http://${cluster.ip('h1')}:9655/health`)).status;
    const quiet = () => lab.tryExec('h1', ['krillmanager', 'status', '--quiet']);
    await cluster.awaitHealthy();
    expect([await health(), await quiet()]).toMatchObject([
      200,
      { code: 0, stdout: '', stderr: '' },
    ]);
    await lab.sh('h3', 'systemctl stop krillmanager-agent');
    await eventually(health, (status) => status === 503, minuteMs);
    expect(await quiet()).toMatchObject({ code: 1, stdout: expect.stringContaining('node-down') });
    await lab.sh('h3', 'systemctl start krillmanager-agent');
    await eventually(health, (status) => status === 200, 3 * minuteMs);
    await apply({});
    await eventually(health, (status) => status === 403, minuteMs);
  });
});

describe('as the manual says', () => {
  const [users = ''] = blocksOf('logins.md', 'yaml', 'Users in the configuration');
  const [openId = '', privateAuthority = ''] = blocksOf('logins.md', 'yaml', 'OpenID Connect');

  test('named users log in with their roles, and stay logged in after a failover', async () => {
    const [command = ''] = blocksOf('logins.md', 'sh', 'Users in the configuration');
    await lab.sh('h1', `rm -f ${secretsFile}`);
    await lab.sh('h1', command, { stdin: 'password of joe\n' });
    const terminal = lab.terminal('h1', ['sh', '-c', command.replace('joe', 'ann')], 80);
    await terminal.answer('Password of ann', 'that of ann');
    expect(await terminal.end()).toBe(0);
    await apply(parse(users));
    const joe = await logIn('joe@example.net', 'password of joe');
    await joe.openCa(ca);
    await joe.shows('10.0.0.0/24');
    await joe.shows('0.16.1');
    expect(joe.missing).toEqual([]);
    await moveKrill();
    const asn = nextOrigin();
    expect(await joe.addRoa(ca, '10.0.0.0/24', asn)).toBe(200);
    await isValid(asn);
    expect(
      await cluster.krillc('h3', '--format=json', 'history', 'commands', '--ca', ca),
    ).toContain('joe@example.net');
    const ann = await logIn('ann@example.net', 'that of ann');
    await ann.openCa(ca);
    await ann.shows('10.0.0.0/24');
    expect(await ann.addRoa(ca, '10.0.0.0/24', nextOrigin())).toBe(403);
    const stranger = await logIn('joe@example.net', 'wrong');
    await stranger.page.locator('.notification.error').waitFor();
  });

  test('replace-keys ends a login, and its user can log in again', async () => {
    const before = await logIn('joe@example.net', 'password of joe');
    await before.openCa(ca);
    await before.shows('10.0.0.0/24');
    expect(await before.addRoa(ca, '10.0.0.0/24', nextOrigin())).toBe(200);
    await lab.sh('h1', 'krillmanager replace-keys --yes', slow);
    await cluster.trust('h1');
    await cluster.awaitHealthy();
    expect(await before.addRoa(ca, '10.0.0.0/24', nextOrigin())).toBe(403);
    const after = await logIn('joe@example.net', 'password of joe');
    await after.openCa(ca);
    await after.shows('10.0.0.0/24');
    expect(await after.addRoa(ca, '10.0.0.0/24', nextOrigin())).toBe(200);
  });

  test('a provider of OpenID Connect gives names and roles', async () => {
    const provider = await startLoginProvider(outside, 'the secret from your provider');
    ends.push(provider.stop);
    await write('h1', secretsFile, blocksOf('logins.md', 'toml')[0] ?? '', '600');
    for (const host of hosts)
      await write(host, '/etc/krillmanager/login-ca.pem', provider.authority);
    const { krill } = parse(openId.replace('https://login.example.net', provider.url));
    await apply({ krill: { ...krill, ...parse(privateAuthority).krill } });
    const enter = async (role: string): Promise<KrillBrowser> => {
      const browser = await logIn(`${role}@example.net`, 'any');
      await browser.page.getByText('Continue').click();
      await browser.openCa(ca);
      await browser.shows('10.0.0.0/24');
      return browser;
    };
    const admin = await enter('admin');
    // The named users have shown that a login survives a failover.
    if (isFull) await moveKrill();
    expect(await admin.addRoa(ca, '10.0.0.0/24', nextOrigin())).toBe(200);
    expect(await (await enter('readonly')).addRoa(ca, '10.0.0.0/24', nextOrigin())).toBe(403);
  });

  test('an HSM has the key of a CA, also after a failover', async () => {
    const { krill } = parse(blocksOf('hsm.md', 'yaml')[0] ?? '');
    const [secrets = ''] = blocksOf('hsm.md', 'toml');
    const tokens = `${paths.volume}/hsm`;
    const root = unpacked('softhsm');
    const install = async (host: LabHost): Promise<void> => {
      await write(host, '/opt/hsm/softhsm2.conf', `directories.tokendir = ${tokens}\n`);
      await lab.push(
        host,
        `${root}/usr/lib/x86_64-linux-gnu/softhsm/libsofthsm2.so`,
        '/opt/hsm/libsofthsm2.so',
      );
    };
    await install('h1');
    await install('h2');
    await lab.push('h1', `${root}/usr/bin/softhsm2-util`, '/root/softhsm2-util');
    await lab.sh(
      'h1',
      `mkdir ${tokens}; export SOFTHSM2_CONF=/opt/hsm/softhsm2.conf
      /root/softhsm2-util --module /opt/hsm/libsofthsm2.so --init-token --free --label krill --pin 'the PIN of the token' --so-pin 1234
      chown -R 1012:1012 ${tokens}`,
    );
    await write('h1', secretsFile, secrets.replace('the PIN', 'a wrong PIN'), '600');
    expect((await tryInit({ krill })).stderr).toContain('PIN is incorrect');
    await write('h1', secretsFile, secrets, '600');
    expect((await tryInit({ krill })).stderr).toContain(
      `on ${cluster.ip('h3')}: that node lacks /opt/hsm`,
    );
    await install('h3');
    await apply({ krill });

    const objects = async () => Number(await lab.sh('h1', `ls ${tokens}/*/*.object | wc -l`));
    const before = await objects();
    const state = (wanted: string) =>
      eventually(
        () => cluster.krillc('h1', 'show', '--ca', ca),
        (text) => text.includes(`State: ${wanted}`),
        4 * minuteMs,
      );
    await cluster.krillc('h1', 'keyroll', 'init', '--ca', ca);
    await state('roll phase 2');
    await cluster.krillc('h1', 'keyroll', 'activate', '--ca', ca);
    await state('active');
    expect(await objects()).toBeGreaterThan(before);
    const [, key] =
      /"key_id": "(\w+)"/.exec(await cluster.krillc('h1', '--format=json', 'show', '--ca', ca)) ??
      [];
    expect(key).toHaveLength(40);
    expect(await lab.sh('h1', `ls ${paths.volume}/krill/data/keys`)).not.toContain(key);
    await moveKrill();
    await publishRoa();

    const { stderr } = await lab.tryExec(
      'h2',
      ['krillmanager', 'backup', '--yes', '/root/b.tgz'],
      slow,
    );
    expect(stderr).toContain('cannot contain the keys in the HSM "HSM"');
    expect(await lab.sh('h2', 'tar -xOf /root/b.tgz volume/krill/guard/secrets.toml')).toBe(
      secrets,
    );
    const shown = `krillmanager report --yes /root/r.tgz >&2; tar -xOf /root/r.tgz; krillmanager config show
      krillmanager logs krill; krillmanager logs agent; cat ${paths.logs}/*.jsonl ${paths.local}/*.json
      docker service inspect krillmanager-krill`;
    expect(
      await lab.sh(
        'h1',
        `(${shown}) >/root/shown; grep -ac 'PIN of the token' /root/shown || true`,
        slow,
      ),
    ).toBe('0\n');

    await lab.sh('h1', 'mv /opt/hsm /opt/gone');
    const status = async () => (await lab.tryExec('h2', ['krillmanager', 'status'])).stdout;
    await eventually(status, (text) => text.includes('[krill-files-missing]'), 2 * minuteMs);
    await lab.sh('h1', 'mv /opt/gone /opt/hsm');
    // The agent looks at its start, and then once a minute.
    if (!isFull) await lab.sh('h1', 'systemctl restart krillmanager-agent');
    await cluster.awaitHealthy();
  });

  /** Records each call's variables, and the only record of its zone. */
  const hook = `#!/bin/sh\nenv | sort | paste -s >>${paths.volume}/hook.env; echo "$3" >${paths.volume}/hook.zone\n`;
  const readRecord = (): string =>
    execFileSync(
      join(import.meta.dirname, '../../../../scripts/lab'),
      ['exec', 'h1', 'cat', `${paths.volume}/hook.zone`],
      {
        env: { ...process.env, LAB_DIR: place.dir, LAB_NET: place.net, LAB_NET6: place.net6 },
        encoding: 'utf8',
      },
    ).trim();

  test('Krill, ACME and rclone go through a proxy, and a DNS hook always has the same variables', async () => {
    const proxy = await startProxy(outside, outside, scratch);
    const dump = createServer(({ url }, to) =>
      to.end(gzipSync(url === '/4' ? '64496 10.0.0.0/24 300\n' : '')),
    );
    const store = new RemoteServer(outside, scratch);
    const pebble = new Pebble(outside, join(scratch, 'pebble'));
    ends.push(
      proxy.stop,
      () => dump.close(),
      () => store.stop(),
      () => pebble.stop(),
    );
    await store.start();
    await pebble.start({ httpPort: 80, resolve: () => null, text: readRecord });
    for (const host of hosts) {
      await write(
        host,
        '/root/.config/rclone/rclone.conf',
        `${readFileSync(join(scratch, 'rclone.conf'), 'utf8')}allow_cleartext = true\n`,
      );
      await write(host, '/opt/hook', hook, '755');
      await write(
        host,
        '/etc/systemd/system/krillmanager-agent.service.d/dns.conf',
        '[Service]\nEnvironment=DNS_TOKEN=t\n',
      );
      await lab.sh(host, 'systemctl daemon-reload; systemctl restart krillmanager-agent');
      // The hosts reach this machine by the proxy only.
      const rule = `add rule ip closed out ip daddr ${outside} tcp dport { 9000, 13080, 14000 } reject`;
      await lab.sh(
        host,
        `nft 'add table ip closed; add chain ip closed out { type filter hook output priority 0; }; ${rule}'`,
      );
    }
    await write('h1', '/root/pebble.pem', pebble.authority);
    // The CA keeps its key in the HSM.
    const { krill } = parse(blocksOf('hsm.md', 'yaml')[0] ?? '');
    const uris = {
      bgp_riswhois_v4_uri: `http://${outside}:13080/4`,
      bgp_riswhois_v6_uri: `http://${outside}:13080/6`,
    };
    const withDump = { ...krill, bgp: true, settings: { ...krill.settings, ...uris } };
    await apply({ krill: withDump });
    const hasNote = ({ ok, nodes }: Awaited<ReturnType<Cluster['status']>>) =>
      ok && nodes.some(({ notes }) => notes.join().includes('does not get the dump of BGP'));
    await eventually(() => cluster.status('h2'), hasNote, 2 * minuteMs);

    await once(dump.listen(13_080, outside), 'listening');
    await apply({
      ...parse(
        (blocksOf('krill-settings.md', 'yaml', 'An outbound proxy')[0] ?? '').replace(
          'http://proxy.example.net:3128',
          proxy.url,
        ),
      ),
      krill: withDump,
      tls: {
        mode: 'acme',
        email: 'noc@example.net',
        directory: pebble.directory,
        authority: '/root/pebble.pem',
        dnsHook: '/opt/hook',
        dnsWaitSeconds: 1,
      },
      backup: { remote: 'store:backups' },
      log: { remote: 'store:logs' },
    });
    const proveAt = async (host: LabHost): Promise<void> => {
      const analysis = () => cluster.krillc(host, 'roas', 'bgp', 'analyze', '--ca', ca);
      await eventually(analysis, (text) => text.includes('10.0.0.0/24 => 64496'), minuteMs);
      await lab.sh(host, 'krillmanager renew --force && krillmanager backup', slow);
      for (const port of [13_080, 14_000, 9000]) {
        expect(proxy.requests()).toContainEqual(
          expect.stringMatching(`^${cluster.ip(host)} .*:${port}`),
        );
      }
    };
    await proveAt(await krillHost());
    if (isFull) {
      await moveKrill();
      await proveAt(await krillHost());
    }
    const state = `${paths.volume}/${onVolume.acmeState}`;
    await lab.sh('h1', `sed -i -E 's/"renewAtMs":[0-9.]+/"renewAtMs":1/' ${state}`);
    await eventually(
      () => lab.sh('h1', `cat ${state}`),
      (text) => /"renewAtMs":\d{9}/.test(text),
      3 * minuteMs,
    );
    const variables = await lab.sh('h1', `sort -u ${paths.volume}/hook.env`);
    expect(variables.trim().split('\n')).toEqual([
      expect.stringMatching(/DNS_TOKEN=t.*https_proxy=/),
    ]);
    await lab.sh(
      'h2',
      'curl -sk https://rrdp.lab/ -o /dev/null; systemctl restart krillmanager-agent',
    );
    await eventually(
      async () => store.files('logs'),
      ({ length }) => length > 0,
      3 * minuteMs,
    );
  });
});
