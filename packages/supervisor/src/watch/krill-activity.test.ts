import { spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { waitUntil } from '@krillmanager/testkit/until';
import { readActivity } from './krill-activity.ts';

test('a real process sleeps, works a little, and is stopped', async () => {
  const cat = spawn('cat');
  const read = () => readActivity(cat.pid ?? 0);
  try {
    await waitUntil(async () => (await read()).state === 'asleep', 'its sleep');
    const { switches } = await read();
    cat.stdin.write('a');
    await waitUntil(async () => (await read()).switches > switches, 'its work');
    cat.kill('SIGSTOP');
    await waitUntil(async () => (await read()).state === 'stopped', 'its stop');
  } finally {
    cat.kill('SIGKILL');
  }
});

test.each([
  ['S', 'request_wait_answer', 'storage'],
  ['S', 'fuse_get_req', 'storage'],
  ['D', 'folio_wait_bit_common', 'storage'],
  ['S', '0', 'storage'],
  ['S', 'locks_lock_inode_wait', 'asleep'],
  ['R', '0', 'running'],
])('one thread of two in state %s at %s means %s', async (letter, place, state) => {
  const proc = temporaryDirectory();
  const thread = (id: number, letter: string, place: string): void => {
    const dir = `${proc}/7/task/${id}`;
    const counts = 'voluntary_ctxt_switches:\t3\nnonvoluntary_ctxt_switches:\t2\n';
    mkdirSync(dir, { recursive: true });
    writeFileSync(`${dir}/status`, `Name:\tkrill\nState:\t${letter} (any)\n${counts}`);
    writeFileSync(`${dir}/wchan`, place);
  };
  thread(7, 'S', 'futex_wait_queue');
  thread(8, letter, place);
  expect(await readActivity(7, proc)).toEqual({ state, switches: 10 });
});
