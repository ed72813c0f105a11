import { expect, test } from '@jest/globals';
import { runGluster } from './ask-gluster.ts';

test('child processes of gluster, as for "heal info", end with it at the deadline', async () => {
  // A surviving child process would keep our pipe open.
  const { exitCode } = await runGluster(['sh', '-c', 'sleep 1h & wait'], { timeoutMs: 300 });
  expect(exitCode).toBe(-1);
});

test('a missing program is named', async () => {
  await expect(runGluster(['no-gluster'], { timeoutMs: 5000 })).rejects.toThrow('is not installed');
});
