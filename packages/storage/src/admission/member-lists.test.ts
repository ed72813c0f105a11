import { expect, test } from '@jest/globals';
import { type Ip, parseIp } from '@krillmanager/core';
import { type Membership, memberLists } from './member-lists.ts';

const [self, spare] = [parseIp('10.0.0.1'), parseIp('10.0.9.1')];
const [second, third] = [parseIp('10.0.0.2'), parseIp('10.0.0.3')];
const memberOf = (...nodes: Ip[]) =>
  ({ cluster: { id: 'cluster' }, settings: { nodes } }) as unknown as Membership;
const inNoCluster = { cluster: null, settings: null };

function server(localState: Membership, pool: Ip[]) {
  const disk = { localState, pool, nowMs: 0, reads: 0 };
  const read = async <T>(content: T): Promise<T> => {
    disk.reads += 1;
    return content;
  };
  const lists = memberLists({
    load: () => read(disk.localState),
    poolPeers: () => read(disk.pool),
    addresses: () => [self, spare],
    now: () => disk.nowMs,
  });
  return { disk, lists };
}

test('the other nodes are those of the list and of the pool, without any own address', async () => {
  const { lists } = server(memberOf(self, second), [second, third, spare]);
  expect(await lists.otherNodes()).toEqual([second, third]);
});

test('a server that is joining sees a new peer at once', async () => {
  const { disk, lists } = server(inNoCluster, []);
  expect(await lists.otherNodes()).toEqual([]);
  disk.pool = [second];
  expect(await lists.otherNodes()).toEqual([second]);
});

test('a member reads nothing for five seconds, and then sees its removal', async () => {
  const { disk, lists } = server(memberOf(self, second), [second]);
  await lists.membership();
  await lists.otherNodes();
  Object.assign(disk, { localState: inNoCluster, pool: [], nowMs: 4000, reads: 0 });
  expect(await lists.otherNodes()).toEqual([second]);
  expect(disk.reads).toBe(0);
  disk.nowMs = 5001;
  expect(await lists.membership()).toEqual(inNoCluster);
  expect(await lists.otherNodes()).toEqual([]);
});
