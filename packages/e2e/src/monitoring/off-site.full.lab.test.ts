import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { eventually } from '@krillmanager/testkit/until';
import { Cluster } from '../harness/cluster.ts';
import { blocksOf } from '../harness/manual.ts';
import { smallTestbed } from '../harness/small-testbed.ts';

const place = { dir: '/var/tmp/krillmanager-lab-off-site', net: '10.86.0', net6: 'fd86::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const store = '/srv/store';

jest.setTimeout(10 * minuteMs);

let remotesOfRclone = '';
const configureRclone = (text = remotesOfRclone) =>
  lab.sh(
    'h1',
    `mkdir -p ${store} /root/.config/rclone; cat >/root/.config/rclone/rclone.conf; sync`,
    {
      stdin: text,
    },
  );

const serveStore = async () => {
  await lab.sh('h1', `systemd-run --quiet rclone serve webdav --addr=127.0.0.1:8080 ${store}`);
  await stored('curl -sf http://127.0.0.1:8080/');
};

beforeAll(async () => {
  const remotes = 'log: { remote: "store:logs" }\nbackup: { remote: "vault:" }\n';
  await cluster.prepare(['h1'], smallTestbed.configuration + remotes);
  // The manual's remote, before a store of this suite.
  const password = await lab.sh('h1', 'rclone obscure -', { stdin: 'a password of the operator' });
  const [vault = ''] = blocksOf('backup-and-restore.md', 'ini');
  remotesOfRclone = `[store]\ntype = webdav\nurl = http://127.0.0.1:8080\noff_site = true\n${vault
    .replace('s3:bucket/krill', 'store:backups')
    .replace('…', password.trim())}`;
  await configureRclone();
  await cluster.initWith([]);
});
afterAll(() => lab.down());

const ask = (agent: string) =>
  lab.sh('h1', `curl -sk -o /dev/null -A ${agent} https://rrdp.lab/rrdp/notification.xml`);

const stored = (script: string) =>
  eventually(
    () => lab.sh('h1', script),
    (found) => found !== '',
    3 * minuteMs,
  );

test('status says that the remote is away', async () => {
  await ask('first-client');
  // A new agent copies at once, and not after nine minutes.
  await lab.sh('h1', 'systemctl restart krillmanager-agent');
  await stored('krillmanager status --json | grep "logs are not copied to store:logs"');
});

test('each request reaches the remote once, after a power cut', async () => {
  await ask('second-client');
  // NGINX does not sync its log, and a power cut takes what is not on the disk.
  await stored('grep -rl second-client /var/log/krillmanager/access && sync');
  await lab.kill('h1');
  await lab.boot('h1');
  await serveStore();
  await lab.sh('h1', 'systemctl restart krillmanager-agent');
  const clients = `zcat ${store}/logs/????/??/??/??/h1/nginx.*.gz | grep -o '[a-z]*-client'`;
  await stored(`${clients} | grep second`);
  expect(await lab.sh('h1', clients)).toBe('first-client\nsecond-client\n');
});

test('a backup is copied there, encrypted', async () => {
  await cluster.awaitHealthy();
  const { copy, sha256, offSite } = JSON.parse(await lab.sh('h1', 'krillmanager backup --json'));
  expect(offSite).toBe(true);
  expect(await lab.sh('h1', `rclone cat ${copy} | sha256sum`)).toContain(sha256);
  const beginnings = `find ${store}/backups -type f -exec head -qc 6 {} +`;
  expect(await lab.sh('h1', beginnings)).toMatch(/^(RCLONE)+$/);
});

const run = async (script: string) => {
  const { code, stdout, stderr } = await lab.tryExec('h1', ['bash', '-c', script]);
  return { code, stdout, said: stdout + stderr };
};
const readableBackups = () =>
  lab.sh(
    'h1',
    `find ${store} -path ${store}/logs -prune -o -type f -exec tar -tzf {} backup.json \\; 2>/dev/null`,
  );

test('init and edit refuse a remote without encryption, and print the section', async () => {
  const editor = `printf '#!/bin/sh\\nsed -i s/vault:/store:clear/ "$1"\\n' | install /dev/stdin /root/editor`;
  for (const command of [
    'KRILLMANAGER_BACKUP_REMOTE=store:clear krillmanager --yes init',
    `${editor}; EDITOR=/root/editor krillmanager --yes edit`,
  ]) {
    const { code, said } = await run(command);
    expect([code, said]).toEqual([
      2,
      expect.stringContaining('type = crypt\n  remote = store:clear'),
    ]);
  }
});

test('a remote that is set already gets no backup, is a fault, and stops nothing', async () => {
  const inClear = remotesOfRclone.replace('type = crypt', 'type = alias');
  await configureRclone(inClear);
  const section = expect.stringContaining('type = crypt\n  remote = vault:');
  expect(await run('/opt/krillmanager/current/install')).toMatchObject({ code: 0, said: section });
  const backup = await run('krillmanager backup --json');
  expect(backup).toMatchObject({ code: 1, said: section });
  expect(JSON.parse(backup.stdout)).toMatchObject({
    offSite: false,
    notCopied: expect.any(String),
  });
  await stored('krillmanager status --json | grep backup-not-encrypted');
  for (const command of [
    'krillmanager upgrade',
    'krillmanager init',
    'curl -sf http://127.0.0.1:9655/ready',
  ])
    expect(await run(command)).toMatchObject({ code: 0 });
  expect(await readableBackups()).toBe('');

  // The agent copies what it has left out, without a command.
  await configureRclone(inClear.replace('off_site = true', '$&\nallow_cleartext = true'));
  await eventually(readableBackups, (found) => found !== '', 3 * minuteMs);
  await cluster.awaitHealthy();
  await configureRclone();
});

test('the probe finds the repository healthy, over both transports', async () => {
  // Krill may have reissued its manifests after the power cut.
  await cluster.rsyncFollows('h1');
  const { ok, addresses } = JSON.parse(await lab.sh('h1', 'krillmanager probe --json'));
  const transports = addresses.map(({ transport }: { transport: string }) => transport);
  expect({ ok, transports: new Set(transports) }).toEqual({
    ok: true,
    transports: new Set(['rrdp', 'rsync']),
  });
});

test('a new server with the same rclone.conf restores it', async () => {
  await cluster.krillc(
    'h1',
    'roas',
    'update',
    '--ca',
    'benchmark-0',
    '--add',
    '10.0.0.0/24 => 64999',
  );
  const { copy } = JSON.parse(await lab.sh('h1', 'krillmanager backup --json'));
  const kept = await lab.sh('h1', `tar -cC ${store} backups | base64`);
  await cluster.prepare(['h1'], smallTestbed.configuration);
  await configureRclone();
  await lab.sh('h1', `base64 -d | tar -xC ${store}`, { stdin: kept });
  await serveStore();
  await cluster.initWith([]);
  const restore = `rclone copy ${copy} /root; krillmanager restore --yes /root/backup-*.tgz`;
  await lab.sh('h1', restore, { timeoutMs: 5 * minuteMs });
  await cluster.awaitHealthy();
  await cluster.trust('h1');
  const { vrps } = await cluster.validate('h1', 'rpki-client', 'rrdp');
  expect(vrps).toContain('10.0.0.0/24 => AS64999');
});
