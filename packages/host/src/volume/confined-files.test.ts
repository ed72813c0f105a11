import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from '@jest/globals';

let root: string;

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'krillmanager-confined-'));
  await writeFile(join(root, 'old'), 'text');
});
afterAll(() => rm(root, { recursive: true, force: true }));

test('every call succeeds although a directory is stale at its first attempt', async () => {
  const program = `import { confinedFiles } from '${new URL('confined-files.ts', import.meta.url)}';
    const files = confinedFiles('${root}');
    const access = { mode: 0o700, uid: process.getuid(), gid: process.getgid() };
    await files.directory('a', access);
    await files.write('a/b', await files.read('old'), access);
    await files.rename('a/b', 'c');
    await files.remove('old');
    console.log(...await files.list(''), await files.read('a/c'));`;
  // strace counts the calls of each thread, so Node gets only one for files.
  const stale = ['-E', 'UV_THREADPOOL_SIZE=1', '-e', 'inject=openat:error=ESTALE:when=1+2'];
  const node = [process.execPath, '--input-type=module', '-e', program];
  const argv = ['-f', '-qq', '-P', root, '-e', 'trace=openat', ...stale, ...node];
  const { stdout, stderr } = await promisify(execFile)('strace', argv);
  expect(stdout).toBe('a text\n');
  expect(stderr.match(/INJECTED/g)).toHaveLength(7);
}, 60_000);
