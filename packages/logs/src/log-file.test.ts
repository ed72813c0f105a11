import { readdirSync, readlinkSync, writeFileSync } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { openLogFiles } from './log-file.ts';

/** The listing's own descriptor is gone when it is read. */
const openBelow = (directory: string) =>
  readdirSync('/proc/self/fd').filter((fd) => {
    try {
      return readlinkSync(`/proc/self/fd/${fd}`).startsWith(`${directory}/`);
    } catch {
      return false;
    }
  });

test('no file stays open after a disk error, which would end the process later', async () => {
  const directory = temporaryDirectory();
  for (const name of ['a.log-1', 'a.log-2', 'a.log']) writeFileSync(join(directory, name), '');
  const log = await openLogFiles(directory, 'a.log');
  const { files } = log;
  expect(openBelow(directory)).toHaveLength(3);
  const prototype: FileHandle = Object.getPrototypeOf(files[0]?.file);
  const stats = await prototype.stat.call(files[0]?.file);
  await log.disposeAsync();

  const stat = jest.spyOn(prototype, 'stat');
  stat.mockResolvedValueOnce(stats).mockRejectedValueOnce(new Error('EIO'));
  try {
    await expect(openLogFiles(directory, 'a.log')).rejects.toThrow('EIO');
  } finally {
    stat.mockRestore();
  }
  expect(openBelow(directory)).toEqual([]);
});
