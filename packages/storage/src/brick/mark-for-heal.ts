import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { minuteMs, onVolume, paths } from '@krillmanager/core';
import { runCommand, syncFileSystem } from '@krillmanager/host';
import { indexOf, recordsOf } from './brick-layout.ts';

/** Each mark counts pending changes of data, metadata and entries. */
const marks = [
  // On a directory, the first count demands a heal of all its names.
  { of: ['-type', 'd'], pending: '0x000000010000000000000001' },
  // Krill replaces its many files, so their directories cover them. Locks are changed in place.
  {
    of: ['-type', 'f', '!', '-empty', '!', '-path', `*/${onVolume.krillData}*`],
    pending: '0x000000010000000000000000',
  },
];

const isGone = /No such file or directory$/;

/**
 * Sets the marks that GlusterFS would have set, had the other bricks been down since their snapshot.
 * Clients then trust only this brick, and the others are healed from it.
 * @param ids from `readBrickIds`
 */
export async function markForHeal(
  ids: readonly string[],
  brick: string = paths.brick,
): Promise<void> {
  for (const { of, pending } of marks) {
    const find = ['find', brick, '-path', `${recordsOf(brick)}*`, '-prune', '-o', ...of] as const;
    // 1: a file is gone meanwhile.
    const onEach = (...argv: readonly string[]) =>
      runCommand([...find, '-exec', ...argv, '{}', '+'], { accept: [1], deadlineMs: 5 * minuteMs });
    for (const id of ids) {
      const { stderr } = await onEach('setfattr', '-n', `trusted.afr.${id}`, '-v', pending);
      const failure = stderr.split('\n').find((line) => line !== '' && !isGone.test(line));
      if (failure !== undefined) throw new Error(`the heal cannot be ordered: ${failure}`);
    }
    const { stdout } = await onEach(
      'getfattr',
      '--absolute-names',
      '--name=trusted.gfid',
      '--encoding=hex',
    );
    const gfids = [...stdout.matchAll(/^trusted\.gfid=0x(\w{8})(\w{4})(\w{4})(\w{4})(\w{12})$/gm)];
    if (gfids.length === 0) throw new Error(`the attributes of ${brick} cannot be read`);
    for (const [, ...parts] of gfids)
      await writeFile(join(indexOf(brick, 'xattrop'), parts.join('-')), '');
  }
  await syncFileSystem(brick);
}
