import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { minuteMs, paths } from '@krillmanager/core';
import { syncFileSystem } from '../files/host-files.ts';
import { runCommand } from '../run.ts';
import { indexOf, recordsOf } from './own-brick.ts';

/** Pending changes of data, metadata and entries. On a directory, the first demands a heal of all names. */
const pending = '0x000000010000000000000001';

/**
 * Marks all directories of this brick as GlusterFS would have, had the other bricks been down since their
 * snapshot. Clients then trust only this brick, and the others are healed from it. Files need no mark,
 * because they are replaced, never changed.
 * @param ids from `readBrickIds`
 */
export async function markForHeal(
  ids: readonly string[],
  brick: string = paths.brick,
): Promise<void> {
  // 1: a directory is gone meanwhile.
  const onDirectories = (...argv: readonly string[]) =>
    runCommand(
      [
        'find',
        brick,
        '-path',
        `${recordsOf(brick)}*`,
        '-prune',
        '-o',
        '-type',
        'd',
        '-exec',
        ...argv,
        '{}',
        '+',
      ],
      { accept: [1], deadlineMs: 5 * minuteMs },
    );
  for (const id of ids) await onDirectories('setfattr', '-n', `trusted.afr.${id}`, '-v', pending);
  const { stdout } = await onDirectories(
    'getfattr',
    '--absolute-names',
    '-n',
    'trusted.gfid',
    '-e',
    'hex',
  );
  const gfids = [...stdout.matchAll(/^trusted\.gfid=0x(\w{8})(\w{4})(\w{4})(\w{4})(\w{12})$/gm)];
  if (gfids.length === 0) throw new Error(`the attributes of ${brick} cannot be read`);
  for (const [, ...parts] of gfids)
    await writeFile(join(indexOf(brick, 'xattrop'), parts.join('-')), '');
  await syncFileSystem(brick);
}
