import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { type ListingScope, listBrick } from './list-brick.ts';
import { parseFiles } from './parse-listing.ts';

const [id, hash] = ['a'.repeat(32), 'b'.repeat(64)];
const listed = `# file: krill/a b\ntrusted.gfid=0x${id}\n\n${hash}  ./krill/a b\n`;

test('a listing has the id and the hash of each file', async () => {
  const listing = await parseFiles(Readable.from([`${listed}end\n`]));
  expect([...listing]).toEqual([['krill/a b', `${id} ${hash}`]]);
});

test('a listing by attr 2.6 is the same', async () => {
  const listing = await parseFiles(Readable.from([`${listed.replace(': ', ': ./')}end\n`]));
  expect([...listing]).toEqual([['krill/a b', `${id} ${hash}`]]);
});

test('a file without a GFID is not listed', async () => {
  expect((await parseFiles(Readable.from([`${hash}  ./a\nend\n`]))).size).toBe(0);
});

test('a listing that breaks off is no listing of fewer files', async () => {
  await expect(parseFiles(Readable.from([listed]))).rejects.toThrow('not complete');
});

async function namesIn(brick: string, scope: ListingScope): Promise<readonly string[]> {
  return (await text(listBrick('files', scope, brick))).match(/(?<=^\w{64} {2}\.\/).*/gm) ?? [];
}

function brickWith(files: readonly string[]): string {
  const brick = temporaryDirectory();
  for (const file of files) {
    mkdirSync(dirname(join(brick, file)), { recursive: true });
    writeFileSync(join(brick, file), '');
  }
  return brick;
}

test('a share has the new commands, its part of the old ones, and all other files', async () => {
  const commands = (...numbers: number[]) => numbers.map((n) => `cas/a b/command-${n}.json`);
  const others = ['cas/a b/snapshot.json', 'cas/young/command-1.json', 'keys/1'];
  const brick = brickWith([
    ...commands(0, 1, 2, 61, 62, 900, 901, 1000),
    ...others,
    '.glusterfs/a',
  ]);
  const listed = await namesIn(brick, { share: 1 });
  expect(listed.toSorted()).toEqual([...commands(1, 61, 901, 1000), ...others].toSorted());
  expect(await namesIn(brick, { share: 0 })).toEqual(expect.arrayContaining(commands(0, 900)));
  expect(await namesIn(brick, {})).toHaveLength(11);
});

test('a listing can be limited to some paths, of which one is missing', async () => {
  const brick = brickWith(['-a', 'b/c', 'd']);
  expect(await namesIn(brick, { only: ['-a', 'gone', 'b'] })).toEqual(['-a', 'b/c']);
  expect(() => listBrick('files', { only: ['../etc'] }, brick)).toThrow('no file of the volume');
});
