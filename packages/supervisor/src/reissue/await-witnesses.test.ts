import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, test } from '@jest/globals';
import { allNodesWereDown } from '@krillmanager/core';
import { monotonicMs } from '@krillmanager/host';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { krillPathsBelow } from '../paths.ts';
import { awaitWitnesses } from './await-witnesses.ts';

function bootedNode() {
  const paths = krillPathsBelow(temporaryDirectory());
  for (const file of [paths.clock, paths.waiting]) mkdirSync(dirname(file), { recursive: true });
  writeFileSync(paths.clock, JSON.stringify({ state: 'synchronised', offsetMs: 0 }));
  const stop = new AbortController();
  return {
    paths,
    stop,
    report: (doubt: string | null, agoMs = 0) =>
      writeFileSync(paths.witnesses, JSON.stringify({ askedAtMs: monotonicMs() - agoMs, doubt })),
    /** @param onWait what happens once the supervisor waits */
    start: (onWait: () => void, timeoutMs?: number) => {
      const log = (line: string) => line.startsWith('waiting') && onWait();
      return awaitWitnesses({ paths, log }, stop.signal, timeoutMs);
    },
  };
}

const failIfWaiting = (): never => {
  throw new Error('it waits');
};

test('a failover waits for nobody, whatever the last report says', async () => {
  const { paths, report, start } = bootedNode();
  report(allNodesWereDown);
  writeFileSync(paths.krillSeen, '');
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
  const { paths, report, start } = bootedNode();
  report(before, 1000);
  expect(await start(() => report(after))).toBe(after);
  // Otherwise Docker's health check fails meanwhile.
  expect(existsSync(paths.waiting)).toBe(true);
});

test('the wait ends if the agent has seen the former Krill, and asks no more', async () => {
  const { paths, start } = bootedNode();
  expect(await start(() => writeFileSync(paths.krillSeen, ''))).toBeNull();
});

test.each<[string, (node: ReturnType<typeof bootedNode>) => void]>([
  ['has release 1.4.0', () => undefined],
  ['has stopped', ({ report }) => report(null, 1000)],
  ['has left a damaged report', ({ paths }) => writeFileSync(paths.witnesses, '{"doubt":null}')],
])('if the agent %s, a session begins', async (_how, prepare) => {
  const node = bootedNode();
  prepare(node);
  expect(await node.start(() => undefined, 300)).toMatch(/^a revert cannot be ruled out: .*agent/);
});

test('the wait ends with the locks', async () => {
  const { stop, start } = bootedNode();
  await expect(start(() => stop.abort())).rejects.toThrow('aborted');
});
