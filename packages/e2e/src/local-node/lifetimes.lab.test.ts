import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { minuteMs, weekendLifetimes } from '@krillmanager/core';
import { prepareData } from '@krillmanager/krill-data';
import { validate } from '@krillmanager/testkit/relying-party';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { eventually } from '@krillmanager/testkit/until';
import { parse } from 'yaml';
import { blocksOf } from '../harness/manual.ts';
import { shiftedClock, startLocalNode } from './local-node.ts';

// Krill runs in the past. The validator has the true clock, so it sees the end of the outage.

jest.setTimeout(5 * minuteMs);

let ends: AsyncDisposableStack;
beforeEach(() => {
  ends = new AsyncDisposableStack();
});
afterEach(() => ends.disposeAsync());

async function issuedAgo(hours: number, settings = {}) {
  const krill = { cas: 1, roas: 1, settings, environment: shiftedClock(-hours) };
  const node = await startLocalNode(temporaryDirectory(), krill, ends);
  const validator = () => validate('rpki-client', 'rrdp', node.repository);
  return {
    ...node,
    awaitRoa: () => eventually(validator, ({ vrps }) => vrps.length === 1, minuteMs),
    awaitExpiry: () =>
      eventually(
        validator,
        ({ log }) => /expired|stale/.test(log.replace('0 stale', '')),
        minuteMs,
      ),
  };
}

test('the manual has the recipe of the wizard', () => {
  const [recipe = ''] = blocksOf('krill-settings.md', 'yaml', 'Lifetimes');
  expect(parse(recipe)).toEqual({ krill: { settings: weekendLifetimes } });
});

test("with Krill's defaults, even a new manifest does not outlive 72 hours", async () => {
  expect((await (await issuedAgo(72)).awaitExpiry()).vrps).toEqual([]);
});

test('with the recipe, a manifest just before its renewal does', async () => {
  expect((await (await issuedAgo(72 + 15.9, weekendLifetimes)).awaitRoa()).vrps).toHaveLength(1);
});

test('and Krill renews one that would not', async () => {
  const node = await issuedAgo(72 + 20.1, weekendLifetimes);
  expect((await node.awaitExpiry()).vrps).toEqual([]);
  await node.krill.stop();
  await prepareData(
    node.krill.data,
    { publishes: true, suspends: false },
    new AbortController().signal,
  );
  await node.startKrill(shiftedClock(-72));
  await node.awaitRoa();
});
