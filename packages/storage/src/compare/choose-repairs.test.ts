import { expect, test } from '@jest/globals';
import type { Ip } from '@krillmanager/core';
import { chooseRepairs } from './choose-repairs.ts';

const [key, command, objects] = ['keys/AB12', 'cas/ca/command-1.json', 'ca_objects/ca.json'];

/**
 * @param copies for each brick its GFID and its content. `x` and `y` fail their check, and `-` is the arbiter's
 * @param behind the bricks that all others blame
 * @returns "LOSER<SOURCE" for each repair
 */
function repairsOf(name: string, copies: string, { behind = '', isSplit = false } = {}) {
  const path = `krill/data/${name}`;
  const bricks = copies
    .split(' ')
    .map(([gfid, content = ''], at) => ({ node: String(at + 1) as Ip, gfid, content }));
  const byNode = <T>(of: (brick: (typeof bricks)[number]) => T) =>
    new Map(bricks.map((brick) => [brick.node, of(brick)]));
  const listings = byNode(({ gfid, content }) => new Map([[path, `${gfid} ${content}`]]));
  const { differences, repairs } = chooseRepairs({
    ...{ earlier: listings, listings, splitBrains: new Set(isSplit ? [path] : []) },
    aheadOf: byNode(({ node }) => (behind.includes(node) ? [] : ([...behind] as Ip[]))),
    arbiter: bricks.find(({ content }) => content === '-')?.node,
    damagedPaths: byNode(({ content }) => new Set('xy'.includes(content) ? [path] : [])),
  });
  expect(differences).toHaveLength(1);
  return repairs.map(({ node, source }) => `${node}<${source}`).join(' ');
}

test.each([
  ['two damaged keys do not outvote the intact one', key, '1x 1x 1a', {}, '1<3 2<3'],
  ['nor do two damaged commands', command, '1x 1a 1y', { behind: '2' }, '1<2 3<2'],
  ['nor four of five', command, '1x 1x 1x 1x 1a', {}, '1<5 2<5 3<5 4<5'],
  ['an arbiter has no vote, and needs none', command, '1x 1a 1-', {}, '1<2'],
  [
    'a key wins with any GFID, also in a split-brain',
    key,
    '2x 1a 2-',
    { behind: '2', isSplit: true },
    '1<2 3<2',
  ],
  ['another version wins if its brick has missed nothing', objects, '2x 2x 1a', {}, '1<3 2<3'],
  [
    'but not if it may be outdated, and then all copies stay',
    objects,
    '2x 2x 1a',
    { behind: '3' },
    '',
  ],
  ['the same in a split-brain', objects, '2x 2x 1a', { behind: '3', isSplit: true }, ''],
  [
    'the source in a split-brain is an intact copy',
    objects,
    '2x 2b 1a',
    { isSplit: true },
    '1<2 3<2',
  ],
  ['if all are damaged, all stay', command, '1x 1x 1y', {}, ''],
  ['if all pass, the majority decides', command, '1a 1b 1a', {}, '2<1'],
  [
    'two reverted bricks do not outvote the one that heals them',
    objects,
    '1a 1a 2b',
    { behind: '12' },
    '',
  ],
  [
    'their older version does not replace its damaged one',
    objects,
    '1a 1a 2x',
    { behind: '12' },
    '',
  ],
  ['but their copy of the same version does', command, '1a 1a 1x', { behind: '12' }, '3<1'],
  [
    'and its intact version replaces their damaged one',
    objects,
    '1x 1x 2b',
    { behind: '12' },
    '1<3 2<3',
  ],
  ['one reverted brick follows the majority', objects, '1a 2b 2b', { behind: '1' }, '1<2'],
  ['two intact contents beside a damaged one stay', command, '1a 1b 1x', {}, ''],
])('%s', (_name, name, copies, conditions, repairs) => {
  expect(repairsOf(name, copies, conditions)).toBe(repairs);
});
