import { setImmediate } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { parseIp, type ShutOut } from '@krillmanager/core';
import { noShutOuts } from './decide/shut-out-memory.ts';
import { enforceShutOut } from './enforce-shut-out.ts';

const node: ShutOut = { kind: 'node', nodes: [parseIp('10.0.0.2')] };

test('rules are renewed before they expire, a failure is a fault, and they outlast the agent', async () => {
  const applied: string[] = [];
  const events: string[] = [];
  const decision = {
    causes: [],
    proposal: null,
    whyNot: null,
    endsInMs: 0,
    unfit: [],
    memory: noShutOuts,
  };
  let second = 0;
  const firewall = enforceShutOut({
    apply: async (shutOut) => {
      applied.push(`${second}: ${shutOut?.kind}`);
      if (second === 13) throw new Error('nft is not installed');
    },
    monotonicMs: () => second * 1000,
    record: (name) => void events.push(name),
  });
  for (; second < 15; second++) {
    firewall.follow({ ...decision, shutOut: second < 3 ? null : node });
    await setImmediate();
  }
  expect(firewall.faults()).toMatchObject([{ what: expect.stringContaining('not installed') }]);
  await firewall.close();
  expect(applied).toEqual(['3: node', '8: node', '13: node', '15: node']);
  expect(events).toEqual(['shut-out']);
});
