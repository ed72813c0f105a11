import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { waitUntil } from '@krillmanager/testkit/until';
import { KrillStage } from '../testing/krill-stage.ts';
import { acquireLocks } from './acquire-locks.ts';

let stage: KrillStage;

beforeEach(async () => {
  stage = await KrillStage.prepare();
});
afterEach(() => stage.end());

test('a supervisor that waits long for the locks reports that to the agent', async () => {
  const signal = new AbortController();
  const contender = { paths: stage.paths, log: () => undefined, signal: signal.signal };
  const first = await acquireLocks(contender);
  const second = acquireLocks(contender, 0);
  const told = () => stage.refusal().then(({ because }) => because, String);
  await waitUntil(async () => (await told()).includes('another Krill holds the locks'), 'a word');
  expect(await stage.refusal()).toMatchObject({ startOver: false, waits: true });
  await first.release();
  await (await second).release();
});

test('if the locks cannot be reached, no other server is blamed', async () => {
  const { paths, root } = stage;
  const signal = new AbortController();
  const locks = [join(root, 'nowhere/a'), join(root, 'nowhere/b')] as const;
  const contender = {
    paths: { ...paths, locks },
    log: () => signal.abort(),
    signal: signal.signal,
  };
  await expect(acquireLocks(contender, 0)).rejects.toThrow('aborted');
  expect(existsSync(paths.refusal)).toBe(false);
});
