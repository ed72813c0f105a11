import { chmodSync, mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { waitUntil } from '@krillmanager/testkit/until';
import { brickWatch } from './brick-watch.ts';

const rrdp = 'data/repo/rrdp';
let brick: string;
let names: string[];
let watch: ReturnType<typeof brickWatch>;

beforeEach(async () => {
  brick = temporaryDirectory();
  names = [];
  mkdirSync(join(brick, rrdp), { recursive: true });
  watch = brickWatch(
    brick,
    () => performance.now(),
    (...path) => names.push(join(...path)),
  );
  await waitUntil(() => watch.changedAt(rrdp) !== null, 'the watch');
});
afterEach(() => watch.reset());

async function create(path: string): Promise<void> {
  writeFileSync(join(brick, path), '');
  await waitUntil(() => names.includes(path), `the event for ${path}`);
}

test('a new file changes its directory, and no other', async () => {
  const [ownMs, parentMs] = [watch.changedAt(rrdp), watch.changedAt('data/repo')];
  await create(`${rrdp}/notification.xml`);
  expect(watch.changedAt(rrdp)).toBeGreaterThan(Number(ownMs));
  expect(watch.changedAt('data/repo')).toBe(parentMs);
});

test("the watch outlasts a directory's new attributes, which GlusterFS sets at each change", async () => {
  chmodSync(join(brick, rrdp), 0o750);
  await create('data/repo/other');
  await create(`${rrdp}/notification.xml`);
  expect(watch.changedAt(rrdp)).not.toBeNull();
});

test.each([
  ['renamed', () => renameSync(join(brick, 'data'), join(brick, 'former'))],
  ['removed', () => rmSync(join(brick, 'data'), { recursive: true })],
])('the watch follows the path if a directory above is %s, and made again', async (_, remove) => {
  remove();
  mkdirSync(join(brick, rrdp), { recursive: true });
  await waitUntil(() => watch.changedAt(rrdp) === null, 'the end of the old watch');
  await waitUntil(() => watch.changedAt(rrdp) !== null, 'the new watch');
  await create(`${rrdp}/notification.xml`);
  expect(watch.changedAt(rrdp)).not.toBeNull();
});

test('nothing is known of a missing directory, or of one behind a link', async () => {
  symlinkSync(join(brick, 'data'), join(brick, 'link'));
  mkdirSync(join(brick, 'last'));
  const askAll = () => ['missing', 'link/repo', 'last'].map(watch.changedAt);
  await waitUntil(() => askAll()[2] !== null, 'the watch that began last');
  expect(askAll().slice(0, 2)).toEqual([null, null]);
});
