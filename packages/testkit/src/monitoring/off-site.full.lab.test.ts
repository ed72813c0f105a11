import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { Cluster } from '../proof/cluster.ts';
import { smallTestbed } from '../proof/small-testbed.ts';
import { eventually } from '../proof/until.ts';

const place = { dir: '/var/tmp/krillmanager-lab-off-site', net: '10.86.0', net6: 'fd86::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const store = '/srv/store';

jest.setTimeout(10 * minuteMs);

beforeAll(async () => {
  const remotes = 'log: { remote: "store:logs" }\nbackup: { remote: "store:backups" }\n';
  await cluster.prepare(['h1'], smallTestbed.configuration + remotes);
  await lab.sh(
    'h1',
    `mkdir -p ${store} /root/.config/rclone; cat >/root/.config/rclone/rclone.conf`,
    {
      stdin: '[store]\ntype = webdav\nurl = http://127.0.0.1:8080\n',
    },
  );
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
  await lab.kill('h1');
  await lab.boot('h1');
  await lab.sh('h1', `systemd-run --quiet rclone serve webdav --addr=127.0.0.1:8080 ${store}`);
  await stored('curl -sf http://127.0.0.1:8080/');
  await lab.sh('h1', 'systemctl restart krillmanager-agent');
  const clients = `zcat ${store}/logs/????/??/??/??/h1/nginx.*.gz | grep -o '[a-z]*-client'`;
  await stored(`${clients} | grep second`);
  expect(await lab.sh('h1', clients)).toBe('first-client\nsecond-client\n');
});

test('a backup is copied there', async () => {
  await cluster.wellAgain();
  const { copy, sha256 } = JSON.parse(await lab.sh('h1', 'krillmanager backup --json'));
  expect(await lab.sh('h1', `rclone cat ${copy} | sha256sum`)).toContain(sha256);
});

test('the probe finds the repository well, over both transports', async () => {
  const { ok, addresses } = JSON.parse(await lab.sh('h1', 'krillmanager probe --json'));
  const transports = addresses.map(({ transport }: { transport: string }) => transport);
  expect({ ok, transports: new Set(transports) }).toEqual({
    ok: true,
    transports: new Set(['rrdp', 'rsync']),
  });
});
