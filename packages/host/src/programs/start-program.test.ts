import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { CommandTimeoutError, runCommand } from '../run.ts';
import { describeExit, startProgram, streamProgram } from './start-program.ts';
import { runTar } from './tar.ts';

test('a reader that begins late gets all output', async () => {
  const running = streamProgram(['head', '-c', '5000000', '/dev/zero']);
  await sleep(50);
  expect((await text(running.stdout)).length).toBe(5_000_000);
  expect((await running).exitCode).toBe(0);
});

test('a program runs in the C locale', async () => {
  const { stdout } = await startProgram(['sh', '-c', 'echo $LC_ALL $A'], { env: { A: 'b' } });
  expect(stdout).toBe('C b');
});

test.each([
  [['sh', '-c', 'exit 3'], 'exit code 3'],
  [['sh', '-c', 'kill -9 $$'], 'SIGKILL'],
  [['/no/such/program'], 'ENOENT'],
] as const)('%j fails with %s', async (argv, words) => {
  expect(describeExit(await startProgram(argv, {}))).toBe(words);
});

test('a signal ends a command before its timeout', async () => {
  const options = { signal: AbortSignal.timeout(50), timeoutMs: 600_000 };
  await expect(runCommand(['sleep', '600'], options)).rejects.toThrow(CommandTimeoutError);
});

test('a tar that hangs is abandoned', async () => {
  const take = () => new Promise(() => undefined);
  await expect(
    runTar(['--create', '--file=-', process.execPath], { take, timeoutMs: 100 }),
  ).rejects.toThrow('tar did not finish within 0.1 s');
});
