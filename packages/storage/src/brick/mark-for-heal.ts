import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { minuteMs, onVolume, paths } from '@krillmanager/core';
import { runCommand, syncFileSystem, withoutLinks } from '@krillmanager/host';
import { indexOf, metaDirOf, uuidOf } from './brick-layout.ts';
import { isGfid, parseGetfattr } from './parse-getfattr.ts';

/** A mark is a `trusted.afr` attribute. It counts pending changes of data, metadata and entries. */
const marks = [
  // On a directory, the first count demands a heal of all its names.
  { findTests: ['-type', 'd'], pending: '0x000000010000000000000001' },
  // Krill replaces its many files, so their directories cover them. Locks are changed in place.
  {
    findTests: ['-type', 'f', '!', '-empty', '!', '-path', `*/${onVolume.krillData}*`],
    pending: '0x000000010000000000000000',
  },
];

/** Prints why a file cannot be marked, unless it is gone meanwhile. */
const setMarksScript = `name=$1 value=$2; shift 2
  mark() { setfattr -n "$name" -v "$value" -- "$@"; }
  mark "$@" && exit
  for file; do mark "$file" || [ ! -e "$file" ] || mark "$file" 2>&1 || exit; done`;

/**
 * Sets the marks that GlusterFS would have set, had the other bricks been down since their snapshot.
 * Clients then trust only this brick, and the others are healed from it.
 * @param brickIds from `readBrickIds`
 */
export const markForHeal = (
  brickIds: readonly string[],
  brick: string = paths.brick,
): Promise<void> => withoutLinks(brick, (view) => markAll(brickIds, view));

async function markAll(brickIds: readonly string[], brick: string): Promise<void> {
  for (const { findTests, pending } of marks) {
    const find = [
      'find',
      brick,
      '-path',
      `${metaDirOf(brick)}*`,
      '-prune',
      '-o',
      ...findTests,
    ] as const;
    // find exits with 1 if a file is gone meanwhile.
    const runOnEach = (...argv: readonly string[]) =>
      runCommand([...find, '-exec', ...argv, '{}', '+'], { accept: [1], timeoutMs: 5 * minuteMs });
    for (const id of brickIds) {
      const { stdout: failure } = await runOnEach(
        'sh',
        '-c',
        setMarksScript,
        'sh',
        `trusted.afr.${id}`,
        pending,
      );
      if (failure !== '') throw new Error(`the heal cannot be ordered: ${failure.trim()}`);
    }
    const { stdout } = await runOnEach(
      'getfattr',
      '--absolute-names',
      '--name=trusted.gfid',
      '--encoding=hex',
    );
    const gfids = parseGetfattr(stdout).filter(isGfid);
    if (gfids.length === 0) throw new Error(`the attributes of ${brick} cannot be read`);
    for (const { hex } of gfids) await writeFile(join(indexOf(brick, 'xattrop'), uuidOf(hex)), '');
  }
  await syncFileSystem(brick);
}
