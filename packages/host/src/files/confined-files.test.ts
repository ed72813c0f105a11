import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';

let root: string;

beforeAll(async () => {
  root = temporaryDirectory();
  await writeFile(join(root, 'old'), 'text');
});

/** Runs statements with `files` in a process in which strace lets system calls fail. */
function runInjured(injury: readonly string[], statements: string) {
  const program = `import { confinedFiles } from '${new URL('confined-files.ts', import.meta.url)}';
    const files = confinedFiles('${root}');
    const access = { mode: 0o700, uid: process.getuid(), gid: process.getgid() };
    ${statements}`;
  // strace counts the calls of each thread, so Node gets only one for files.
  const argv = ['-f', '-qq', '-E', 'UV_THREADPOOL_SIZE=1', ...injury, process.execPath];
  return promisify(execFile)('strace', [...argv, '--input-type=module', '-e', program]);
}

test('every call succeeds although a directory is stale at its first attempt', async () => {
  const { stdout, stderr } = await runInjured(
    ['-P', root, '-e', 'trace=openat', '-e', 'inject=openat:error=ESTALE:when=1+2'],
    `await files.directory('a', access);
    await files.write('a/b', await files.read('old'), access);
    await files.rename('a/b', 'c');
    await files.remove('old');
    console.log(...await files.list(''), await files.read('a/c'));`,
  );
  expect(stdout).toBe('a text\n');
  expect(stderr.match(/INJECTED/g)).toHaveLength(7);
});

test('files are removed although one copy says that their directory is missing', async () => {
  const { stdout } = await runInjured(
    ['-e', 'trace=rmdir', '-e', 'inject=rmdir:error=ENOENT'],
    `await files.write('node/record', 'text', access);
    await files.remove('node');
    console.log(String(await files.read('node/record')));`,
  );
  expect(stdout).toBe('null\n');
});

test('a directory that is filled again is not emptied by paths, which may get links', async () => {
  const { stderr } = await runInjured(
    // The first listing is empty, as if the entries came just after it.
    ['-e', 'trace=getdents64,unlink,unlinkat', '-e', 'inject=getdents64:retval=0:when=1'],
    `await files.write('busy/below/record', 'text', access);
    await files.remove('busy');`,
  );
  expect(stderr).toContain('INJECTED');
  expect(stderr).toMatch(/unlink.*"\/proc\/self\/fd\/\d+\/record"/);
});
