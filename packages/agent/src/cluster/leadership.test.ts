import { beforeEach, expect, test } from '@jest/globals';
import { type Ip, onVolume, parseIp, type VolumeFiles } from '@krillmanager/core';
import type { SeenNode } from '@krillmanager/health/failover/fitness';
import type { View } from '../reconcile/view.ts';
import { leadership, requestAnswers } from './leadership.ts';

const h1 = parseIp('10.55.0.1');
const h2 = parseIp('10.55.0.2');
const h3 = parseIp('10.55.0.3');
const seenAt = (ip: Ip, skewMs = 0) =>
  ({ ip, seen: true, volume: true, majority: true, skewMs }) satisfies SeenNode;
const seen = [h1, h2, h3].map((ip) => seenAt(ip));
const view = { volume: { settings: { nodes: [h1, h2, h3] } } } as unknown as View;
const volume = {
  list: async (path: string) =>
    path === onVolume.requests ? [`${h2}.certificate`, `${h2}.join`, `${h3}.join`] : [],
} as unknown as VolumeFiles;

let done: string[];
let output: string[];
let failing: boolean;
beforeEach(() => {
  [done, output, failing] = [[], [], true];
});

const rejoin = {
  advance: async (ip: string) => {
    if (ip === h2 && failing) throw new Error('no manager answers');
    done.push(`readmitted ${ip}`);
  },
};
const labels = async () => void done.push('labels');
const warn = (line: string) => void output.push(line);
const leader = (keepLabels: () => Promise<void> = labels) => {
  const answerRequests = requestAnswers({ volume }, rejoin, warn);
  return leadership({ keepLabels, answerRequests, monotonicMs: () => 0, warn });
};

test('labels come first, and each request fails by itself', async () => {
  await leader()(view, h1, seen);
  expect(done).toEqual(['labels', `readmitted ${h3}`]);
});

test('a request that fails repeatedly is logged once', async () => {
  const lead = leader();
  for (let poll = 0; poll < 3; poll += 1) await lead(view, h1, seen);
  expect(output).toEqual([`request ${h2}.join not answered: no manager answers`]);
  failing = false;
  await lead(view, h1, seen);
  expect(done).toContain(`readmitted ${h2}`);
});

test('without a majority no label is looked at', async () => {
  await leader()(view, h1, null);
  expect(done).toEqual([`readmitted ${h3}`]);
});

test('a node whose clock differs from the majority answers no request', async () => {
  await leader()(view, h1, [seenAt(h1), seenAt(h2, 60_000), seenAt(h3, 60_000)]);
  expect(done).toEqual(['labels']);
  expect(output).toEqual([expect.stringContaining('its clock differs')]);
});

test('a node that is being removed sets no labels, but answers requests', async () => {
  await leader()(
    view,
    parseIp('10.55.0.4'),
    [h1, h2, h3].map((ip) => seenAt(ip)),
  );
  expect(done).toEqual([`readmitted ${h3}`]);
});

test('a failure to set labels does not delay the requests', async () => {
  const keep = async () => {
    throw new Error('The swarm does not have a leader.');
  };
  await leader(keep)(view, h1, seen);
  expect(done).toEqual([`readmitted ${h3}`]);
  expect(output).toContain('keeping the labels: The swarm does not have a leader.');
});

test('two of five nodes with a majority of the bricks keep the labels, and answer requests', async () => {
  const absentNodes = [4, 5, 6].map((at) => ({ ...seenAt(parseIp(`10.55.0.${at}`)), seen: false }));
  await leader()(view, h1, [seenAt(h1), seenAt(h3), ...absentNodes]);
  expect(done).toEqual(['labels', `readmitted ${h3}`]);
});
