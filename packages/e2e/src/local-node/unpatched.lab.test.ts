import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { readNotification } from '@krillmanager/krill-data';
import { UnpatchedWorkarounds } from '@krillmanager/supervisor/unpatched/workarounds';
import { watchedNode } from './watched-node.ts';

// If an expectation of Krill's own fault fails, its makers have repaired it, and the stand-in can go.

jest.setTimeout(10 * minuteMs);

const node = watchedNode('unpatched');
const { krill, addThroughApi, awaitServed } = node;
const never = new AbortController().signal;

test("after a revert, validators with any lead have Krill's ROAs at their next run", () =>
  node.expectRevertRepaired());

const revision = () =>
  JSON.parse(readFileSync(`${krill().data}/ca_objects/benchmark-1.json`, 'utf8')).classes[0].keys
    .current_set.revision;

/** Adds ROAs until two manifests in two serials have one date. */
async function publishTwiceInOneSecond(): Promise<void> {
  for (let asn = 65_400; asn < 65_600; asn += 2) {
    const before = await readNotification(krill().data);
    await addThroughApi(asn);
    const first = revision().this_update;
    while ((await readNotification(krill().data)) === before) await sleep(5);
    await addThroughApi(asn + 1);
    const isSame = revision().this_update.slice(0, 19) === first.slice(0, 19);
    await awaitServed();
    if (isSame) return;
  }
  throw new Error('Krill has not made two manifests within a second');
}

test('a manifest with the date of the one before gets a successor', async () => {
  const standIn = new UnpatchedWorkarounds(node.supervision(), never);
  await standIn.poll();
  await publishTwiceInOneSecond();
  const repeated = revision();
  for (const _ of ['it may go on', 'the burst is over']) await standIn.poll();
  await awaitServed();
  const next = revision();
  expect(next.number).toBe(repeated.number + 1);
  expect(next.this_update.slice(0, 19) > repeated.this_update.slice(0, 19)).toBe(true);
  for (const _ of ['the successor', 'nothing new']) await standIn.poll();
  expect(revision()).toEqual(next);
  expect(standIn.findings).toEqual({ faults: [], notes: [expect.stringContaining('which-krill')] });
  await node.validatorsAgree();
});

test('the locks of unknown CAs are removed', async () => {
  const locks = () => readdirSync(`${krill().data}/.locks/cas`);
  const before = locks();
  for (let at = 0; at < 1100; at += 1)
    await expect(krill().api.ca(`unknown-${at}`)).rejects.toThrow('ca-unknown');
  expect(locks().length).toBeGreaterThan(1100);
  await new UnpatchedWorkarounds(node.supervision(), never).poll();
  expect(locks()).toEqual(before);
});
