import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, test } from '@jest/globals';
import { allNodesWereDown } from '@krillmanager/core';
import { monotonicMs } from '@krillmanager/host';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { placesBelow } from '../paths.ts';
import { awaitWitnesses } from './await-witnesses.ts';

function bootedNode() {
  const places = placesBelow(temporaryDirectory());
  for (const file of [places.clock, places.waiting]) mkdirSync(dirname(file), { recursive: true });
  writeFileSync(places.clock, JSON.stringify({ state: 'synchronised', offsetMs: 0 }));
  const stop = new AbortController();
  return {
    places,
    stop,
    report: (doubt: string | null, agoMs = 0) =>
      writeFileSync(places.witnesses, JSON.stringify({ askedAtMs: monotonicMs() - agoMs, doubt })),
    /** @param onWait what happens once the supervisor waits */
    start: (onWait: () => void, timeoutMs?: number) => {
      const say = (line: string) => line.startsWith('waiting') && onWait();
      return awaitWitnesses({ places, say }, stop.signal, timeoutMs);
    },
  };
}

const failIfWaiting = (): never => {
  throw new Error('it waits');
};

test('a failover waits for nobody, whatever the last report says', async () => {
  const { places, report, start } = bootedNode();
  report(allNodesWereDown);
  writeFileSync(places.krillSeen, '');
  expect(await start(failIfWaiting)).toBeNull();
});

test('nor does a start after all nodes were down', async () => {
  const { report, start } = bootedNode();
  report(allNodesWereDown, 5000);
  expect(await start(failIfWaiting)).toBe(allNodesWereDown);
});

test.each([
  { before: null, after: 'b has booted' },
  { before: 'b does not answer', after: null },
])('only answers from after the locks count: %j', async ({ before, after }) => {
  const { places, report, start } = bootedNode();
  report(before, 1000);
  expect(await start(() => report(after))).toBe(after);
  // Otherwise Docker's health check fails meanwhile.
  expect(existsSync(places.waiting)).toBe(true);
});

test('the wait ends if the agent has seen the former Krill, and asks no more', async () => {
  const { places, start } = bootedNode();
  expect(await start(() => writeFileSync(places.krillSeen, ''))).toBeNull();
});

test.each<[string, (node: ReturnType<typeof bootedNode>) => void]>([
  ['has release 1.4.0', () => undefined],
  ['has stopped', ({ report }) => report(null, 1000)],
  ['has left a damaged report', ({ places }) => writeFileSync(places.witnesses, '{"doubt":null}')],
])('if the agent %s, a session begins', async (_how, prepare) => {
  const node = bootedNode();
  prepare(node);
  expect(await node.start(() => undefined, 300)).toMatch(/^a revert cannot be ruled out: .*agent/);
});

test('the wait ends with the locks', async () => {
  const { stop, start } = bootedNode();
  await expect(start(() => stop.abort())).rejects.toThrow('aborted');
});
