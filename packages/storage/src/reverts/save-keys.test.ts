import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { damagedDirOf } from '../brick/brick-layout.ts';
import { keySaver } from './save-keys.ts';

test('the keys are saved once for each revert, also if the agent restarts', async () => {
  const brick = temporaryDirectory();
  let nowMs = 0;
  const newSaver = () => {
    nowMs += 60_000;
    return keySaver({ now: () => nowMs }, brick);
  };
  await mkdir(`${brick}/krill/data/keys`, { recursive: true });
  await writeFile(`${brick}/krill/data/keys/AB12`, 'secret');
  await newSaver().save();
  await rm(`${brick}/krill/data/keys/AB12`);
  await newSaver().save();

  const [name, ...others] = await readdir(damagedDirOf(brick));
  expect([name, others]).toEqual([expect.stringMatching(/^repair\./), []]);
  const savedKey = `${damagedDirOf(brick)}/${name}/krill/data/keys/AB12`;
  expect(await readFile(savedKey, 'utf8')).toBe('secret');

  await newSaver().endRevert();
  await newSaver().save();
  expect(await readdir(damagedDirOf(brick))).toHaveLength(2);
});
