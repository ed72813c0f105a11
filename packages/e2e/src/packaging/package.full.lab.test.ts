import { createHash } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { isFull } from '@krillmanager/testkit/counts';
import { Lab } from '@krillmanager/testkit/lab';
import { previousRelease } from '../upgrade/previous-release.ts';
import { inNewDebian, root, runScript } from './run-script.ts';

const lab = new Lab({ dir: '/var/tmp/krillmanager-lab-package', net: '10.68.0', net6: 'fd68::' });
const settings = '/var/lib/krillmanager/local/settings.json';
let packages: readonly string[];

/** What may happen to the packages on a server. */
const everyChange = `
  apt() { apt-get --yes --no-install-recommends "$@"; }
  check_clean() { ! find / -xdev -path /root -prune -o -name '*krill*' -print | grep .; }
  apt install /root/krillsync_*.deb
  krillsync --help
  apt purge krillsync
  check_clean
  apt install /root/krillmanager_*.deb
  krillmanager --help
  if [ -e /root/release-*.tar.gz ]; then
    apt remove krillmanager
    tar -xzf /root/release-*.tar.gz -C /root
    /root/krillmanager-*/install
    apt install /root/krillmanager_*.deb
    cmp /usr/lib/krillmanager/krillmanager /opt/krillmanager/current/krillmanager
  fi
  apt purge krillmanager
  check_clean`;

jest.setTimeout(15 * minuteMs);

beforeAll(async () => {
  await runScript('scripts/build');
  packages = (await runScript('scripts/package')).trim().split('\n');
  await lab.down();
  await lab.up(1);
  for (const file of packages) await lab.push('h1', `${root}${file}`, `/root/${name(file)}.deb`);
}, 20 * minuteMs);

afterAll(() => lab.down());

test('two builds of a package are the same', async () => {
  const hashes = () => packages.map((file) => sha256(readFileSync(`${root}${file}`)));
  const first = hashes();
  // Otherwise the build takes what it has made before.
  rmSync(`${root}dist/.inputs`, { recursive: true });
  await runScript('scripts/build');
  await runScript('scripts/package');
  expect(hashes()).toEqual(first);
});

test('apt installs and purges on a new bookworm', async () => {
  await inNewDebian('bookworm', await withPreviousRelease(), everyChange);
});

test('apt installs and purges on a new trixie, and lintian finds no errors', async () => {
  // lintian comes last, because its dependencies could hide one that the packages lack.
  const script = `${everyChange}
    apt install lintian
    lintian --fail-on error /root/*.deb`;
  await inNewDebian('trixie', isFull ? await withPreviousRelease() : packages, script);
});

test('krillsync comes with its manual and its daemon, and goes', async () => {
  await h1('dpkg -i /root/krillsync.deb');
  expect(await h1('/usr/bin/krillsync --help')).toMatch(/^Usage: krillsync /);
  await h1(`mkdir -p /srv/rrdp
    sed -i 's|^#KRILLSYNC=.*|KRILLSYNC="https://rrdp.lab/rrdp/notification.xml --source-uri-base /srv/rrdp/"|' \
      /etc/default/krillsync
    systemctl enable --now krillsync`);
  await h1('dpkg -i /root/krillsync.deb');
  expect(await h1('cat /etc/default/krillsync')).toMatch(/^KRILLSYNC=/m);
  expect(await h1('systemctl is-active krillsync')).toBe('active\n');
  // A policy against starts is no reason to leave a daemon without its program.
  await h1(`printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d
    chmod +x /usr/sbin/policy-rc.d
    dpkg --purge krillsync
    rm /usr/sbin/policy-rc.d`);
  expect(await h1('systemctl list-units --all --plain --no-legend krillsync.service')).toBe('');
  expect(await h1("find /usr/bin /etc -name 'krillsync*'")).toBe('');
});

test('an agent of the previous release goes on with the package', async () => {
  await lab.push('h1', await previousRelease(), '/root/previous.tar.gz');
  await h1('tar -xzf /root/previous.tar.gz -C /root; /root/krillmanager-*/install');
  await h1('rm -r /root/krillmanager-*; systemctl enable --now krillmanager-agent');
  await h1('dpkg -i /root/krillmanager.deb');
  await h1(`agent=$(systemctl show --property=MainPID --value krillmanager-agent)
    cmp "/proc/$agent/exe" /usr/lib/krillmanager/krillmanager`);
  await h1('dpkg --purge krillmanager');
});

