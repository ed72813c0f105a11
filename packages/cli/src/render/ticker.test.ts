import { closeSync, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { Writable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { waitUntil } from '@krillmanager/testkit/until';
import { runProgram } from '../program.ts';
import { contextOf } from '../run/context.ts';
import { openCommandMachine } from '../run/machine.ts';
import { tickerUntilOutput, withTicker } from './ticker.ts';

function openTerminal() {
  const file = join(temporaryDirectory(), 'terminal');
  const fd = openSync(file, 'a');
  const shown = () => readFileSync(file, 'utf8');
  const write = (chunk: Buffer, _encoding: string, done: () => void) => {
    writeSync(fd, chunk);
    done();
  };
  const stderr = Object.assign(new Writable({ write }), { fd, isTTY: true });
  return { fd, stderr, shown };
}

test.each(['drain', 'undrain', 'restart krill', 'reissue'])(
  '%s shows progress from its start',
  async (line) => {
    const { fd, stderr, shown } = openTerminal();
    // A command asks for this first, so it gets no further.
    const login = async (): Promise<never> => {
      await waitUntil(async () => shown().includes('working'), 'progress is shown');
      throw new Error('it was shown');
    };
    const machine = {
      ...openCommandMachine(),
      role: 'member' as const,
      isRoot: true,
      stderr,
      login,
    };
    await expect(runProgram(line.split(' '), machine)).rejects.toThrow('it was shown');
    closeSync(fd);
  },
);

test('a terminal shows progress while the event loop is blocked, but not during a question', async () => {
  const { fd, stderr, shown } = openTerminal();
  const confirm = async () => {
    const before = shown();
    await sleep(1500);
    expect(shown()).toBe(before);
  };
  const context = { ...contextOf({ ...openCommandMachine(), stderr }, {}), confirm };
  await withTicker(context, async (ticking) => {
    const [pause, deadlineMs] = [new Int32Array(new SharedArrayBuffer(4)), Date.now() + 30_000];
    while (!shown().includes('working') && Date.now() < deadlineMs) Atomics.wait(pause, 0, 0, 50);
    await ticking.confirm({ what: 'a test', warnings: [], word: 'yes' });
    ticking.log('done');
  });
  closeSync(fd);
  expect(shown()).toContain('working … 1 s');
  const visibleLines = shown()
    .split('\n')
    .map((line) => line.split('\r\u001b[K').at(-1));
  expect(visibleLines).toEqual(['done', '']);
});

test("progress ends with a child's first output, and never erases a part of that", async () => {
  const { fd, stderr, shown } = openTerminal();
  const ticker = tickerUntilOutput(stderr);
  await waitUntil(async () => shown().includes('working'), 'progress is shown');
  for (const text of ['half ', 'a line']) await ticker.passTo(stderr)(Buffer.from(text));
  await ticker.end();
  expect(shown().split('\r\u001b[K').at(-1)).toBe('half a line');
  closeSync(fd);
});
