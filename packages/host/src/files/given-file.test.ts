import { chmod, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { readJoinSecrets } from './given-file.ts';

const secret = '0123456789abcdef0123456789abcdef';
let dir: string;
let file: string;
beforeEach(() => {
  dir = temporaryDirectory();
  file = join(dir, 'secret');
});

test.each([
  ['UTF-8', `${secret}\n`],
  ['UTF-16 with line ends of Windows', Buffer.from(`\ufeff${secret}\r\n`, 'utf16le')],
])('is read from a file that nobody else can read, in %s', async (_, content) => {
  await writeFile(file, content, { mode: 0o600 });
  expect((await readJoinSecrets(file)).map((each) => each.reveal())).toEqual([secret]);
});

test.each([
  ['of a mode that lets others read', secret, 0o640, 'can be read by others (mode 0640'],
  ['too short', 'short', 0o600, 'holds no secret'],
  ['with a short line', `${secret}\nshort`, 0o600, 'has a line that is no secret'],
])('is refused: %s', async (_what, text, mode, message) => {
  await writeFile(file, text);
  await chmod(file, mode);
  await expect(readJoinSecrets(file)).rejects.toMatchObject({
    message: expect.stringContaining(message),
    exitCode: 2,
  });
});

test('a file can have one on each line', async () => {
  await writeFile(file, `${secret}1 \r\n\r\n ${secret}2\r\n`, { mode: 0o600 });
  const secrets = await readJoinSecrets(file);
  expect(secrets.map((each) => each.reveal())).toEqual([`${secret}1`, `${secret}2`]);
});

test('is refused: a link, and what is not there', async () => {
  await writeFile(join(dir, 'real'), secret, { mode: 0o600 });
  await symlink(join(dir, 'real'), file);
  await expect(readJoinSecrets(file)).rejects.toThrow('cannot be read: ELOOP');
  await expect(readJoinSecrets(join(dir, 'none'))).rejects.toThrow('cannot be read: ENOENT');
});
