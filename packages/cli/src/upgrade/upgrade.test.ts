import { chmod, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { applyRelease } from './apply-release.ts';
import { openRelease } from './open-release.ts';
import { releaseBefore } from './release-before.ts';
import { runInstalled, schemaOf } from './run-installed.ts';

let dir: string;
beforeEach(() => {
  dir = temporaryDirectory();
});

test.each<readonly [string, readonly string[], string, string | null]>([
  ['the kept one, if all is done', ['2', '2'], '2', '1'],
  ['that of the services, if they have not followed', ['2', '2'], '1', '1'],
  ['that of the services, if some servers have it', ['1', '2'], '1', '1'],
])('the release before is %s', (_what, current, applied, expected) => {
  const own = { installation: { by: 'archive', previous: '1' } } as const;
  expect(releaseBefore(own, current, applied)).toBe(expected);
});

test.each([
  ['a rollback', { from: '2', to: '1', sha256: null, state: 'done' }, '1'],
  ['a failed upgrade', { from: '1', to: '2', sha256: 'ab', state: 'returned' }, null],
] as const)('after %s, a rollback does not install the later release', (_what, last, expected) => {
  const installation = { by: 'archive', previous: '2', change: { id: 'a', ...last } } as const;
  expect(releaseBefore({ installation }, ['1', '1'], '1')).toBe(expected);
});

describe('the services follow', () => {
  /** A release whose command ends with this code. */
  async function follow(code: number) {
    const program = join(dir, 'krillmanager');
    const script = `#!/bin/sh\necho "$@" >"$0.said"; exit ${code}\n`;
    await writeFile(program, script);
    await chmod(program, 0o755);
    const installed = {
      run: (argv: readonly string[]) => runInstalled(argv, program),
    };
    const error = await applyRelease(installed, true).then(
      () => null,
      ({ name, message }: Error) => `${name}: ${message}`,
    );
    return { error, said: (await readFile(`${program}.said`, 'utf8')).trim() };
  }

  test('by the command of the release', async () => {
    expect(await follow(0)).toEqual({ error: null, said: 'upgrade --json' });
  });

  test('a failure is a fault of the release, but a refusal is not', async () => {
    expect((await follow(5)).error).toMatch('the services do not work with the new release');
    expect((await follow(4)).error).toMatch('the services have not followed the release yet');
  });
});

describe('a file is refused', () => {
  test.each([
    ['release.deb', 'is a Debian package'],
    ['release.tar.gz', 'cannot be installed'],
  ])('%s', async (name, message) => {
    await writeFile(join(dir, name), 'text');
    await expect(openRelease(join(dir, name), dir)).rejects.toThrow(message);
  });

  test('that does not exist', async () => {
    await expect(openRelease(join(dir, 'x'), dir)).rejects.toMatchObject({ exitCode: 2 });
  });
});

test('a release whose program lists no settings is refused', async () => {
  await writeFile(join(dir, 'krillmanager'), '#!/bin/sh\n', { mode: 0o755 });
  await expect(schemaOf(dir)).rejects.toThrow('does not list its settings');
});
