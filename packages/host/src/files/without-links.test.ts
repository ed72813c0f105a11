import { existsSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { runCommand } from '../run.ts';
import { testWithViews, withProgram } from '../testing/planted-links.ts';
import { readReport } from './read-report.ts';
import { withoutLinks } from './without-links.ts';

let root: string;
beforeEach(() => {
  root = temporaryDirectory();
  writeFileSync(join(root, 'file'), '{"a":1}');
  symlinkSync(root, join(root, 'link'));
});
const read = (path: string, directory = root) =>
  withoutLinks(directory, (view) => readFile(join(view, path), 'utf8'));

testWithViews('a view follows no link, and errors have the real path', async () => {
  expect(await read('file')).toBe('{"a":1}');
  await expect(read('link/file')).rejects.toThrow(`symbolic link at ${root}/link/file`);
  await expect(read('none')).rejects.toThrow(`open '${root}/none'`);
});

testWithViews('other programs follow no link in it either', () =>
  withoutLinks(root, async (view) => {
    expect((await runCommand(['cat', join(view, 'file')])).stdout).toBe('{"a":1}');
    await expect(runCommand(['cat', join(view, 'link/file')])).rejects.toThrow('symbolic links');
  }),
);

testWithViews('an operator may have moved the directory, and left a link', async () => {
  const formerPlace = join(temporaryDirectory(), 'brick');
  symlinkSync(root, formerPlace);
  expect(await read('file', formerPlace)).toBe('{"a":1}');
  await expect(read('link/file', formerPlace)).rejects.toThrow('refused to follow');
});

testWithViews('a view is in no mount table, and ends with its use', async () => {
  const file = await withoutLinks(root, async (view) => {
    expect(readFileSync('/proc/self/mountinfo', 'utf8')).not.toContain(root);
    return join(view, 'file');
  });
  expect(existsSync(file)).toBe(false);
});

testWithViews('if the mount fails, nothing is read without it', async () => {
  const reading = withProgram('mount', 'echo denied >&2; exit 32', () => read('file'));
  await expect(reading).rejects.toThrow(`cannot open ${root} without symbolic links: denied`);
});

test('a missing directory is missing for the caller', async () => {
  await expect(read('file', join(root, 'none'))).rejects.toMatchObject({ code: 'ENOENT' });
});

test("a container's report is not read from a directory that is a link", async () => {
  expect(await readReport(join(root, 'file'))).toEqual({ a: 1 });
  expect(await readReport(join(root, 'link/file'))).toEqual({});
});
