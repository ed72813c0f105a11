import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { peerBarrier } from './create-barrier.ts';
import type { PeerBarrier } from './peer-barrier.ts';

const root = temporaryDirectory();
const dir = join(root, 'shared');
let barriers: readonly PeerBarrier[] = [];

afterEach(() => {
  for (const barrier of barriers) barrier.close();
});

test('two servers with one state directory, copied, get two names and wait for each other', async () => {
  const warnings: string[] = [];
  const log = { error() {}, warn: (text: string) => warnings.push(text), info() {}, debug() {} };
  const stateDirs = ['a', 'b'].map((name) => join(root, name));
  for (const made of [dir, ...stateDirs]) mkdirSync(made);
  for (const at of stateDirs) writeFileSync(join(at, 'barrier-name'), 'server-1\n');
  barriers = stateDirs.map((at) =>
    peerBarrier({ dir, name: undefined, timeoutSeconds: 60 }, at, log),
  );
  while (barriers.some((barrier) => barrier.report().peers !== 1)) await sleep(50);
  // On a busy machine, a warning about the slow directory may come first.
  const first = warnings.find((text) => text !== "the barrier's directory: does not answer");
  expect(first).toContain('another server has the name server-1 at the barrier');
  const names = stateDirs.map((at) => readFileSync(join(at, 'barrier-name'), 'utf8'));
  expect(new Set(names).size).toBe(2);

  const version = { session: '6683bc19-26ec-41f4-9db4-d296686e8e08', serial: 1, time: 7 };
  const wait = {
    stop: new AbortController().signal,
    hasMoved: async () => false,
    earliest: () => 0,
  };
  let isShown = false;
  const shown = barriers[0]?.staged(version, wait).then(() => {
    isShown = true;
  });
  await sleep(1500);
  expect(isShown).toBe(false);
  await Promise.all([shown, barriers[1]?.staged(version, wait)]);
});
