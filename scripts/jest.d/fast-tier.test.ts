import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '../../packages/testkit/src/temporary-directory.ts';
import { waitUntil } from '../../packages/testkit/src/until.ts';
import { fastTierRule } from './fast-tier.ts';

function workspace() {
  const root = temporaryDirectory();
  const write = (name: string, ...lines: readonly string[]): void => {
    const path = join(root, 'packages/a/src', name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, `${lines.join('\n')}\n`);
  };
  write('index.ts', "export * from './mixed.ts';", "export { run as start } from './mixed.ts';");
  write(
    'mixed.ts',
    "import { spawn as launch } from 'node:child_process';",
    '/** Unlike run, it needs no launch. */',
    'export const pure = 1;',
    'export const run = () => helper();',
    'function helper() {\n  launch();\n}',
  );
  write('hooks.ts', "import { run } from './mixed.ts';", 'export const a = 1;', 'beforeAll(run);');
  return { root, write };
}

test.each([
  ["import { pure } from '@krillmanager/a';", true],
  ["import { pure, type run } from '@krillmanager/a/mixed';", true],
  ["import type { ChildProcess } from 'node:child_process';", true],
  ["import {\n  pure,\n  run,\n} from '@krillmanager/a';", false],
  ["import { start } from '@krillmanager/a';", false],
  ["import * as all from './mixed.ts';", false],
  ["import { a } from './hooks.ts';", false],
  ["import './hooks.ts';", false],
  ["await import('./mixed.ts');", false],
  ["import { waitUntil } from '@krillmanager/testkit/until';", false],
])('a test with %j is fast: %s', (code, isFast) => {
  const { root, write } = workspace();
  write('a.test.ts', code);
  expect(fastTierRule(root)('packages/a/src/a.test.ts')).toBe(isFast);
});

test('the fast tier finds no program, and its watch sees a changed module, also with one worker', async () => {
  const { root, write } = workspace();
  for (const path of ['package.json', 'jest.config.js', 'scripts/jest.d'])
    cpSync(path, join(root, path), { recursive: true });
  symlinkSync(resolve('node_modules'), join(root, 'node_modules'));
  write('word.ts', "export const word = 'first';");
  write(
    'word.test.ts',
    "import { word } from './word.ts';",
    "const { error } = process.getBuiltinModule('child_process').spawnSync('true');",
    "test('word', () => console.error(word, error?.code));",
  );
  write('slow.test.ts', "import { run } from './mixed.ts';");
  const argv = ['--watchAll', '--runInBand', `--cacheDirectory=${root}/cache`, 'packages/a/'];
  const watch = spawn(process.execPath, ['node_modules/jest/bin/jest.js', ...argv], {
    cwd: root,
    env: { ...process.env, KRILLMANAGER_FAST: '1', TMPDIR: root },
    stdio: ['pipe', 'ignore', 'pipe'],
  });
  const exit = once(watch, 'exit');
  let output = '';
  watch.stderr.on('data', (chunk) => {
    output += chunk;
  });
  const runs = (count: number) =>
    waitUntil(
      () => output.split('Ran all').length > count,
      () => output,
    );
  try {
    await runs(1);
    // Jest drops a change that comes before it has finished a run.
    await waitUntil(async () => {
      write('word.ts', "export const word = 'second';");
      await pause(500);
      return output.split('left out').length > 2;
    });
    await runs(2);
    expect(output).toMatch(/1 of 2 test files .*first ENOENT.*second ENOENT/s);
  } finally {
    watch.kill();
    await exit;
  }
});
