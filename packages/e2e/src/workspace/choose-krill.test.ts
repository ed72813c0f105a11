import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { runProgram } from '@krillmanager/testkit/run-program';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';

const cargoTool = join(import.meta.dirname, '../../../../scripts/cargo-tool');

function programs(says: string, names = ['krill', 'krillc']): string {
  const directory = join(temporaryDirectory(), 'given programs');
  mkdirSync(join(directory, 'usr/bin'), { recursive: true });
  for (const name of names)
    writeFileSync(join(directory, 'usr/bin', name), `#!/bin/sh\necho ${says}\n`, { mode: 0o755 });
  return directory;
}

const choose = (which: string, ...options: readonly string[]) =>
  runProgram(cargoTool, [...options, 'krill'], {
    timeoutMs: 60_000,
    env: { PATH: '/usr/bin:/bin', XDG_CACHE_HOME: temporaryDirectory(), KRILLMANAGER_KRILL: which },
  });

test('given programs are taken as they are, and count as unpatched', async () => {
  const given = programs('Krill 0.17.0');
  expect(await choose(given)).toMatchObject({ code: 0, stdout: `${given}/usr/bin\n` });
  expect((await choose(given, '--patches')).stdout.trim()).toBe('');
});

test.each([
  [() => 'latest', 'there is no Krill "latest"'],
  [() => '0.15.1', 'Krill 0.15.1 is too old'],
  [() => programs('Krill 0.14.5'), 'Krill 0.14.5 is too old'],
  [() => programs('Krill 0.17.0', ['krill']), 'has no program krillc'],
  [() => programs('Routinator 0.15.2'), 'has no Krill'],
])('a wrong choice is refused: %#', async (which, message) => {
  expect(await choose(which())).toMatchObject({
    code: 1,
    stderr: expect.stringContaining(message),
  });
});
