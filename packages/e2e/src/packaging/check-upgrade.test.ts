import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { installedRelease } from '@krillmanager/host';
import { runProgram } from '@krillmanager/testkit/run-program';
import { storedBy, storedReleases } from '@krillmanager/testkit/stored-releases';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { testIfRoot } from '@krillmanager/testkit/test-if-root';
import { root } from './run-script.ts';

const preinst = 'scripts/release/check-upgrade';
const settingsFile = 'var/lib/krillmanager/local/settings.json';
const named = (version: string): string => `${version}-0123456789ab`;

/** A server in a directory. Without settings, it is in no cluster. */
function serverWith(running: string | null, settings: object | string | null): string {
  const server = temporaryDirectory();
  for (const path of ['opt/krillmanager', 'var/lib/krillmanager/local'])
    mkdirSync(join(server, path), { recursive: true });
  if (running !== null) symlinkSync(named(running), join(server, 'opt/krillmanager/current'));
  if (settings !== null) {
    const text = typeof settings === 'string' ? settings : JSON.stringify(settings);
    writeFileSync(join(server, settingsFile), text);
  }
  return server;
}

/** Copies a script of this checkout, so that it works on that server. */
function copyScript(script: string, to: string, server: string): string {
  const text = readFileSync(join(root, script), 'utf8');
  const moved = text.replaceAll(/(?<=[ =])\/(?=opt\/|var\/|usr\/local\/|etc\/)/g, `${server}/`);
  writeFileSync(to, moved, { mode: 0o755 });
  return to;
}

const run = (program: string, ...words: readonly string[]) =>
  runProgram(program, words, { env: process.env, timeoutMs: 20_000 });

const check = (server: string, word = 'upgrade') =>
  run(copyScript(preinst, join(temporaryDirectory(), 'preinst'), server), word);

const refusal = (who: string, release: string) => ({
  code: 1,
  stderr: expect.stringContaining(
    `✗ ${who} has release ${release}, which cannot skip 2.0.0: upgrade to 2.0.0 (commit 9f153c8f) first\n`,
  ),
});

test.each([
  ['1.6.0', '1.6.0', 'this server', '1.6.0'],
  ['1.6.0+krill0.16.1', '2.1.0', 'this server', '1.6.0+krill0.16.1'],
  ['2.0.0', '1.6.0', "this server's cluster", '1.6.0'],
  [null, '1.0.0', "this server's cluster", '1.0.0'],
])('a member with %s in a cluster with %s is refused', async (running, cluster, who, old) => {
  const server = serverWith(running, { release: named(cluster) });
  expect(await check(server)).toMatchObject(refusal(who, named(old)));
  expect(await check(server, 'abort-upgrade')).toMatchObject({ code: 0, stderr: '' });
});

const ownKey = { krill: { environment: { release: '1.0.0' } } };

test.each<[string, string | null, object | string | null]>([
  ['a member with 2.0.0', '2.0.0', { release: named('2.0.0') }],
  ['a member with another Krill', '2.0.0+krill0.16.0', { release: named('2.0.0+krill0.16.0') }],
  ['a member between both steps', '2.1.0', { release: named('2.0.0') }],
  ['a member with 2.10.0', '2.10.0', { release: named('10.0.0') }],
  ['a member with a key "release" of its own', '2.0.0', { release: named('2.0.0'), ...ownKey }],
  ['a member with a damaged installation', null, '{"rele'],
  ['an old server in no cluster', '1.0.0', null],
  ['a new server', null, null],
])('%s passes', async (_what, running, settings) => {
  expect(await check(serverWith(running, settings))).toMatchObject({ code: 0, stderr: '' });
});

test.each(storedReleases)('the settings of %s tell the release of the cluster', async (name) => {
  const server = storedBy(name);
  const { version, release } = JSON.parse(readFileSync(join(server, 'release.json'), 'utf8'));
  const expected = version === '2.0.0' ? { code: 0 } : refusal("this server's cluster", release);
  expect(await check(server)).toMatchObject(expected);
});

testIfRoot('install refuses before it changes anything, also in a dry run', async () => {
  const server = serverWith('1.6.0', { release: named('1.6.0') });
  const unpacked = temporaryDirectory();
  for (const name of readdirSync(join(root, 'scripts/release')))
    copyScript(`scripts/release/${name}`, join(unpacked, name), server);
  writeFileSync(join(unpacked, 'release.json'), JSON.stringify({ release: named('2.1.0') }));
  const before = readdirSync(server, { recursive: true });
  for (const options of [[], ['--dry-run']]) {
    expect(await run(join(unpacked, 'install'), ...options)).toMatchObject(
      refusal('this server', named('1.6.0')),
    );
  }
  expect(readdirSync(server, { recursive: true })).toEqual(before);
});

test.each(storedReleases)('upgrade takes %s as its target only from 2.0.0 on', async (name) => {
  const directory = temporaryDirectory();
  cpSync(join(storedBy(name), 'release.json'), join(directory, 'release.json'));
  const images = { versions: {}, patches: {}, builds: {} };
  writeFileSync(join(directory, 'images.json'), JSON.stringify(images));
  expect(await installedRelease(directory).catch((error: unknown) => error)).toMatchObject(
    name === '2.0.0'
      ? { version: '2.0.0' }
      : { exitCode: 2, message: expect.stringContaining('can go back only to 2.0.0') },
  );
});
