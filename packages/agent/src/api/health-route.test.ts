import { expect, test } from '@jest/globals';
import type { Ip, NodeStatus } from '@krillmanager/core';
import { h1, h3, statusOf } from '@krillmanager/core/testing/three-nodes';
import { healthRoute } from './health-route.ts';

const running = (ip: Ip): NodeStatus => {
  const names = ['nginx', 'rsyncd', 'krillsync', ...(ip === h1 ? ['krill'] : [])];
  return statusOf(ip, {
    parts: names.map((name) => ({ name, id: name, running: true, healthy: true })),
  });
};

const ask = (status: (ip: Ip) => Promise<NodeStatus | null>) =>
  healthRoute({
    status: () => status(h1),
    agents: { plainStatus: (ip) => status(ip).then((unverified) => unverified && { unverified }) },
    clock: Date,
  })['/health']?.(new URLSearchParams());

test('/health is 200 only if the whole cluster is well', async () => {
  expect(await ask(async (ip) => running(ip))).toEqual({
    status: 200,
    body: { ok: true, problems: [] },
  });
  expect(await ask(async (ip) => (ip === h3 ? null : running(ip)))).toEqual({
    status: 503,
    body: { ok: false, problems: [expect.stringContaining(`${h3}: its agent does not answer`)] },
  });
  expect(await ask(async () => null)).toMatchObject({ status: 503 });
});
