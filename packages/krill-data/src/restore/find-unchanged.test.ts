import { linkSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { Listing } from '@krillmanager/core';
import { hashFile } from '@krillmanager/host';
import { put, root } from '../testing/test-directory.ts';
import { putData } from './put-data.ts';

const owner = { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 };

interface Case {
  readonly file?: string;
  readonly present?: object;
  readonly bricks?: 'disagree' | 'are down' | 'leave it out' | 'fail after linking';
}

test.each<[string, number, Case]>([
  ['is unchanged', 2, {}],
  ['has other content', 1, { present: { a: 2 } }],
  ['the restore edits in place', 1, { file: 'ca_objects/ca.json' }],
  ['differs between the bricks', 1, { bricks: 'disagree' }],
  ['cannot be listed', 1, { bricks: 'are down' }],
  ['the bricks do not link', 1, { bricks: 'leave it out' }],
  ['only some bricks link', 1, { bricks: 'fail after linking' }],
])('a file that %s is restored with %d links', async (_, links, given) => {
  const { file = 'cas/ca/snapshot.json', present = { a: 1 }, bricks } = given;
  await put('backup', { [file]: { a: 1 } });
  await put('data', { [file]: present });
  const [data, to, path] = [`${root}/backup`, `${root}/restored`, `${root}/data/${file}`];
  await putData(data, to, owner, () => undefined, {
    list: async () => {
      if (bricks === 'are down') throw new Error('no answer');
      return new Map(bricks === 'disagree' ? [] : [[file, `id ${await hashFile(path)}`]]);
    },
    link: async (files: Listing) => {
      if (bricks === 'leave it out') return new Set();
      linkSync(path, join(to, file));
      if (bricks === 'fail after linking') throw new Error('no answer');
      return new Set(files.keys());
    },
    unlink: async () => rmSync(join(to, file)),
  });
  expect(readFileSync(join(to, file))).toEqual(readFileSync(join(data, file)));
  expect(statSync(join(to, file)).nlink).toBe(links);
});
