import { expect, test } from '@jest/globals';
import type { NodeStatus, PartStatus } from '@krillmanager/core';
import { usualSettings } from '@krillmanager/core';
import { recordKrillSeen } from './krill-seen.ts';
import { tryTasks } from './testing/try-tasks.ts';

test('a node that stays up forgets Krill after a long loss of the volume, but not at a failover', async () => {
  const files = new Set<string>();
  let answers = false;
  let parts: PartStatus[] = [];
  const { after } = tryTasks(recordKrillSeen, {
    answers: async () => answers,
    askPeer: async () => null,
    agents: { status: async () => ({ parts }) as unknown as NodeStatus },
    local: {
      write: async (path) => void files.add(path),
      remove: async (path) => void files.delete(path),
    },
  });
  const isSeen = (seconds: number, view = {}) =>
    after(seconds * 1000, view).then(() => files.size > 0);
  expect(await isSeen(0)).toBe(false);
  answers = true;
  // So far, it is another program that has Krill's port.
  expect(await isSeen(1)).toBe(false);
  parts = [{ name: 'krill', id: 'k', running: true, healthy: true }];
  expect(await isSeen(1)).toBe(true);
  const lost = { volume: null };
  expect([await isSeen(1, lost), await isSeen(10, lost), await isSeen(10, lost)]).toEqual([
    true,
    true,
    false,
  ]);
});

const witness = { hasSeenKrill: true };

test.each<[string, boolean, readonly (object | null)[], boolean]>([
  ['all mounts stall', true, [witness, witness], true],
  ['one node is down, and the mounts stall', true, [witness, null], true],
  ['both other nodes are down', false, [null, null], true],
  ['both have booted', false, [{ hasSeenKrill: false }, { hasSeenKrill: false }], true],
  ['both have an earlier release', false, [{}, {}], true],
  [
    'both answer only on the plain port',
    false,
    [{ unverified: witness }, { unverified: witness }],
    true,
  ],
  ['GlusterFS is stopped, as for a revert of its disks', false, [witness, witness], false],
])('if %s, the session goes on: %s', async (_what, goesOn, reports, runsGluster) => {
  const files = new Set<string>();
  const { after } = tryTasks(recordKrillSeen, {
    answers: async (_ip: string, port: number) => port !== 24_007 || runsGluster,
    askPeer: async (ip: string) => reports[Number(ip)],
    agents: {
      status: async () => ({ parts: [{ name: 'krill', running: true, healthy: true }] }) as never,
    },
    local: {
      write: async (path) => void files.add(path),
      remove: async (path) => void files.delete(path),
    },
  });
  const view = {
    addresses: ['2'],
    memory: { settings: { ...usualSettings, krill: {}, nodes: ['0', '1', '2'] } },
  };
  await after(0, view);
  expect(files.size).toBe(1);
  for (const ms of [1000, 20_000, 60_000]) await after(ms, { ...view, volume: null });
  expect(files.size > 0).toBe(goesOn);
});
