import { expect, test } from '@jest/globals';
import { type Agents, type NodeStatus, parseIp } from '@krillmanager/core';
import { krillNode } from './krill-proxy.ts';

const nodes = [parseIp('10.0.0.1'), parseIp('10.0.0.2')];

/** `answering`: the node on which Krill answers at each look in turn. The last one repeats. */
async function poll(answering: readonly (string | null)[], stopped = false, waitSeconds = 0) {
  let now = 0;
  const clock = {
    now: () => now,
    sleep: async (ms: number) => {
      now += ms;
    },
  };
  const status: Agents['status'] = async (ip) => {
    const at = answering[Math.min(now / 1000, answering.length - 1)];
    const part = { name: 'krill', running: ip === at, healthy: ip === at };
    return { parts: [part] } as unknown as NodeStatus;
  };
  const output: string[] = [];
  const node = await krillNode(nodes, { agents: { status }, clock, stopped, waitSeconds }, () =>
    output.push('waiting'),
  );
  return { node, said: output.length, seconds: now / 1000 };
}

test.each([
  ['it answers', ['10.0.0.2'], { node: '10.0.0.2', said: 0, seconds: 0 }],
  ['it moves', [null, null, '10.0.0.1'], { node: '10.0.0.1', said: 1, seconds: 2 }],
  ['it runs nowhere', [null], { node: null, said: 1, seconds: 30 }],
])('krillc finds Krill: %s', async (_what, answering, found) => {
  expect(await poll(answering)).toEqual(found);
});

test('krillc does not wait for a stopped Krill', async () => {
  expect(await poll([null], true)).toEqual({ node: null, said: 0, seconds: 0 });
});

test('krillc does not wait for a node without Krill', async () => {
  const withKrill = { parts: [{ name: 'krill', running: true, healthy: true }] };
  const status: Agents['status'] = async (ip) =>
    ip === nodes[1] ? (withKrill as unknown as NodeStatus) : new Promise(() => undefined);
  const clock = { now: () => 0, sleep: async () => undefined };
  const search = { agents: { status }, clock, stopped: false };
  expect(await krillNode(nodes, search, () => undefined)).toBe(nodes[1]);
});

test.each([
  [60, 60],
  [180, 100],
])('with a wait of %i s, krillc waits %i s', async (waitSeconds, seconds) => {
  expect(await poll([null], false, waitSeconds)).toMatchObject({ seconds });
});
