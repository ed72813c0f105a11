import { readdir, statfs, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { runTar } from '../programs/tar.ts';
import { writeArchive } from './write-archive.ts';

test('a full disk is named with a remedy, and nothing stays on it', async () => {
  const directory = temporaryDirectory();
  const collect = async (work: string) => {
    await runTar(['--create', '--file=/dev/full', work]);
    return { directory: work, names: [], about: {} };
  };
  await expect(writeArchive(join(directory, 'a.tgz'), collect)).rejects.toMatchObject({
    message: `${directory} has no room for the archive's unpacked content`,
    hint: expect.stringContaining('df -h'),
  });
  expect(await readdir(directory)).toEqual([]);
});

test('the content is collected on the file system with more room', async () => {
  const [target, spareDirectory] = [temporaryDirectory(), '/dev/shm'];
  const [inTarget = 0, inSpare = 0] = await Promise.all(
    [target, spareDirectory].map((each) => statfs(each).then((fs) => fs.bavail * fs.bsize)),
  );
  const collect = async (work: string) => {
    await writeFile(join(work, 'a'), 'a');
    return { directory: work, names: ['a'], about: { scratch: dirname(work) } };
  };
  const { scratch } = await writeArchive(join(target, 'a.tgz'), collect, { spareDirectory });
  expect(scratch).toBe(inSpare > inTarget ? spareDirectory : target);
  expect(await readdir(target)).toEqual(['a.tgz']);
});
