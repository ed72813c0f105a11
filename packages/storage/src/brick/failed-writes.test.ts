import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { refusedFiles } from './failed-writes.ts';
import { removeWithoutGfid } from './rewrite/remove-without-gfid.ts';

const module = join(import.meta.dirname, '../volume/run-volume-child.ts');
const files = ['good', "it's split", 'gone'];

/** strace lets the kernel's lookups of these paths fail. */
function volumeWith(error: string, ...failing: readonly string[]) {
  const root = temporaryDirectory();
  for (const file of files.slice(0, 2)) writeFileSync(join(root, file), '');
  const paths = failing.map((file) => `--trace-path=${join(root, file)}`);
  const program = `import(${JSON.stringify(module)}).then((m) => m.runVolumeChild(${JSON.stringify(root)}, { mounted: false }))`;
  const strace = [
    'strace',
    '-Df',
    '--output=/dev/null',
    `--inject=%%stat:error=${error}`,
    ...paths,
  ] as const;
  return {
    root,
    child: [...strace, process.execPath, '--no-warnings', '--eval', program] as const,
  };
}

test.each([
  ['EIO', ["it's split"], ["it's split"]],
  ['ENOTCONN', ["it's split"], ["it's split"]],
  ['ESTALE', ["it's split"], []],
  ['ENOTCONN', ['', ...files], []],
])('with %s for %j, the volume refuses %j', async (error, failing, refused) => {
  expect(await refusedFiles(files, volumeWith(error, ...failing))).toEqual(refused);
});

test.each([
  ['sees no GFIDs', ''],
  ['cannot read the attributes', 'missing'],
])('nothing is removed by a process that %s', async (_, name) => {
  const brick = join(temporaryDirectory(), name);
  await expect(removeWithoutGfid(brick)).rejects.toThrow('cannot see the GFIDs');
});
