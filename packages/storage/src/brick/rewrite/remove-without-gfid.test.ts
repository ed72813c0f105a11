import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { linkSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { beforeEach, expect } from '@jest/globals';
import { testWithViews } from '@krillmanager/host/testing/planted-links';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { gfidLinkOf } from '../brick-layout.ts';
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

/** As GlusterFS makes it. */
function addFile(content: string, name: string): void {
  const path = join(brick, name);
  writeFileSync(path, content);
  linkSync(path, withParents(gfidLinkOf(brick, setGfid(path))));
}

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
