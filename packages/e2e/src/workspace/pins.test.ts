import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { runProgram } from '@krillmanager/testkit/run-program';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';

// The real apt reads mirrors that are directories. Each test is a future state of Debian.

const scripts = join(import.meta.dirname, '../../../../scripts');
const sh = (command: string): string => execFileSync('sh', ['-c', command]).toString().trim();
const architecture = sh('dpkg --print-architecture');
const ownSuite = sh('. /etc/os-release; echo "$VERSION_CODENAME"');
const lockFile = 'docker/images.lock.json';
let directory: string;

function write(path: string, text: string): void {
  mkdirSync(dirname(join(directory, path)), { recursive: true });
  writeFileSync(join(directory, path), text);
}

/** @param packages each as NAME=VERSION */
function offer(mirror: string, suite: string, ...packages: readonly string[]): void {
  const index = `main/binary-${architecture}/Packages`;
  const text = packages
    .map((each) => each.split('='))
    .map(([name, version]) => `Package: ${name}\nVersion: ${version}\nArchitecture: all\n\n`)
    .join('');
  write(`${mirror}/dists/${suite}/${index}`, text);
  const [hash] = sh(`sha256sum ${directory}/${mirror}/dists/${suite}/${index}`).split(' ');
  write(
    `${mirror}/dists/${suite}/Release`,
    `Origin: Debian\nCodename: ${suite}\nComponents: main\nDate: Thu, 01 Jan 2026 00:00:00 UTC\n` +
      `SHA256:\n ${hash} ${text.length} ${index}\n`,
  );
}

function pin(packages: Readonly<Record<string, Record<string, string>>>): void {
  const base = { suite: 'present', former: 'former', shared: ['libssl'] };
  write(lockFile, JSON.stringify({ base, packages }));
}

function run(command: string) {
  const script = `cd ${directory}; apt-get update -qq 2>/dev/null
    root=${scripts}/.. lock=${lockFile} builder_dir=$(mktemp -dp .)
    for part in fail images.d/{base,pins,build}; do source ${scripts}/$part.sh; done
    public_mirror=file:$PWD/public archive_mirror=file:$PWD/archive
    ${command}`;
  const env = { PATH: '/usr/bin:/bin', APT_CONFIG: `${directory}/apt.conf` };
  return runProgram('bash', ['-euo', 'pipefail', '-c', script], { env, timeoutMs: 100_000 });
}

async function resolve() {
  const { code, stdout, stderr } = await run('use_offered_versions; cat "$lock"');
  return { code, stderr, ...JSON.parse(stdout || '{}') };
}

beforeEach(() => {
  directory = temporaryDirectory();
  const suites = ['', '-security', '-backports'];
  for (const name of [ownSuite, 'present', 'former'])
    for (const suffix of suites) offer('own', `${name}${suffix}`, 'other=1');
  const sources = suites.map((each) => `deb file:${directory}/own ${ownSuite}${each} main\n`);
  write('etc/apt/sources.list', sources.join(''));
  for (const path of [
    'etc/apt/apt.conf.d',
    'etc/apt/preferences.d',
    'var/cache/apt',
    'var/lib/apt',
  ])
    mkdirSync(join(directory, path), { recursive: true });
  write(
    'apt.conf',
    `Dir "${directory}"; Dir::State::Status "/dev/null"; APT::Sandbox::User "root";
    Acquire::AllowInsecureRepositories "true"; quiet "2";`,
  );
});

test.each([
  ['the pin, although a newer version exists', ['3.5.0-1', '3.5.0-2', '3.6.0-1'], '3.5.0-1'],
  ['else the newest revision of it', ['3.5.0-2', '3.5.0-10', '3.6.0-1'], '3.5.0-10'],
  ['else the newest version', ['3.4.0-1', '3.10.0-1', '3.6.0-1'], '3.10.0-1'],
  ['also with an epoch', ['1:2.0-1'], '1:2.0-1'],
])('a build takes %s', async (_, offered, chosen) => {
  pin({ rsyncd: { rsync: '3.5.0-1' } });
  offer('own', 'present-security', ...offered.map((version) => `rsync=${version}`));
  const { packages, replacedPins, stderr } = await resolve();
  expect(packages).toEqual({ rsyncd: { rsync: chosen } });
  const isReplaced = chosen !== '3.5.0-1';
  expect(replacedPins).toEqual(isReplaced ? { rsync: '3.5.0-1' } : {});
  expect(stderr.includes(`offers rsync 3.5.0-1. The images get ${chosen};`)).toBe(isReplaced);
});

