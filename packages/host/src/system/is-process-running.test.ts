// e2e's liveness.test.ts has the cases that the scripts share.
import { spawnSync } from 'node:child_process';
import { expect, jest, test } from '@jest/globals';
import { isProcessRunning } from './is-process-running.ts';

test("another user's process counts as running if /proc hides it", () => {
  const { pid } = spawnSync('true');
  using _kill = jest.spyOn(process, 'kill').mockImplementation(() => {
    throw Object.assign(new Error('kill EPERM'), { code: 'EPERM' });
  });
  expect(isProcessRunning(pid)).toBe(true);
});
