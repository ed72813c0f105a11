import { mkdir, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { filesBelow } from './files-below.ts';
import { withWorkDirectory } from './work-directory.ts';

test('files of any depth are listed in order, without links and what they lead to', () =>
  withWorkDirectory(tmpdir(), async (work) => {
    for (const name of ['data/a/b', 'data/empty', 'outside'])
      await mkdir(join(work, name), { recursive: true });
    for (const name of ['data/z', 'data/a/b/.c', 'data/a.json', 'outside/secret'])
      await writeFile(join(work, name), '');
    await symlink(join(work, 'outside'), join(work, 'data/a/directory'));
    await symlink(join(work, 'outside/secret'), join(work, 'data/file'));
    expect(await filesBelow(join(work, 'data'))).toEqual(['a.json', 'a/b/.c', 'z']);
  }));

test('a missing directory is an error, not an empty list', () =>
  withWorkDirectory(tmpdir(), (work) =>
    expect(filesBelow(join(work, 'missing'))).rejects.toMatchObject({ code: 'ENOENT' }),
  ));
