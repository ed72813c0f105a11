import { expect, test } from '@jest/globals';
import { type KrillRefusal, type NodeStatus, parseIp } from '@krillmanager/core';
import { watchKrill } from './krill-watch.ts';

const h1 = parseIp('10.55.0.1');
const secondMs = 1000;
const sleep = () => new Promise((resolve) => setImmediate(resolve));

/** The result of watching a node for a minute while it repeats this report every second. */
async function polls(output: Partial<KrillRefusal>): Promise<unknown> {
  let nowMs = 0;
  const refusal = () => ({
    because: 'of this',
    todo: 'that',
    startOver: false,
    ...output,
    atMs: nowMs,
  });
  const status = async () => ({ parts: [], krillRefusal: refusal() }) as unknown as NodeStatus;
  const watch = watchKrill({ agents: { status }, clock: { now: () => nowMs, sleep } } as never, [
    h1,
  ]);
  for (; nowMs < 60 * secondMs; nowMs += secondMs) await watch.poll();
  return 'looked on';
}

test('a refusal that is repeated ends the wait', async () => {
  await expect(polls({})).rejects.toThrow('Krill is not started on 10.55.0.1: of this');
});

test('a Krill that waits for the locks of another one is not a refusal', async () => {
  expect(await polls({ waits: true })).toBe('looked on');
});
