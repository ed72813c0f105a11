import { describe, expect, test } from '@jest/globals';
import { type ClusterSettings, type Ip, type NodeStatus, parseIp } from '@krillmanager/core';
import { isRemoved, removalWatch } from './is-removed.ts';

const [a, b, c, d, e] = ['10.0.0.1', '10.0.0.2', '10.0.0.3', '10.0.0.4', '10.0.0.5'].map(
  parseIp,
) as [Ip, Ip, Ip, Ip, Ip];
const cluster = { id: 'c1', epoch: 1 };
type Told = Readonly<Record<Ip, readonly Ip[] | 'another cluster'>>;

const agents = (told: Told, nodesReadAgoMs = 3000) => ({
  status: async (ip: Ip) => {
    const said = told[ip];
    if (said === undefined) return null;
    return (
      said === 'another cluster'
        ? { ip, nodes: [ip], cluster: { id: 'c2', epoch: 1 } }
        : { ip, nodes: said, cluster, nodesReadAgoMs }
    ) as NodeStatus;
  },
});

describe('b, which remembers a, b and c, was removed', () => {
  test.each<[what: string, told: Told, removed: boolean]>([
    ['nobody answers', {}, false],
    ['both others count on it', { [a]: [a, b, c], [c]: [a, b, c] }, false],
    ['both others go on with d', { [a]: [a, c, d], [c]: [a, c, d] }, true],
    ['one of them says so, which is no majority of three', { [a]: [a, c, d] }, false],
    [
      'one says so, and one that has not heard yet does not',
      { [a]: [a, c, d], [c]: [a, b, c] },
      false,
    ],
    [
      'a and the two that came since say so',
      { [a]: [a, d, e], [d]: [a, d, e], [e]: [a, d, e] },
      true,
    ],
    [
      'another cluster has their addresses',
      { [a]: 'another cluster', [c]: 'another cluster' },
      false,
    ],
    ['one that was removed too is no voice', { [a]: [c, d, e], [c]: [c, d, e] }, false],
  ])('%s', async (_what, told, removed) => {
    const belonging = { cluster, self: b, nodes: [a, b, c], blindMs: 4000 };
    expect(await isRemoved(belonging, agents(told))).toBe(removed);
  });
});

const gone: Told = { [a]: [a, c], [c]: [a, c] };
const memory = { cluster, settings: { nodes: [a, b, c] } as unknown as ClusterSettings };
const blind = { memory, self: b, seesVolume: false };

test('the others are asked every ten seconds, not at every look', async () => {
  let now = 0;
  let asked = 0;
  const status = async () => {
    asked += 1;
    return null;
  };
  const watch = removalWatch({ status }, { now: () => now });
  for (now = 0; now < 20_000; now += 2000) await watch.look(blind);
  expect(asked).toBe(4);
});

test.each([
  ['have read the list since then, that it was removed', 9000, [false, false, true, true]],
  ['read it before, nothing: it may have been added since', 60_000, [false, false, false, false]],
])('b, which does not see the volume, believes others who %s', async (_what, ago, believes) => {
  let now = 0;
  const watch = removalWatch(agents(gone, ago), { now: () => now });
  const said: boolean[] = [];
  for (now = 0; now < 20_000; now += 5000) said.push(await watch.look(blind));
  expect(said).toEqual(believes);
});

test('a read that fails sometimes does not count as a removal', async () => {
  let now = 0;
  const watch = removalWatch(agents(gone), { now: () => now });
  for (now = 0; now < 60_000; now += 1000) {
    expect(await watch.look({ ...blind, seesVolume: now % 10_000 !== 0 })).toBe(false);
  }
});

describe('b was lost, and a went on without it as the next epoch', () => {
  const recovered = (nodes: readonly Ip[]) => ({
    status: async (ip: Ip) => {
      const outdated = { ip, nodes: [a, b, c], cluster, nodesReadAgoMs: 0 };
      const said = { [a]: { ip, nodes, cluster: { ...cluster, epoch: 2 } }, [c]: outdated }[ip];
      return (said ?? null) as NodeStatus | null;
    },
  });

  test.each([
    ['b sees its old volume together with c, and leaves', true, [a], true],
    ['b does not know of it', false, [a], false],
    ['b is still a node, and follows', true, [a, b], false],
  ])('%s', async (_what, isOutdated, nodes, leaves) => {
    const watch = removalWatch(recovered(nodes), { now: () => 0 }, () => isOutdated);
    expect(await watch.look({ ...blind, seesVolume: true })).toBe(leaves);
  });
});
