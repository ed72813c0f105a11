import { expect, test } from '@jest/globals';
import { awaitTree } from './await-tree.ts';

const behind = 'the rsync tree is behind serial 5 of RRDP';

test.each([
  ['follows', { session: 'a', serial: 5 }, null],
  ['skips a serial', { session: 'a', serial: 6 }, null],
  ['stays behind', { session: 'a', serial: 4 }, behind],
  ['has another session', { session: 'b', serial: 9 }, behind],
])('an rsync tree that %s after half a minute', async (_what, then, outdated) => {
  let nowMs = 0;
  const sleep = async (ms: number) => {
    nowMs += ms;
  };
  const tree = async () => (nowMs < 30_000 ? { session: 'a', serial: 4 } : then);
  expect(await awaitTree({ session: 'a', serial: 5 }, tree, { now: () => nowMs, sleep })).toBe(
    outdated,
  );
});
