// A GFID is GlusterFS's id of a file or directory. A brick stores it as an attribute, and as a link in `.glusterfs`.
import { lstat, rmdir, unlink } from 'node:fs/promises';
import { relative } from 'node:path';
import { minuteMs } from '@krillmanager/core';
import { orWhenMissing, runCommand } from '@krillmanager/host';
import { gfidLinkOf, metaDirOf, uuidOf } from '../brick-layout.ts';
import { dumpArgv, isGfid, parseGetfattr } from '../parse-getfattr.ts';

const dumpGfid = dumpArgv('^trusted\\.gfid$');

/** @returns the GFID of each path in the output of `dumpGfid` */
const parseGfids = (dump: string): ReadonlyMap<string, string> =>
  new Map(
    parseGetfattr(dump)
      .filter(isGfid)
      .map(({ path, hex }) => [path, uuidOf(hex)]),
  );

const hasLink = async (brick: string, gfid: string): Promise<boolean> =>
  (await orWhenMissing(null, lstat(gfidLinkOf(brick, gfid)))) !== null;

/** GlusterFS sets the attribute, and then makes the link. On a full disk, either step can fail. */
async function checkGfid(brick: string, path: string): Promise<'found' | 'missing' | 'unknown'> {
  const { exitCode, stdout } = await runCommand([...dumpGfid, path], { accept: [1] });
  if (exitCode !== 0) return 'unknown';
  if (stdout === '') return 'missing';
  const [gfid] = parseGfids(stdout).values();
  if (gfid === undefined) return 'unknown';
  return (await hasLink(brick, gfid)) ? 'found' : 'missing';
}

/**
 * Removes empty files and directories whose creation failed before they got a GFID and its link. Each one
 * stops the heal of its directory. If it were completed, Krill would find an entry that it never made.
 * @returns their paths below the brick
 */
export async function removeWithoutGfid(
  brick: string,
  isPermitted = (): boolean => true,
): Promise<readonly string[]> {
  if ((await checkGfid(brick, brick)) !== 'found')
    throw new Error(`this process cannot see the GFIDs of ${brick}`);
  const search = [
    ...['-path', `${metaDirOf(brick)}*`, '-prune', '-o'],
    ...['(', '-type', 'd', '-o', '-links', '1', ')'],
    // The creation of a younger entry may still be under way.
    ...['-empty', '!', '-newerct', '15 seconds ago'],
  ];
  // find exits with 1, and xargs with 123, if an entry is gone meanwhile.
  const options = { accept: [1, 123], timeoutMs: 5 * minuteMs };
  const emptyPaths = (await runCommand(['find', brick, ...search, '-print0'], options)).stdout;
  const dump = await runCommand(['xargs', '-0r', ...dumpGfid], { ...options, input: emptyPaths });
  const gfids = parseGfids(dump.stdout);
  const removedPaths: string[] = [];
  for (const path of emptyPaths.split('\0').slice(0, -1)) {
    const gfid = gfids.get(path);
    if (gfid !== undefined && (await hasLink(brick, gfid))) continue;
    if ((await checkGfid(brick, path)) !== 'missing') continue;
    const stats = await orWhenMissing(null, lstat(path));
    // A heal may have completed it meanwhile.
    if (stats === null || Date.now() - stats.ctimeMs < 15_000) continue;
    if (!isPermitted()) break;
    await (stats.isDirectory() ? rmdir(path) : unlink(path));
    removedPaths.push(relative(brick, path));
  }
  return removedPaths;
}
