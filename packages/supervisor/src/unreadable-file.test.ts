import { rm, symlink, writeFile } from 'node:fs/promises';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { unreadableFile } from './unreadable-file.ts';

test('a file that gives EIO is a refusal until it can be read', async () => {
  const path = `${temporaryDirectory()}/notification.xml`;
  // Its first page is not mapped.
  await symlink('/proc/self/mem', path);
  const found = unreadableFile({ code: 'EIO', path });
  expect(found?.refusal).toMatchObject({
    faultCode: 'volume-file-stale',
    message: expect.stringContaining('notification.xml'),
  });
  await expect(found?.checkAgain()).rejects.toBe(found?.refusal);
  await rm(path);
  await writeFile(path, 'repaired');
  await expect(found?.checkAgain()).resolves.toBeDefined();
  expect(unreadableFile({ code: 'ENOTCONN', path })).toBeNull();
});
