import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, test } from '@jest/globals';
import { freezeOf } from './freeze.ts';

test('a process under strace stands still before the time limit', async () => {
  const traced = spawn('strace', ['-Df', '--output=/dev/null', 'sh', '-c', 'echo; read line']);
  try {
    await once(traced.stdout, 'data');
    const { release } = await freezeOf({
      pid: Number(traced.pid),
      freeze: () => void traced.kill('SIGSTOP'),
      thaw: () => void traced.kill('SIGCONT'),
    })();
    expect(release()).toBe(true);
  } finally {
    traced.kill('SIGKILL');
  }
});
