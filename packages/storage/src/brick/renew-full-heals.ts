/**
 * On a directory, the first counter of a mark (a `trusted.afr` attribute) demands a heal of all its names.
 * GlusterFS reads that demand only on the heal's source. If another brick was the source, the demand stays
 * behind with nothing else pending. GlusterFS then never visits it again, and the other brick stays blamed.
 */

import { readdir, realpath } from 'node:fs/promises';
import { basename, relative } from 'node:path';
import { paths } from '@krillmanager/core';
import { runCommand, withoutLinks } from '@krillmanager/host';
import { gfidLinkOf, indexOf } from './brick-layout.ts';
import { changeMarks, type MarkChange } from './change-marks.ts';
import { isKey } from './name-kinds.ts';
import { dumpArgv, parseGetfattr } from './parse-getfattr.ts';

const onlyFirstCounter = /^(?!0{8})[\da-f]{8}0{16}$/;

/** Orders such heals again. This brick's own self-heal daemon then takes it as the source. */
export async function renewFullHeals(brick: string = paths.brick): Promise<void> {
  const gfids = (await readdir(indexOf(brick, 'xattrop'))).filter((name) => !name.startsWith('x'));
  if (gfids.length === 0) return;
  // With the slash, only directories are read. xargs exits with 123 for files, and for entries that
  // are gone meanwhile.
  const input = gfids.map((gfid) => `${gfidLinkOf(brick, gfid)}/`).join('\n');
  const { stdout } = await runCommand(['xargs', ...dumpArgv('-client-')], { input, accept: [123] });
  const changes: MarkChange[] = [];
  for (const { path: link, name, hex } of parseGetfattr(stdout)) {
    if (!onlyFirstCounter.test(hex)) continue;
    const path = relative(await realpath(brick), await realpath(link)) || '.';
    const entry = { path, gfid: basename(link), isDirectory: true };
    const id = name.replace('trusted.afr.', '');
    // A full heal would delete a key that only this brick has lost (docs/adr/0043).
    changes.push(
      isKey(path) ? { entry, set: [], clear: { [id]: hex } } : { entry, set: [id], clear: {} },
    );
  }
  if (changes.length > 0) await withoutLinks(brick, (view) => changeMarks(view, changes));
}
