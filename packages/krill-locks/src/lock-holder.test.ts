import { readdir, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { waitUntil } from '@krillmanager/testkit/until';
import { type HeldLock, tryLock } from './lock-holder.ts';
import { holdersOf, killHolderOf } from './testing/holders-of.ts';

const signal = new AbortController().signal;
let directory: string;
let file: string;

beforeEach(() => {
  directory = temporaryDirectory();
  file = join(directory, 'a');
});

async function take(): Promise<HeldLock> {
  const attempt = await tryLock(file, signal);
  if (!attempt.held) throw new Error(attempt.detail);
  return attempt;
}

test('a lock can be taken once, and again after its release', async () => {
  const lock = await take();
  expect(await tryLock(file, signal)).toEqual({ held: false, why: 'taken', detail: '' });
  await lock.release();
  await (await take()).release();
  expect(await holdersOf(file)).toEqual([]);
});

test('the loss is reported if the process that holds it dies', async () => {
  const lock = await take();
  await waitUntil(() => killHolderOf(file), 'a holder');
  await lock.lost;
  await (await take()).release();
});

test('an unreachable file is distinguished from a taken lock', async () => {
  expect(await tryLock(join(directory, 'none', 'a'), signal)).toEqual({
    held: false,
    why: 'unreachable',
    detail: expect.stringContaining('No such file or directory'),
  });
});

test('an attempt that is given up holds nothing', async () => {
  const given = new AbortController();
  const attempt = tryLock(file, given.signal);
  given.abort();
  expect(await attempt).toMatchObject({ held: false, why: 'unreachable' });
  expect(await tryLock(file, given.signal)).toMatchObject({ held: false });
  await new Promise((resolve) => setTimeout(resolve, 100));
  expect(await holdersOf(file)).toEqual([]);
});

test('no other process keeps its input open after the supervisor ends', async () => {
  const [one, other] = [await take(), await tryLock(join(directory, 'b'), signal)];
  const inputs = await Promise.all(
    [file, join(directory, 'b')].map(async (name) => {
      const [pid] = await holdersOf(name);
      const fds = await readdir(`/proc/${pid}/fd`);
      return Promise.all(fds.map((fd) => readlink(`/proc/${pid}/fd/${fd}`)));
    }),
  );
  const [first = [], second = []] = inputs;
  const sockets = first.filter((target) => target.startsWith('socket:'));
  expect(sockets).toHaveLength(3);
  expect(second.filter((target) => sockets.includes(target))).toEqual([]);
  await Promise.all([one.release(), other.held && other.release()]);
});
