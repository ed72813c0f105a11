import { link, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { writeDurably } from './write-durably.ts';

test('a file that still has its temporary name as a second link is not written in place', async () => {
  const directory = temporaryDirectory();
  const path = join(directory, 'record');
  await writeFile(path, 'old');
  await link(path, `${path}.new`);
  await expect(
    writeDurably(path, 'aborted', { mode: 0o600, signal: AbortSignal.abort() }),
  ).rejects.toThrow();
  expect(await readFile(path, 'utf8')).toBe('old');
  await writeDurably(path, 'new', { mode: 0o600, signal: new AbortController().signal });
  expect([await readdir(directory), await readFile(path, 'utf8')]).toEqual([['record'], 'new']);
});
