import { copyFile, lstat, mkdir, readdir, rename, rm } from 'node:fs/promises';
import { join, normalize } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { type Listing, paths } from '@krillmanager/core';
import { orWhenMissing, runCommand, timeInName, withoutLinks } from '@krillmanager/host';
import { damagedDirOf, gfidLinkOf, uuidOf } from './brick-layout.ts';
import { getfattrParser, isGfid, parseGetfattr } from './parse-getfattr.ts';
import { runListing } from './run-listing.ts';

/** Which files a listing has. Without a field, all. */
export interface ListingScope {
  /** These files and directories. */
  readonly only?: readonly string[];
  /** Of each CA's old commands, those whose number leaves this remainder by `historyShares`. */
  readonly share?: number;
}

/** So the daily comparison reads each command in this many days. */
export const historyShares = 60;
/** It reads this many of each CA's last commands every day. */
const recentCommandCount = 100;

/** By their names alone, so that all bricks choose the same files. */
const chooseShareAwk = `match($0, /\\/command-[0-9]+[.]json$/) {
  ca = substr($0, 1, RSTART); number = substr($0, RSTART + 9) + 0
  if (number > last[ca]) last[ca] = number
  if (number % ${historyShares} != share) { cas[NR] = ca; numbers[NR] = number; next }
}
{ print }
END { for (at in cas) if (numbers[at] > last[cas[at]] - ${recentCommandCount}) print cas[at] "command-" numbers[at] ".json" }`;

/** A file may be replaced meanwhile, or its disk may fail. It then lacks a line. */
const listFilesScript = `share=$1; shift
  find "$@" -path ./.glusterfs -prune -o -type f -print |
  if [ -n "$share" ]; then awk -v share="$share" '${chooseShareAwk}'; else cat; fi |
  xargs -rd '\\n' sh -c 'getfattr -h -n trusted.gfid -e hex -- "$@"; sha256sum -- "$@"; true' sh && echo end`;

export function requireOnVolume(path: string): void {
  if (normalize(`/${path}`) !== `/${path}` || path.startsWith('.glusterfs'))
    throw new Error(`"${path}" is no file of the volume`);
}

/** The id and the hash of each file of this server's brick, as text for `parseListing`. */
export function listBrick(
  { only, share }: ListingScope = {},
  brick: string = paths.brick,
): Readable {
  only?.forEach(requireOnVolume);
  const startPaths = only?.map((path) => `./${path}`) ?? ['.'];
  return runListing(brick, listFilesScript, [String(share ?? ''), ...startPaths]);
}

/** @throws Error if the text ends early, because all other files would seem to be missing */
export async function parseListing(text: Readable): Promise<Listing> {
  const listing = new Map<string, string>();
  const parseLine = getfattrParser();
  let line = '';
  for await (line of createInterface({ input: text })) {
    const attribute = parseLine(line);
    if (attribute && isGfid(attribute)) listing.set(attribute.path, attribute.hex);
    const [, hash, hashedPath = ''] = /^(\w{64}) {2}\.\/(.+)$/.exec(line) ?? [];
    // Without a GFID, it is no file of the volume.
    if (hash !== undefined && listing.has(hashedPath))
      listing.set(hashedPath, `${listing.get(hashedPath)} ${hash}`);
  }
  if (line !== 'end') throw new Error('the list of its files is not complete');
  return listing;
}

/**
 * Takes one file out of this server's brick, so that GlusterFS brings it back from the others. The wrong
 * one stays in `.glusterfs/krillmanager-damaged`.
 * @param correctEntry what the others have, from their listing
 */
export async function replaceFromOthers(
  path: string,
  correctEntry: string,
  { brick, volume }: { readonly brick: string; readonly volume: string } = paths,
): Promise<void> {
  const correctGfid = /^[\da-f]{32}(?= )/.exec(correctEntry)?.[0];
  requireOnVolume(path);
  if (correctGfid === undefined) throw new Error(`"${correctEntry}" is no file of the volume`);
  const otherNames = await withoutLinks(brick, async (view) => {
    if (!(await orWhenMissing(null, lstat(join(view, path))))?.isFile()) return [];
    const hardLinks = await findOtherNames(view, path);
    // GlusterFS would bring the wrong content back from there.
    for (const hardLink of hardLinks) await rm(join(view, hardLink));
    await setAside(view, path, correctGfid);
    return hardLinks;
  });
  const names = [path, ...otherNames].map((name) => join(volume, name));
  // A lookup of its name lets the volume's client find that it is missing. It remembers names for 1 s.
  await runCommand(['sh', '-c', 'for _ in 1 2; do sleep 1.1; stat -- "$@"; done', 'sh', ...names], {
    accept: [1],
  });
}

async function setAside(brick: string, path: string, correctGfid: string): Promise<void> {
  const file = join(brick, path);
  const damagedDir = damagedDirOf(brick);
  await mkdir(damagedDir, { recursive: true, mode: 0o700 });
  // With the time, so that a second repair of this file does not replace the first one.
  const savedCopy = join(
    damagedDir,
    `${path.replaceAll('/', '_').slice(-200)}.${timeInName(new Date())}`,
  );
  const { stdout } = await runCommand(['getfattr', '-n', 'trusted.gfid', '-e', 'hex', file], {
    accept: [1],
  });
  const ownGfid = parseGetfattr(stdout).find(isGfid)?.hex ?? correctGfid;
  const { ino, nlink } = await lstat(file);
  // After a failed rename, it is a sound file under its former name. That needs its GFID link to heal.
  if (ownGfid !== correctGfid && nlink > 2) {
    await copyFile(file, savedCopy);
    return rm(file);
  }
  for (const id of [correctGfid, ownGfid]) {
    const link = gfidLinkOf(brick, uuidOf(id));
    if ((await orWhenMissing(null, lstat(link)))?.ino === ino) await rm(link);
  }
  await rename(file, savedCopy);
}

/** After a restore, Krill's data shares files with its former data. */
async function findOtherNames(brick: string, path: string): Promise<readonly string[]> {
  const [, pathInData] = /^krill\/data[^/]*\/(.+)$/.exec(path) ?? [];
  if (pathInData === undefined) return [];
  const inodeOf = async (name: string) =>
    (await lstat(join(brick, name), { bigint: true }).catch(() => null))?.ino;
  const ownInode = await inodeOf(path);
  const names = (await readdir(join(brick, 'krill'))).map((data) =>
    join('krill', data, pathInData),
  );
  const inodes = await Promise.all(names.map(inodeOf));
  return names.filter((name, at) => name !== path && inodes[at] === ownInode);
}
