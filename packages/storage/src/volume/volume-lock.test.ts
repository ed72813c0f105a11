import { existsSync, readFileSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { beforeEach, expect, test } from '@jest/globals';
import type { Argv } from '@krillmanager/host';
import { lockFile, thisHolder } from '@krillmanager/host';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { waitUntil } from '@krillmanager/testkit/until';
import { type HeldVolumeLock, volumeLock } from './volume-lock.ts';

const module = join(import.meta.dirname, 'run-volume-child.ts');

/** The lock is renewed after this time. */
const freshMs = 100;

let root: string;
beforeEach(() => {
  root = temporaryDirectory();
});

/** The process writes the file "pid". If "collect" exists, it collects garbage and removes that. */
const lock = (command: string, mounted = false) => {
  const [program, volume] = [module, root].map((path) => JSON.stringify(path));
  const code = `import(${program}).then((m) => m.runVolumeChild(${volume}, { mounted: ${mounted} }));
    const fs = process.getBuiltinModule('node:fs');
    fs.writeFileSync(${volume} + '/pid', String(process.pid));
    const order = ${volume} + '/collect';
    const gc = () => {
      process.getBuiltinModule('node:v8').setFlagsFromString('--expose-gc');
      process.getBuiltinModule('node:vm').runInNewContext('gc')();
    };
    setInterval(() => { if (fs.existsSync(order)) { gc(); fs.rmSync(order); } }, 100).unref();`;
  // With --expose-gc from the start, Node could not use the compile cache of the other tests.
  const flags = ['--disable-warning=ExperimentalWarning'];
  const child: Argv = [process.execPath, ...flags, '--eval', code];
  return volumeLock({ root, child }, 'lock/init', thisHolder(command), freshMs);
};

test('has one holder, names it to others, and is free after the release', async () => {
  const first = await lock('first').tryLock();
  if (!first.held) throw new Error('nobody held it');
  expect(await lock('second').tryLock()).toMatchObject({
    held: false,
    holder: { command: 'first', pid: process.pid },
  });
  await first.release();
  const freed = async (): Promise<void> => {
    const third = await lock('third').tryLock();
    if (third.held) await third.release();
    else await freed();
  };
  await freed();
});

test('excludes a process that locks the same file', async () => {
  const direct = await lockFile(join(root, 'lock/init'), thisHolder('direct')).tryLock();
  expect(await lock('second').tryLock()).toMatchObject({
    held: false,
    holder: { command: 'direct' },
  });
  if (direct.held) await direct.release();
  const then = await lock('third').tryLock();
  expect(then.held).toBe(true);
  if (then.held) await then.release();
});

const held = async (command: string): Promise<HeldVolumeLock> => {
  const attempt = await lock(command).tryLock();
  if (!attempt.held) throw new Error(`held by ${attempt.holder?.command}`);
  return attempt;
};

/** A restarted brick has the same effect: the file is a new one without locks. */
const forget = (file: string) => rm(join(root, file));

test('stays with its holder after a garbage collection', async () => {
  const first = await held('first');
  // Finalisers run after a collection, and may free more.
  for (let round = 0; round < 3; round++) {
    await writeFile(join(root, 'collect'), '');
    await waitUntil(() => !existsSync(join(root, 'collect')));
  }
  expect((await lock('second').tryLock()).held).toBe(false);
  await first.release();
});

test('is renewed on bricks that forgot one half after the other', async () => {
  const first = await held('first');
  for (const half of ['lock/init', 'lock/init-b']) {
    await forget(half);
    expect((await lock('second').tryLock()).held).toBe(false);
    await pause(freshMs);
    await first.renew();
  }
  expect(await lock('second').tryLock()).toMatchObject({ held: false });
  await first.release();
});

test('reports its loss if another process got both halves', async () => {
  const first = await held('first');
  await Promise.all(['lock/init', 'lock/init-b'].map(forget));
  const second = await held('second');
  await pause(freshMs);
  await expect(first.renew()).rejects.toThrow('lost: "second" has taken it');
  await second.release();
});

test('reports its loss if the process that holds it ends', async () => {
  const first = await held('first');
  await first.renew();
  const pid = Number(readFileSync(join(root, 'pid'), 'utf8'));
  process.kill(pid, 'SIGKILL');
  // It stays a zombie until this process has seen its exit.
  await waitUntil(() => !existsSync(`/proc/${pid}`));
  await expect(first.renew()).rejects.toMatchObject({
    message: 'the lock on the volume was lost: the process that held it exited',
    hint: expect.stringContaining('run the same command again'),
    exitCode: 1,
  });
});

test('is an error if no volume is mounted', async () => {
  await expect(lock('first', true).tryLock()).rejects.toThrow('no volume is mounted');
});
