// What a write leaves on a brick if it misses its quorum, e.g. on full disks. GlusterFS never heals it.
import { lstat, readdir, realpath, rmdir, unlink } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { minuteMs, paths } from '@krillmanager/core';
import { orWhenMissing, runCommand } from '@krillmanager/host';
import { indexOf, linkOf, recordsOf } from './brick-layout.ts';

/**
 * Removes empty files and directories whose creation failed before they got a GFID. Each one stops the
 * heal of its directory. A lookup would give it a GFID, and Krill would find an entry that it never made.
 * @returns their paths below the brick
 */
export async function removeWithoutGfid(brick: string): Promise<readonly string[]> {
  const readGfid = ['getfattr', '--absolute-names', '--name=trusted.gfid'] as const;
  // Fails for a process that may not see GFIDs, to which every entry would seem to lack one.
  await runCommand([...readGfid, brick]);
  const search = [
    ...[
      '-path',
      `${recordsOf(brick)}*`,
      '-prune',
      '-o',
      '(',
      '-type',
      'd',
      '-o',
      '-links',
      '1',
      ')',
    ],
    // The creation of a younger one may still be under way.
    ...['-empty', '!', '-newerct', '15 seconds ago'],
  ];
  const { stderr } = await runCommand(['find', brick, ...search, '-exec', ...readGfid, '{}', '+'], {
    accept: [1],
    deadlineMs: 5 * minuteMs,
  });
  const removed: string[] = [];
  for (const path of stderr.match(/^\/.+(?=: trusted\.gfid: No such attribute$)/gm) ?? []) {
    const found = await orWhenMissing(null, lstat(path));
    // A heal may have completed it meanwhile.
    if (found === null || Date.now() - found.ctimeMs < 15_000) continue;
    await (found.isDirectory() ? rmdir(path) : unlink(path));
    removed.push(relative(brick, path));
  }
  return removed;
}

/** In a dirty directory, GlusterFS trusts no brick. So it cannot choose between two files of one name. */
export async function listDirtyDirectories(brick: string): Promise<readonly string[]> {
  const root = await realpath(brick);
  const entriesOf = async (gfid: string): Promise<readonly string[]> => {
    const directory = await realpath(linkOf(brick, gfid));
    return (await readdir(directory)).map((name) => relative(root, join(directory, name)));
  };
  const dirty = await orWhenMissing([], readdir(indexOf(brick, 'dirty')));
  // The index also has files, and entries that are gone.
  const entries = await Promise.all(dirty.map((gfid) => entriesOf(gfid).catch(() => [])));
  return entries.flat().filter((path) => !path.startsWith('.glusterfs'));
}

/** The second is the answer below a directory in split-brain. */
const refusal =
  /(?<=^stat: [^']+').+(?=': (Input\/output error|Transport endpoint is not connected)$)/gm;

/** Those of these files that the volume refuses. If all bricks run, they are in split-brain. */
export async function refusedFiles(files: readonly string[]): Promise<readonly string[]> {
  if (files.length === 0) return [];
  // In another process, because the volume may hang. 123: some lookups have failed.
  const { stderr } = await runCommand(['xargs', '-0', 'stat', '--printf=', '--'], {
    input: ['.', ...files].map((file) => join(paths.volume, file)).join('\0'),
    accept: [123],
    deadlineMs: 5 * minuteMs,
  });
  const refused = new Set(stderr.match(refusal));
  // A client that has lost the volume says nothing about its files.
  if (refused.has(paths.volume)) return [];
  return files.filter((file) => refused.has(join(paths.volume, file)));
}
