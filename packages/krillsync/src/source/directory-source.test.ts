import { execFile, execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync, statSync, symlinkSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { RrdpRepository } from '@krillmanager/testkit';
import { expectServes, publishFirst, uri } from '../testing/first-publication.ts';
import { Scene } from '../testing/scene.ts';
import { directorySource } from './directory-source.ts';

const program = fileURLToPath(new URL('../testing/update-program.ts', import.meta.url));
const run = promisify(execFile);

let scene: Scene;
beforeEach(() => {
  scene = new Scene();
});
afterEach(() => scene.remove());

const filesBelow = (dir: string): readonly string[] =>
  readdirSync(dir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name));

test('a poll without a listing sees a new notification, and does not read the directory', async () => {
  const repository = new RrdpRepository({ dir: scene.sourceDir });
  repository.publish(uri('ca/a.roa'), 'a').commit();
  const source = directorySource(scene.sourceDir, true);
  const before = await source.stamp('notification.xml');
  repository.publish(uri('ca/b.roa'), 'b').commit();
  utimesSync(scene.sourceDir, 0, 1);
  expect(await source.stamp('notification.xml')).not.toBe(before);
  expect(statSync(scene.sourceDir).atimeMs).toBe(0);
});

describe('a notification that is no file', () => {
  test.each<{ what: string; make: (path: string) => unknown; reason: string }>`
    what                      | make                                                  | reason
    ${'but a pipe'}           | ${(path: string) => execFileSync('mkfifo', [path])}   | ${'not a regular file'}
    ${'but a directory'}      | ${(path: string) => mkdirSync(path)}                  | ${'not a regular file'}
    ${'but a device'}         | ${(path: string) => symlinkSync('/dev/zero', path)}   | ${'not a regular file'}
    ${'but a link to itself'} | ${(path: string) => symlinkSync(path, path)}          | ${'ELOOP'}
    ${'but a password file'}  | ${(path: string) => symlinkSync('/etc/passwd', path)} | ${'leads out of'}
  `('$what, is refused', async ({ make, reason }) => {
    const repository = publishFirst(new RrdpRepository({ dir: scene.sourceDir }));
    const node = scene.node();
    await node.update();
    const path = join(scene.sourceDir, 'notification.xml');
    rmSync(path);
    make(path);
    await expect(node.update()).rejects.toThrow(reason);
    expectServes(node, repository);
  });
});

describe('a source on a network file system', () => {
  // GlusterFS does this if another host has replaced the file while a brick was down.
  test('is read although closing its files fails', async () => {
    const repository = publishFirst(new RrdpRepository({ dir: scene.sourceDir }));
    const node = scene.node();
    const only = filesBelow(scene.sourceDir).flatMap((file) => ['-P', file]);
    const calls = join(scene.root, 'calls');
    const fails = ['-e', 'trace=close', '-e', 'inject=close:error=ENOENT', '-o', calls];
    const argv = [process.execPath, program, node.root, scene.sourceDir];
    await run('strace', ['-f', '-qq', ...only, ...fails, ...argv]);
    expectServes(node, repository);
  });
});
