import { expect, test } from '@jest/globals';
import type { NodeStatus, PartStatus } from '@krillmanager/core';
import { recordKrillSeen } from './krill-seen.ts';
import { tryTasks } from './testing/try-tasks.ts';

test('a node that stays up forgets Krill after a long loss of the volume, but not at a failover', async () => {
  const files = new Set<string>();
  let answers = false;
  let parts: PartStatus[] = [];
  const { after } = tryTasks(recordKrillSeen, {
    answers: async () => answers,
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