test('a version without a revision is replaced, too', async () => {
  pin({ krill: { 'ca-certificates': '20250419+deb13u1' } });
  offer('own', 'present', 'ca-certificates=20270601~deb13u1');
  expect((await resolve()).packages.krill).toEqual({ 'ca-certificates': '20270601~deb13u1' });
});

test('neither the former Debian nor backports replace a pin', async () => {
  pin({ rsyncd: { rsync: '3.5.0-0+deb13u2' }, krill: { libunistring2: '1.0-2' } });
  offer('own', 'former', 'rsync=3.5.0-0+deb12u1', 'libunistring2=1.0-2');
  offer('own', 'present', 'rsync=3.6.0-1');
  offer('own', 'present-backports', 'rsync=4.0.0-1~bpo13+1');
  expect((await resolve()).packages.rsyncd).toEqual({ rsync: '3.6.0-1' });
});

test('older versions are refused, all at once and with a remedy', async () => {
  pin({ rsyncd: { rsync: '3.5.0-1', socat: '1.8-1' } });
  offer('own', 'present', 'rsync=3.4.0-1');
  expect(await resolve()).toEqual({
    code: 1,
    stderr: expect.stringMatching(
      /rsync 3.5.0-1 \(offered: 3.4.0-1\), socat 1.8-1 \(offered: none\)\n {2}add Debian's security/,
    ),
  });
});

test('without any mirror, the build stops', async () => {
  pin({ rsyncd: { rsync: '3.5.0-1' } });
  rmSync(`${directory}/own/dists/present-security`, { recursive: true });
  offer('own', 'present', 'rsync=3.5.0-1');
  expect(await resolve()).toEqual({
    code: 1,
    stderr: expect.stringContaining('cannot get the package lists of Debian present'),
  });
});

test("the former Debian's library comes from the archive, or else is left out", async () => {
  pin({ krill: { libunistring2: '1.0-2', other: '1' } });
  rmSync(`${directory}/own/dists/former`, { recursive: true });
  expect(await resolve()).toMatchObject({
    stderr: expect.stringContaining('no longer offers libunistring2. The images lack it'),
    packages: { krill: expect.not.objectContaining({ libunistring2: expect.anything() }) },
    replacedPins: { libunistring2: '1.0-2' },
  });

  offer('archive/debian', 'former', 'libunistring2=1.0-2');
  const { stdout } = await run('use_offered_versions; cat "$builder_dir"/offered/*.list "$lock"');
  expect(stdout).toContain('/archive/debian former main');
  expect(stdout).toContain('"libunistring2": "1.0-2"');
});

test('the name of each image follows the versions that it gets', async () => {
  pin({ krill: { libssl: '3.5.0-1' }, nginx: { nginx: '1.26-1' }, rsyncd: { rsync: '3.5.0-1' } });
  const namesWith = async (...packages: readonly string[]) => {
    offer('own', 'present', 'nginx=1.26-1', ...packages);
    const command = 'use_offered_versions; image_reference nginx; image_reference rsyncd';
    return (await run(command)).stdout.trim().split('\n');
  };
  const names = [
    ...(await namesWith('libssl=3.5.0-1', 'rsync=3.6.0-1')),
    ...(await namesWith('libssl=3.5.0-1', 'rsync=3.7.0-1')),
    ...(await namesWith('libssl=3.5.1-1', 'rsync=3.7.0-1')),
  ];
  expect(names.map((name) => names.indexOf(name))).toEqual([0, 1, 0, 3, 4, 5]);
});

test('the copy of an earlier release gets the newest versions, and their sources', async () => {
  pin({ rsyncd: { rsync: '3.5.0-1' }, krill: { libunistring2: '1.0-2' } });
  write('scripts/images.d/base.sh', 'image_sources() { echo gone; }\n');
  offer('own', 'present', 'rsync=3.5.0-1', 'rsync=3.6.0-1');
  rmSync(`${directory}/own/dists/former`, { recursive: true });
  const { stdout } = await run(
    'update_earlier_checkout; source scripts/images.d/base.sh; image_sources',
  );
  expect(stdout.match(/\S+(?= main)/g)).toEqual(['present', 'present-security']);
  expect(JSON.parse(readFileSync(join(directory, lockFile), 'utf8')).packages).toEqual({
    rsyncd: { rsync: '3.6.0-1' },
    krill: {},
  });
});
