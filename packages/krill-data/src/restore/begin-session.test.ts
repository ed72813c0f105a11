import { mkdir, open, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { mebibyte } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { beginSession } from './begin-session.ts';

const oldSession = '7c2f3a10-5d1e-4a37-9b1c-2f0d8f6f1a01';
const field = `"session": "${oldSession}"`;
let data: string;
let snapshot: string;

beforeEach(async () => {
  data = temporaryDirectory();
  snapshot = join(data, 'pubd_objects/0/snapshot.json');
  await mkdir(dirname(snapshot), { recursive: true });
});

test.each([0, 1, 10, 30, 99, 100, 101])(
  'a session is replaced %d bytes before the end of a chunk',
  async (bytes) => {
    const text = `${field.padEnd(mebibyte - bytes)}${field}`;
    await writeFile(snapshot, text);
    await beginSession(data);
    const newText = await readFile(snapshot, 'latin1');
    const session = newText.slice(-37, -1);
    expect(session).not.toBe(oldSession);
    expect(newText === text.replaceAll(oldSession, session)).toBe(true);
  },
);

test('a file may be larger than the 2 GiB that Node reads at once', async () => {
  await using file = await open(snapshot, 'w+');
  await file.write(field, 2048 * mebibyte);
  await beginSession(data);
  const { buffer } = await file.read(Buffer.alloc(field.length), { position: 2048 * mebibyte });
  expect(String(buffer)).toMatch(/^"session": "[\da-f-]{36}"$/);
  expect(String(buffer)).not.toBe(field);
});
