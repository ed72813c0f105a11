import { chmodSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { hashFile } from '@krillmanager/host';
import { put, root } from '../testing/test-directory.ts';
import { linkUnchanged } from './link-unchanged.ts';
import { putData } from './put-data.ts';

const owner = { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 };

function replace(path: string): void {
  writeFileSync(`${path}.new`, '"later"', { mode: 0o600 });
  renameSync(`${path}.new`, path);
}

interface Case {
  readonly file?: string;
  readonly present?: object;
  readonly isAgreed?: boolean;
  readonly afterListing?: (path: string) => void;
}

test.each<[string, number, Case]>([
  ['is unchanged', 2, {}],
  ['has other content', 1, { present: { a: 2 } }],
  ['differs between the bricks', 1, { isAgreed: false }],
  ['Krill replaces after the listing', 1, { afterListing: replace }],
  ['Krill removes after the listing', 1, { afterListing: rmSync }],
  ['has wrong permissions', 1, { afterListing: (path) => chmodSync(path, 0o200) }],
  ['the restore edits in place', 1, { file: 'ca_objects/ca.json' }],
])('a file that %s is restored with %d links', async (_, links, given) => {
  const { file = 'cas/ca/snapshot.json', present = { a: 1 }, isAgreed = true } = given;
  await put('backup', { [file]: { a: 1 } });
  await put('krill/data', { [file]: present });
  const [data, to, path] = [`${root}/backup`, `${root}/restored`, `${root}/krill/data/${file}`];
  chmodSync(path, 0o600);
  const id = statSync(path, { bigint: true }).ino.toString(16).padStart(32, '0');
  const agreed = new Map(isAgreed ? [[`krill/data/${file}`, `${id} ${await hashFile(path)}`]] : []);
  given.afterListing?.(path);
  await putData(data, to, owner, () => undefined, linkUnchanged(data, root, agreed, owner.uid));
  expect(readFileSync(join(to, file))).toEqual(readFileSync(join(data, file)));
  expect(statSync(join(to, file))).toMatchObject({ nlink: links, mode: 0o100600 });
});
