import { dirname } from 'node:path';
import { expect, test } from '@jest/globals';
import { testWithViews } from '@krillmanager/host/testing/planted-links';
import type { Entries } from '../brick/brick-tree.ts';
import { listBrick } from '../brick/list-brick.ts';
import { parseTree } from '../brick/parse-listing.ts';
import { brickOnDisk, type Tree } from '../testing/brick-on-disk.ts';
import { findMissing } from './remove-orphans.ts';

const testOnBrick = testWithViews;

testOnBrick('a directory is an orphan only if no other brick has it, and no mark', async () => {
  const list = async (tree: Tree) =>
    (await parseTree(listBrick('directories', {}, brickOnDisk(tree)))).entries;
  const without = await list({ krill: { id: 1 } });
  const session = { 'krill/session': { id: 2 }, 'krill/session/1': { id: 3 } };
  const own = await list({ krill: { id: 1 }, ...session });
  const marked = await list({ krill: { id: 1, blames: 'id-b' }, ...session });
  const orphans = (...[first, ...others]: (typeof own)[]) => orphansOf(first ?? own, others, 2);
  expect(orphans(own, without, without)).toEqual(['krill/session']);
  expect(orphans(own, own, without)).toEqual([]);
  expect(orphans(marked, without, without)).toEqual([]);
});

/** Only the first of the other bricks are complete. */
const orphansOf = (own: Entries, others: readonly Entries[], completeCount: number) =>
  findMissing(
    own,
    others.map((entries, at) => ({ entries, isComplete: at < completeCount })),
  ).flatMap(({ path, isOrphan }) => (isOrphan ? [path] : []));

test.each([
  ['krill/data/repo/rrdp/session', 0, false],
  ['krill/data/repo/rrdp/session', 1, true],
  ['krill/data/cas/ca', 1, false],
  ['krill/data/cas/ca', 2, true],
  ['krill/data/keys', 2, false],
  ['krill/data', 2, false],
  ['krill/data-20270101/keys', 2, false],
])('%s, which %i complete bricks lack, is an orphan: %s', (path, completeCount, isOrphan) => {
  const entriesOf = (...names: string[]) =>
    new Map(names.map((name) => [name, { gfid: name, marks: {} }])) as unknown as Entries;
  const [own, other] = [entriesOf(dirname(path), path), entriesOf(dirname(path))];
  expect(orphansOf(own, [other, other], completeCount).includes(path)).toBe(isOrphan);
});