test('krillmanager follows an installation from the archive, and the other way round', async () => {
  await lab.push('h1', `${root}dist/krillmanager-${version()}.tar.gz`, '/root/release.tar.gz');
  await h1('tar -xzf /root/release.tar.gz -C /root; /root/krillmanager-*/install');
  await h1('systemctl enable --now krillmanager-agent');
  const agent = await h1('systemctl show -p MainPID krillmanager-agent');
  expect(await h1('dpkg -i /root/krillmanager.deb 2>&1')).toContain('is installed already');
  expect(await h1('systemctl show -p MainPID krillmanager-agent')).toBe(agent);
  expect(await h1('/root/krillmanager-*/install')).toContain('is installed already');
  expect(await h1('systemctl is-active docker glusterd')).toBe('active\nactive\n');
});

test('a member of a cluster that is too old refuses the package before it is unpacked', async () => {
  await h1(`mkdir -p ${settings.replace(/[^/]*$/, '')}
    echo '{"release":"1.6.0-0123456789ab"}' >${settings}`);
  const { code, stdout, stderr } = await lab.tryExec('h1', [
    'dpkg',
    '-i',
    '/root/krillmanager.deb',
  ]);
  await h1(`rm ${settings}`);
  expect([code, `${stdout}${stderr}`]).toEqual([1, expect.stringContaining('upgrade to 2.0.0')]);
  expect(await h1('dpkg --status krillmanager')).toContain('install ok installed');
});

test('a member keeps the package', async () => {
  await h1(`mkdir -p ${settings.replace(/[^/]*$/, '')}; echo '{}' >${settings}`);
  const { code, stderr } = await lab.tryExec('h1', ['dpkg', '--remove', 'krillmanager']);
  expect([code, stderr]).toEqual([1, expect.stringContaining('member of a cluster')]);
  expect(await h1('systemctl is-active krillmanager-agent')).toBe('active\n');
  await h1(`rm ${settings}`);
});

test('a removal stops and removes the program, and keeps what it knew', async () => {
  await h1('mkdir -p /srv/krillmanager/brick /etc/krillmanager; touch /srv/krillmanager/brick/key');
  await h1('dpkg --remove krillmanager');
  expect(await h1("systemctl list-units --all --plain --no-legend 'krillmanager*'")).toBe('');
  expect(await h1('ls -d /opt/krillmanager /usr/local/sbin/krill* 2>/dev/null || true')).toBe('');
  expect(await h1('ls -d /etc/krillmanager')).toBe('/etc/krillmanager\n');
});

test('a purge keeps the copy of the volume unless it is told to delete it', async () => {
  const purge = 'DEBIAN_FRONTEND=noninteractive dpkg --purge krillmanager 2>&1';
  const copy = 'ls /srv/krillmanager/brick 2>/dev/null || true';
  expect(await h1(purge)).toContain('stays in /srv/krillmanager');
  expect(await h1(copy)).toBe('key\n');
  // The lab has /var/lib/krillmanager on a disk of its own. So that directory is emptied and stays.
  expect(await h1('find /etc /run /var/lib /var/log /opt -maxdepth 1 -name krillmanager')).toBe(
    '/var/lib/krillmanager\n',
  );
  await h1('dpkg -i /root/krillmanager.deb');
  await h1('echo krillmanager krillmanager/delete-data boolean true | debconf-set-selections');
  await h1(purge);
  expect(await h1(copy)).toBe('');
});

test('an answer holds for one purge only', async () => {
  await h1('dpkg -i /root/krillmanager.deb; mkdir -p /srv/krillmanager/brick');
  expect(await h1('DEBIAN_FRONTEND=noninteractive dpkg --purge krillmanager 2>&1')).toContain(
    'stays in /srv/krillmanager',
  );
});

const h1 = (script: string): Promise<string> => lab.sh('h1', script);

const withPreviousRelease = async (): Promise<readonly string[]> => [
  ...packages,
  await previousRelease(),
];

const name = (file: string): string => file.replace(/^dist\/([a-z]+)_.*$/, '$1');

const sha256 = (data: Buffer): string => createHash('sha256').update(data).digest('hex');

const version = (): string =>
  (JSON.parse(readFileSync(`${root}package.json`, 'utf8')) as { version: string }).version;
