import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeEach, describe, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { Terminal } from '@krillmanager/testkit/terminal';

test('npm installs all that a build needs', () => {
  const listed = (program: string, argv: readonly string[]): string =>
    execFileSync(program, argv, { encoding: 'utf8', maxBuffer: 2 ** 26 });
  const [{ files }] = JSON.parse(listed('npm', ['pack', '--dry-run', '--json', '--offline']));
  const packed = new Set(files.map(({ path }: { path: string }) => path));
  const needed = listed('git', ['ls-files', ':!site', ':!.gitignore']).trim().split('\n');
  expect(needed.filter((path) => existsSync(path) && !packed.has(path))).toEqual([]);
});

/** What npm has installed, with scripts that only record their calls. Nothing leaves its directory. */
describe('init without a release', () => {
  let root: string;
  let argv: string[];
  let env: Record<string, string>;
  const calls = () => readFileSync(join(root, 'calls'), 'utf8').split('\n').slice(0, -1);

  function write(path: string, text: string): void {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode: 0o755 });
  }

  const script = (path: string, more = '') =>
    write(path, `#!/bin/sh\necho "\${0##*/} $*" | xargs >>${root}/calls; echo output\n${more}`);

  beforeEach(() => {
    root = temporaryDirectory();
    const sources = 'node_modules/krillmanager';
    cpSync('bin', join(root, sources, 'bin'), { recursive: true });
    const entry = readFileSync('bin/krillmanager.js', 'utf8');
    write(`${sources}/bin/krillmanager.js`, entry.replace('/opt/krillmanager/current', root));
    write(`${sources}/package.json`, '{ "type": "module", "version": "9.9.9" }');
    write(`${sources}/pnpm-lock.yaml`, '');
    write('calls', '');
    write('as-root.cjs', 'process.getuid = () => Number(process.env.TEST_UID);');
    script(`${sources}/scripts/bootstrap`);
    script(`${sources}/scripts/build`, 'test -z "$FAILS"');
    script(`${sources}/scripts/package`, 'mkdir dist; touch dist/krillmanager_9.9.9_amd64.deb');
    script('release', 'exit 5');
    script('path/apt-get', `cp ${root}/release ${root}/krillmanager`);
    argv = [
      process.execPath,
      '-r',
      `${root}/as-root.cjs`,
      `${root}/${sources}/bin/krillmanager.js`,
    ];
    env = { PATH: `${root}/path:/usr/bin:/bin`, XDG_CACHE_HOME: `${root}/cache`, TEST_UID: '0' };
  });

  const run = (line: string, more = {}) =>
    spawnSync(process.execPath, [...argv.slice(1), ...line.split(' ')], {
      encoding: 'utf8',
      env: { ...env, ...more },
    });

  test('builds and installs one, and goes on with the same arguments', () => {
    const line = '--slave-ips 10.0.0.2,10.0.0.3 init --yes';
    expect(run(line, { FAILS: '1' })).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('"scripts/build" has failed'),
    });
    expect(run(line)).toMatchObject({ status: 5, stdout: 'output\n' });
    expect(calls()).toEqual([
      ...['bootstrap hosts', 'build', 'bootstrap hosts', 'build', 'package'],
      'apt-get install --yes ./dist/krillmanager_9.9.9_amd64.deb',
      `krillmanager ${line}`,
    ]);
  });

  test.each([
    ['init', 3, {}],
    ['init --yes --dry-run', 1, {}],
    ['init --yes', 1, { TEST_UID: '1000' }],
    ['init --yes --help', 1, {}],
    ['--yes krillc keyroll init', 1, {}],
  ])('"%s" exits with %i, and builds nothing', (line, status, more) => {
    expect([run(line, more).status, calls()]).toEqual([status, []]);
  });

  test.each([
    ['y', 5],
    ['', 3],
  ])('at a terminal, the answer "%s" ends with %i', async (answer, status) => {
    const terminal = new Terminal([...argv, 'init'], { columns: 120 }, env);
    await terminal.answer('install it now?', answer);
    expect(await terminal.end()).toBe(status);
  });
});
