import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { describe, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { Terminal } from '@krillmanager/testkit/terminal';
import { waitUntil } from '@krillmanager/testkit/until';
import { runProgram } from '../program.ts';
import { openCommandMachine } from '../run/machine.ts';

async function outputOf(...argv: readonly string[]): Promise<string> {
  const stdout = new PassThrough();
  const output = text(stdout);
  await runProgram(argv, { ...openCommandMachine(), stdout });
  stdout.end();
  return output;
}

/** What is typed before a Tab, and the words that the command gets. */
const completions = [
  ['undr', 'undrain'],
  ['users rem', 'users remove'],
  ['help users', 'help users'],
  ['users add joe --pass', 'users add joe --password-file'],
  [
    'users add --role admin joe@example.net --keep',
    'users add --role admin joe@example.net --keep-password',
  ],
  ['--slave-ips=10.0.0.2,10.0.0.3 ini', '--slave-ips=10.0.0.2,10.0.0.3 init'],
  ['--config users ini', '--config users init'],
  ['restart ngi', 'restart nginx'],
  ['restore some', 'restore some-file'],
  ['init --config some', 'init --config some-file'],
  ['init --config=some', 'init --config=some-file'],
  // Nothing is offered for these.
  ['status --roll', 'status --roll'],
  ['users add --role some', 'users add --role some'],
  ['users remove some', 'users remove some'],
  ['restart krill ngi', 'restart krill ngi'],
] as const;

describe('completion', () => {
  test.each([
    ['bash', ['bash', '--norc'], 'source _krillmanager'],
    ['zsh', ['zsh', '-f'], 'fpath+=($PWD); autoload compinit; compinit -Du'],
    ['zsh', ['zsh', '-f'], 'autoload compinit; compinit -Du; source ./_krillmanager'],
  ])('works in %s, started as %j, after "%s"', async (shell, argv, setup) => {
    const directory = temporaryDirectory();
    const log = join(directory, 'log');
    writeFileSync(join(directory, '_krillmanager'), await outputOf('completion', shell));
    for (const name of ['some-file', 'log']) writeFileSync(join(directory, name), '');
    const terminal = new Terminal(argv, { columns: 200 }, { HOME: directory });
    const lines = () => readFileSync(log, 'utf8').split('\n').slice(0, -1);
    terminal.type(`cd; ${setup}; krillmanager() { echo "$*" >>log; }; krillmanager ready\n`);
    for (const [at, [typed]] of completions.entries()) {
      await waitUntil(
        () => lines().length > at,
        () => terminal.written,
      );
      terminal.type(`krillmanager ${typed}\t\n`);
    }
    terminal.type('exit\n');
    await terminal.end();
    expect(lines().slice(1)).toEqual(completions.map(([, words]) => words));
  });

  test('for another shell is refused', async () => {
    await expect(outputOf('completion', 'fish')).rejects.toMatchObject({ exitCode: 2 });
  });
});

test('the man page has every command and option of the manual, and groff has no warning', async () => {
  const input = await outputOf('man-page');
  const options = ['-man', '-Tutf8', '-P-cbou', '-ww', '-rLL=300n'];
  const { stdout: page, stderr } = spawnSync('groff', options, { input, encoding: 'utf8' });
  expect(stderr).toBe('');
  const manual = readFileSync('docs/commands.md', 'utf8');
  const commands = manual.match(/(?<=^## )(?!krillmanager).*/gm) ?? [];
  const flags = manual.match(/(?<=^ {2})--[a-z-]+/gm) ?? [];
  const examples = manual.match(/(?<=^ {2})krillmanager .*/gm) ?? [];
  expect(Math.min(commands.length, flags.length, examples.length)).toBeGreaterThan(30);
  expect(commands.filter((name) => !page.includes(`\n   ${name}`))).toEqual([]);
  const others = [...flags, ...examples].filter((each) => each !== '--version');
  expect(others.filter((each) => !page.includes(each))).toEqual([]);
  expect(page).toContain('What can be lost:');
});
