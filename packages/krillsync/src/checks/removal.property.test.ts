import { expect, test } from '@jest/globals';
import { roa } from '@krillmanager/rrdp/testing/payload-objects';
import { RrdpRepository } from '@krillmanager/testkit';
import * as fc from 'fast-check';
import { uri } from '../testing/first-publication.ts';
import { Scene } from '../testing/scene.ts';
import { update } from '../update/update.ts';

/** The prefixes of each of its ROAs, as numbers. An empty ROA is not published, nor is a null CA. */
type Ca = readonly (readonly number[])[] | null;
type CaChange = readonly [before: Ca, after: Ca];

const rule = { percent: 20, least: 10 };
const range = (count: number, from = 0) => Array.from({ length: count }, (_, n) => from + n);
const singleRoas = (count: number, from = 0): Ca => range(count, from).map((n) => [n]);
const unchanged = (ca: Ca): CaChange => [ca, ca];

/** The rule of docs/holds.md, without any shortcut. */
function isHeldByRule(changes: readonly CaChange[], holdsEmptied: boolean): boolean {
  const served = new Set(changes.flatMap(([before]) => before?.flat() ?? []));
  const lost = served.difference(new Set(changes.flatMap(([, after]) => after?.flat() ?? [])));
  const losesCa = changes.some(
    ([before, after]) => !after && new Set(before?.flat()).intersection(lost).size >= rule.least,
  );
  const emptiedLoss = changes
    .map(([before, after]) => [new Set(before?.flat()), new Set(after?.flat())] as const)
    .filter(([before, after]) => before.isDisjointFrom(after))
    .reduce((sum, [before]) => sum + before.intersection(lost).size, 0);
  if (holdsEmptied && emptiedLoss >= rule.least) return true;
  return losesCa || (lost.size >= rule.least && lost.size * 100 > served.size * rule.percent);
}

function commit(repository: RrdpRepository, cas: readonly Ca[]): void {
  const objects = new Map<string, Buffer>();
  for (const [ca, roas] of cas.entries()) {
    if (roas === null) continue;
    for (const kind of ['mft', 'crl'])
      objects.set(uri(`${ca}/key.${kind}`), Buffer.from(`${repository.serial}`));
    for (const [name, numbers] of roas.entries()) {
      const prefixes = numbers.map((n) => `10.${n >> 8}.${n & 255}.0/24`);
      if (prefixes.length > 0) objects.set(uri(`${ca}/${name}.roa`), roa({ as: 1, prefixes }));
    }
  }
  for (const name of [...repository.objects.keys()])
    if (!objects.has(name)) repository.withdraw(name);
  for (const [name, content] of objects)
    if (!repository.objects.get(name)?.equals(content)) repository.publish(name, content);
  repository.commit();
}

async function isHeld(
  changes: readonly CaChange[],
  isLarge: boolean,
  holdsEmptied = false,
): Promise<boolean> {
  const scene = new Scene();
  const repository = new RrdpRepository({ dir: scene.sourceDir });
  const limits = isLarge ? { namesFreeBytes: 0 } : {};
  const { rsync: _, ...setup } = scene
    .node()
    .setup({ maxRemoval: { ...rule, holdsEmptied }, limits });
  try {
    for (const side of [0, 1] as const) {
      commit(repository, [[], ...changes.map((change) => change[side])]);
      await update(setup);
    }
    return false;
  } catch (error) {
    if (String(error).includes('held: ')) return true;
    throw error;
  } finally {
    scene.remove();
  }
}

const others = unchanged(singleRoas(100, 1000));

test.each<[string, boolean, readonly CaChange[]]>([
  ['23 % in CAs of one ROA', true, range(100).map((n) => [[[n]], n < 23 ? [] : [[n]]])],
  ['20 % in CAs of one ROA', false, range(100).map((n) => [[[n]], n < 20 ? [] : [[n]]])],
  ['an aggregated ROA', true, [others, [[range(30)], []]]],
  ['most of an aggregated ROA', true, [others, [[range(30)], [[0]]]]],
  ['the prefixes of a ROA that keeps its size', true, [others, [[range(30)], [range(30, 50)]]]],
  ['a CA of eight ROAs', false, [others, [singleRoas(8), null]]],
  ['a CA of ten ROAs', true, [others, [singleRoas(10), null]]],
  ['a CA that shares one of its ROAs', true, [others, [singleRoas(11, 990), null]]],
])('the loss of %s is held: %s', async (_what, expected, changes) => {
  expect([await isHeld(changes, false), await isHeld(changes, true)]).toEqual([expected, expected]);
});

test.each<[string, boolean, readonly CaChange[]]>([
  ['withdraws its ten ROAs', true, [[singleRoas(10), []]]],
  ['withdraws its nine ROAs', false, [[singleRoas(9), []]]],
  ['keeps one of eleven ROAs', false, [[singleRoas(11), singleRoas(1)]]],
  ['aggregates its ROAs', false, [[singleRoas(10), [range(10)]]]],
  ['replaces all prefixes of its only ROA', true, [[[range(10)], [range(10, 50)]]]],
  [
    'empties two resource classes',
    true,
    [
      [singleRoas(5), []],
      [singleRoas(5, 5), []],
    ],
  ],
  [
    'hands its ROAs to another CA',
    false,
    [
      [singleRoas(10), []],
      [[], singleRoas(10)],
    ],
  ],
])('with --hold-emptied, a small CA that %s is held: %s', async (_what, expected, changes) => {
  for (const isLarge of [false, true])
    expect(await isHeld([others, ...changes], isLarge, true)).toBe(expected);
  expect(await isHeld([others, ...changes], false)).toBe(false);
});

test('the shortcuts decide as the exact count does', async () => {
  const prefixes = (maxLength: number) => fc.uniqueArray(fc.nat(400), { maxLength, size: 'max' });
  const ca = fc.oneof(fc.array(prefixes(1)), fc.array(prefixes(20), { maxLength: 2 }));
  const change = fc.oneof(
    { weight: 4, arbitrary: ca.map(unchanged) },
    ca.map((roas): CaChange => [roas, roas.map((numbers) => numbers.slice(2))]),
    ca.map((roas): CaChange => [roas, [roas.flat()]]),
    fc.tuple(fc.option(ca), fc.option(ca, { freq: 2 })),
  );
  const outcomes = new Set<boolean>();
  const property = fc.property(
    fc.array(change),
    fc.boolean(),
    fc.boolean(),
    async (changes, isLarge, holdsEmptied) => {
      const expected = isHeldByRule(changes, holdsEmptied);
      outcomes.add(expected);
      expect(await isHeld(changes, isLarge, holdsEmptied)).toBe(expected);
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 200, endOnFailure: true });
  expect(outcomes.size).toBe(2);
});
