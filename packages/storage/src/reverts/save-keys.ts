import { existsSync } from 'node:fs';
import { mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Clock, minuteMs, oneAtATime, onVolume, paths } from '@krillmanager/core';
import { runCommand, syncFileSystem, timeInName, withoutLinks } from '@krillmanager/host';
import { damagedDirOf, metaDirOf } from '../brick/brick-layout.ts';

/** Keeps the keys of a reverted brick before it is overwritten. The newer brick may have lost one. */
export function keySaver(clock: Pick<Clock, 'now'>, brick: string = paths.brick) {
  const enqueue = oneAtATime();
  /** On the brick, so that the next revert removes it. */
  const savedMark = join(metaDirOf(brick), 'krillmanager-keys-saved');
  const partialDir = `${savedMark}.partial`;
  const keysPath = onVolume.krillKeys;

  const save = async (): Promise<void> => {
    if (existsSync(savedMark) || !existsSync(join(brick, keysPath))) return;
    await rm(partialDir, { recursive: true, force: true });
    const target = join(partialDir, onVolume.krillData);
    for (const directory of [target, damagedDirOf(brick)])
      await mkdir(directory, { recursive: true, mode: 0o700 });
    await withoutLinks(brick, (view) =>
      runCommand(['cp', '-rp', `${view}/${keysPath}`, target], { timeoutMs: 5 * minuteMs }),
    );
    await syncFileSystem(brick);
    const name = `repair.${timeInName(new Date(clock.now()))}`;
    await rename(partialDir, join(damagedDirOf(brick), name));
    await writeFile(savedMark, '');
    await syncFileSystem(brick);
  };

  return {
    /** Does nothing if this revert has its copy. */
    save: (): Promise<void> => enqueue(save),
    endRevert: (): Promise<void> => enqueue(() => rm(savedMark, { force: true })),
  };
}
