import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { readKrillStart } from '@krillmanager/machine/krill/supervisor-reports';
import {
  describeStart,
  describeTestbed,
  followStart,
} from '@krillmanager/supervisor/watch/follow-start';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { waitUntil } from '@krillmanager/testkit/until';

let directory: string;

beforeEach(() => {
  directory = temporaryDirectory();
});

const told = () => readKrillStart(Date.now(), directory);
const paths = () => ({ start: join(directory, 'start.json') });

test('the agent gets the progress of Krill until Krill answers', async () => {
  const over = new AbortController();
  const stuck = followStart(async () => '3 of 5', paths(), over.signal);
  await waitUntil(async () => (await told()) === '3 of 5', 'the record');
  over.abort();
  await waitUntil(() => !existsSync(paths().start), 'the end of the record');
  expect(stuck.aborted).toBe(false);
});

test('a Krill that does nothing for long is killed, and one that makes progress is not', async () => {
  const over = new AbortController();
  const stuck = followStart(async () => 'the same', paths(), over.signal, 1);
  let count = 0;
  const busy = followStart(
    async () => String(count++),
    { start: `${directory}/b` },
    over.signal,
    1,
  );
  await waitUntil(() => stuck.aborted, 'the end of patience');
  expect(String(stuck.reason)).toContain('it has done nothing for');
  await waitUntil(() => count > 2, 'more looks');
  expect(busy.aborted).toBe(false);
  over.abort();
});

test('the progress of a process comes from the kernel', async () => {
  expect(await describeStart(process.pid)).toMatch(
    /^Krill is starting: [1-9]\d* MB read(, [1-9]\d* MB written)?(, [1-9]\d*0 s of CPU time)?$/,
  );
  expect(await describeTestbed(process.pid, directory, 7)).toContain('0 of 7 CAs');
  await expect(describeStart(0)).rejects.toThrow();
});

test.each([
  [0, 0, 999, 'Krill is starting'],
  [999_999, 2_000_000, 0, 'Krill is starting: 2 MB written'],
  [3_000_000, 1_000_000, 2500, 'Krill is starting: 3 MB read, 1 MB written, 20 s of CPU time'],
])('a count is left out while it is zero: %i, %i, %i', async (read, written, ticks, text) => {
  mkdirSync(join(directory, '7'));
  writeFileSync(join(directory, '7/io'), `rchar: ${read}\nwchar: ${written}\n`);
  writeFileSync(join(directory, '7/stat'), `7 (krill) S 1 7 7 0 -1 0 0 0 0 0 ${ticks} 0 0 0`);
  expect(await describeStart(7, directory)).toBe(text);
});
