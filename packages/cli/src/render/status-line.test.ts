import { closeSync, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { Writable } from 'node:stream';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { waitUntil } from '@krillmanager/testkit/until';
import { statusLine } from './status-line.ts';

test('it shows the last text within the width of the terminal, and is erased at the end', async () => {
  const file = join(temporaryDirectory(), 'terminal');
  const fd = openSync(file, 'a');
  const write = (chunk: Buffer, _encoding: string, done: () => void) => {
    writeSync(fd, chunk);
    done();
  };
  const terminal = Object.assign(new Writable({ write }), { fd, isTTY: true, columns: 27 });
  const shown = () => readFileSync(file, 'utf8').split('\r\u001b[K').at(-1) ?? '';
  const status = statusLine(terminal);
  status?.show('Reading the CAs');
  status?.show('Waiting for Krill, which is slow');
  await waitUntil(() => /^Waiting for Krill … \d+ s$/.test(shown()));
  await status?.end();
  closeSync(fd);
  expect(shown()).toBe('');
});

test('a pipe gets none', () => {
  expect(statusLine(new Writable())).toBeNull();
});
