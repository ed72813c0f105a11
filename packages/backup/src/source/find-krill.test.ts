import { expect, test } from '@jest/globals';
import { type NodeStatus, parseIp } from '@krillmanager/core';
import { findKrill } from './find-krill.ts';

const node = parseIp('10.0.0.1');
const withKrill: Partial<NodeStatus> = {
  parts: [{ name: 'krill', id: 'k', running: true, healthy: true }],
};

test.each([
  ['is found although its agent is silent at first', 3000, {}, node, 3000],
  ['is not awaited for ever', 60_000, {}, null, 20_000],
  ['is not awaited in a stopped cluster', 3000, { stopped: true } as const, null, 0],
])('Krill %s', async (_what, silentMs, settings, found, tookMs) => {
  let nowMs = 0;
  const sleep = async (ms: number) => {
    nowMs += ms;
  };
  const status = async () => (nowMs < silentMs ? null : (withKrill as NodeStatus));
  const clock = { now: () => nowMs, sleep };
  expect(
    await findKrill({ nodes: [node], ...settings }, { agents: { status }, clock }, () => undefined),
  ).toBe(found);
  expect(nowMs).toBe(tookMs);
});
