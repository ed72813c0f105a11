import { expect, test } from '@jest/globals';
import { parseIp } from '@krillmanager/core';
import { absentNodes } from './absent-nodes.ts';
import type { KeyCheck } from './check-key.ts';

const node = parseIp('10.0.0.3');

function watchNode() {
  const peer = { isHeard: true, answer: 'proved' as KeyCheck | Error, checks: 0, greetings: 0 };
  let nowMs = 0;
  const absent = absentNodes({
    hasHeartbeats: () => peer.isHeard,
    checkKey: async () => {
      peer.checks += 1;
      if (peer.answer instanceof Error) throw peer.answer;
      return peer.answer;
    },
    beforeOpening: async () => {
      peer.greetings += 1;
    },
    monotonicMs: () => nowMs,
  });
  /** @returns the closed addresses */
  const after = async (seconds: number, change: Partial<typeof peer> = {}) => {
    Object.assign(peer, change);
    for (let second = 0; second < seconds; second += 1) {
      nowMs += 1000;
      await Promise.all(absent.follow([node]));
    }
    return absent.closed();
  };
  return { peer, absent, after };
}

test('a node that is heard is not asked, even if its glusterd is stopped', async () => {
  const { peer, after } = watchNode();
  expect(await after(60, { answer: 'silent' })).toEqual([]);
  expect(peer.checks).toBe(0);
});

test('a dead node is closed before a stranger comes, and opened by its key alone', async () => {
  const { peer, absent, after } = watchNode();
  await after(1);
  expect(await after(4, { isHeard: false, answer: 'silent' })).toEqual([node]);
  expect(absent.strangers()).toEqual([]);
  expect(await after(1, { answer: 'stranger' })).toEqual([node]);
  expect(absent.strangers()).toEqual([]);
  expect(await after(1)).toEqual([node]);
  expect(absent.strangers()).toEqual([node]);
  expect(await after(5, { answer: 'silent' })).toEqual([node]);
  expect(absent.strangers()).toEqual([]);
  expect(await after(1, { answer: 'proved' })).toEqual([]);
  expect(peer.greetings).toBe(1);
});

test('a dead agent closes nothing', async () => {
  const { after } = watchNode();
  for (let second = 0; second < 20; second += 1)
    expect(await after(1, { isHeard: false })).toEqual([]);
});

test('the heartbeats of a replaced server do not open its address', async () => {
  const { after } = watchNode();
  await after(1, { isHeard: false, answer: 'silent' });
  expect(await after(20, { isHeard: true, answer: 'stranger' })).toEqual([node]);
});

test('a new agent knows nothing at first, and opens a node that is heard without a glusterd', async () => {
  const { peer, absent, after } = watchNode();
  Object.assign(peer, { isHeard: false, answer: 'silent' });
  const checks = absent.follow([node]);
  expect(absent.isAllChecked()).toBe(false);
  await Promise.all(checks);
  expect([absent.isAllChecked(), absent.closed()]).toEqual([true, [node]]);
  expect(await after(1, { isHeard: true })).toEqual([]);
});

test('a node that cannot make the check keeps no address closed', async () => {
  const { after } = watchNode();
  await after(1, { isHeard: false, answer: 'silent' });
  expect(await after(1, { answer: new Error('no key') })).toEqual([]);
});

test('the address of a removed node is forgotten', async () => {
  const { absent, after } = watchNode();
  await after(1, { isHeard: false, answer: 'stranger' });
  absent.follow([]);
  expect(absent.closed()).toEqual([]);
});
