import { setImmediate } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { parseIp, type ShutOut } from '@krillmanager/core';
import { enforceShutOut } from './enforce-shut-out.ts';

const node: ShutOut = { kind: 'node', nodes: [parseIp('10.0.0.2')] };

test('rules are renewed before they expire, a failure is a fault, and the end removes them', async () => {
  const applied: string[] = [];
  let second = 0;
  const firewall = enforceShutOut({
    apply: async (shutOut) => {
      applied.push(`${second}: ${shutOut?.kind}`);
      if (second === 13) throw new Error('nft is not installed');
    },
    monotonicMs: () => second * 1000,
    warn: () => undefined,
  });
  for (; second < 15; second++) {
    firewall.follow(second < 3 ? null : node);
    await setImmediate();
  }
  expect(firewall.faults()).toMatchObject([{ what: expect.stringContaining('not installed') }]);
  await firewall.close();
  expect(applied).toEqual(['3: node', '8: node', '13: node', '15: undefined']);
});
