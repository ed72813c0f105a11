import { spawnSync } from 'node:child_process';
import { mkdir, readdir, stat } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { makeZombie } from '@krillmanager/testkit/zombie';
import { withWorkDirectory } from './work-directory.ts';

test('a work directory goes with its command, also if that was killed', async () => {
  const parent = temporaryDirectory();
  const dead = spawnSync('true').pid;
  const others = [
    `.krillmanager-${hostname()}-${process.ppid}-a`,
    `.krillmanager-x-${dead}-a`,
    'b',
  ];
  for (const name of [...others, `.krillmanager-${hostname()}-${dead}-a`]) {
    await mkdir(join(parent, name));
  }
  await withWorkDirectory(parent, async (work) => {
    expect((await stat(work)).mode & 0o777).toBe(0o700);
    expect(await readdir(parent)).toHaveLength(others.length + 1);
  });
  const failed = withWorkDirectory(parent, () => Promise.reject(new Error('no')));
  await expect(failed).rejects.toThrow('no');
  expect((await readdir(parent)).toSorted()).toEqual(others.toSorted());
});

test('the work directory of a killed command is removed while that is still a zombie', async () => {
  const parent = temporaryDirectory();
  await using zombie = await makeZombie();
  await mkdir(join(parent, `.krillmanager-${hostname()}-${zombie.pid}-a`));
  await withWorkDirectory(parent, async () => undefined);
  expect(await readdir(parent)).toEqual([]);
});

test.each(['SIGINT', 'SIGTERM'])(
  '%s leaves no work directory, and ends the command',
  async (name) => {
    const parent = temporaryDirectory();
    const program = `
    import { writeFileSync } from 'node:fs';
    import { withWorkDirectory } from '${import.meta.dirname}/work-directory.ts';
    await withWorkDirectory('${parent}', async (work) => {
      writeFileSync(work + '/key', 'private');
      process.kill(process.pid, '${name}');
      await new Promise((resolve) => setTimeout(resolve, 60_000));
    });`;
    const { signal } = spawnSync(process.execPath, ['--input-type=module', '--eval', program]);
    expect([signal, await readdir(parent)]).toEqual([name, []]);
  },
);
