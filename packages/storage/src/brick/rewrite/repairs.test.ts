import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import {
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { beforeEach, expect } from '@jest/globals';
import { testWithViews } from '@krillmanager/host/testing/planted-links';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { replaceFromOthers } from '../brick-files.ts';
import { damagedDirOf, gfidLinkOf } from '../brick-layout.ts';
import { removeWithoutGfid } from './remove-without-gfid.ts';

/** Trusted attributes need the same capability as a mount. */
const testOnBrick = testWithViews;

let brick: string;
beforeEach(() => {
  brick = temporaryDirectory();
});

function withParents(path: string): string {
  mkdirSync(dirname(path), { recursive: true });
  return path;
}

function setGfid(path: string): string {
  const gfid = randomUUID();
  execFileSync('setfattr', ['-n', 'trusted.gfid', '-v', `0x${gfid.replaceAll('-', '')}`, path]);
  return gfid;
}

/** As GlusterFS makes it. @returns its GFID */
function addFile(content: string, name: string, ...otherNames: readonly string[]): string {
  const path = withParents(join(brick, name));
  writeFileSync(path, content);
  const gfid = setGfid(path);
  for (const link of [gfidLinkOf(brick, gfid), ...otherNames.map((other) => join(brick, other))])
    linkSync(path, withParents(link));
  return gfid;
}

const replace = (path: string, rightGfid: string) =>
  replaceFromOthers(path, `${rightGfid.replaceAll('-', '')} hash`, {
    brick,
    volume: temporaryDirectory(),
  });
const has = (name: string): boolean => existsSync(join(brick, name));
const savedContents = () =>
  readdirSync(damagedDirOf(brick)).map((name) =>
    readFileSync(join(damagedDirOf(brick), name), 'utf8'),
  );

testOnBrick('a corrupt file is saved, and loses each name from which it could return', async () => {
  const gfid = addFile('corrupt', 'krill/data/key', 'krill/data-1/key');
  addFile('older', 'krill/data-2/key');
  await replace('krill/data/key', gfid);
  expect(['data', 'data-1', 'data-2'].filter((data) => has(`krill/${data}/key`))).toEqual([
    'data-2',
  ]);
  expect(existsSync(gfidLinkOf(brick, gfid))).toBe(false);
  expect(savedContents()).toEqual(['corrupt']);
});

testOnBrick("a file in split-brain loses its own GFID link, and not the right file's", async () => {
  const gfids = [addFile('wrong', 'key'), addFile('right', 'key.tmp')] as const;
  await replace('key', gfids[1]);
  expect(gfids.map((gfid) => existsSync(gfidLinkOf(brick, gfid)))).toEqual([false, true]);
  expect([has('key'), savedContents()]).toEqual([false, ['wrong']]);
});

testOnBrick('after a failed rename, the file keeps its other name and its GFID link', async () => {
  const gfid = addFile('sound', 'old', 'new');
  await replace('old', randomUUID());
  expect([has('old'), has('new'), existsSync(gfidLinkOf(brick, gfid))]).toEqual([
    false,
    true,
    true,
  ]);
  expect(savedContents()).toEqual(['sound']);
});

testOnBrick('only old, empty entries without a GFID or its link are removed', async () => {
  for (const directory of ['', 'sound', 'sound\nand\\odd']) {
    mkdirSync(join(brick, directory), { recursive: true });
    symlinkSync('.', withParents(gfidLinkOf(brick, setGfid(join(brick, directory)))));
  }
  addFile('', 'lock');
  writeFileSync(join(brick, 'content'), 'key');
  mkdirSync(join(brick, 'no-gfid'));
  for (const name of ['no-link', '.glusterfs/record']) writeFileSync(join(brick, name), '');
  setGfid(join(brick, 'no-link'));
  // No call sets a file's ctime.
  await pause(15_100);
  expect(await removeWithoutGfid(brick, () => false)).toEqual([]);
  writeFileSync(join(brick, 'young'), '');
  expect((await removeWithoutGfid(brick)).toSorted()).toEqual(['no-gfid', 'no-link']);
  expect(readdirSync(brick).toSorted()).toEqual([
    '.glusterfs',
    'content',
    'lock',
    'sound',
    'sound\nand\\odd',
    'young',
  ]);
});
