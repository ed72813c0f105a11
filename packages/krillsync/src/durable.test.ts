import { execFile } from 'node:child_process';
import { statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, describe, expect, test } from '@jest/globals';
import { RrdpRepository } from '@krillmanager/testkit';
import { makeDirectories } from './durable.ts';
import { Scene } from './testing/scene.ts';
import { changesBelow } from './testing/strace.ts';

const program = fileURLToPath(new URL('./testing/update-program.ts', import.meta.url));
const scene = new Scene();

afterAll(() => scene.remove());

test('a file is on disk before it gets its final name', async () => {
  const repository = new RrdpRepository({ dir: scene.sourceDir });
  const uri = 'rsync://repo.example.net/repo/a.roa';
  repository.publish(uri, 'a').commit();
  repository.publish(uri, 'b').commit();
  const { root } = scene.node();
  const env = { ...process.env, NODE_OPTIONS: '', UV_THREADPOOL_SIZE: '1' };
  const calls = await changesBelow(root, [process.execPath, program, root, scene.sourceDir], env);
  const steps = calls.map(({ name, path }) => `${name.replace(/at2?$/, '')} ${path}`);
  for (const path of [
    'rrdp/.krillsync/0',
    'rrdp/.krillsync/1',
    'rrdp/.krillsync/notification',
    'state/.state.json.new',
  ]) {
    const [synced, renamed] = [steps.indexOf(`fsync ${path}`), steps.indexOf(`rename ${path}`)];
    expect({ path, synced, isBefore: synced < renamed }).toEqual({
      path,
      synced: expect.any(Number),
      isBefore: true,
    });
    expect(synced).toBeGreaterThanOrEqual(0);
  }
  // The directory entries of all files are on disk before clients get the notification that names
  // them.
  const [snapshot = ''] = repository.paths;
  const named = steps.lastIndexOf(`fsync ${join('rrdp', snapshot, '..')}`);
  expect(named).toBeGreaterThan(steps.indexOf('rename rrdp/.krillsync/0'));
  expect(named).toBeLessThan(steps.indexOf('rename rrdp/.krillsync/notification'));
});

describe('directories', () => {
  test('are created with their parents, and may exist', () => {
    const path = join(scene.root, 'a/b/c');
    for (const _ of [1, 2]) makeDirectories(path);
    expect(statSync(path).isDirectory()).toBe(true);
  });

  test('that cannot be made are an error, also below a link that leads nowhere', () => {
    symlinkSync('nowhere', join(scene.root, 'link'));
    expect(() => makeDirectories(join(scene.root, 'link/x'))).toThrow(/EEXIST.*link/);
    expect(() => makeDirectories(join(program, 'x'))).toThrow(/ENOTDIR/);
  });

  test('that can never be created do not block a run for ever', async () => {
    const main = join(import.meta.dirname, 'main.ts');
    const argv = [main, 'https://rrdp.example.net/rrdp/notification.xml', '-s', '/proc/state/x'];
    const env = { ...process.env, NODE_OPTIONS: '' };
    const running = promisify(execFile)(process.execPath, argv, { env, timeout: 20_000 });
    await expect(running).rejects.toMatchObject({
      code: 1,
      stderr: expect.stringContaining("ENOENT: no such file or directory, mkdir '/proc/state'"),
    });
  });
});
