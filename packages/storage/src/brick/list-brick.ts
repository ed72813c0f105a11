import { normalize } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { type Listing, paths } from '@krillmanager/core';
import { getfattrParser, isGfid } from './parse-getfattr.ts';
import { runListing } from './run-listing.ts';

/** Which files a listing has. Without any field, it has all files. */
export interface ListingScope {
  /** These files and directories. */
  readonly only?: readonly string[];
  /** Of each CA's old commands, those whose number modulo `historyShares` is this. */
  readonly share?: number;
}

/** The daily comparison reads one share of Krill's old commands, so it reaches each command within this many days. */
export const historyShares = 60;
/** The comparison reads this many of each CA's last commands every day. */
const recentCommandCount = 100;

/** Chooses the commands by their names alone, so that all bricks choose the same files. */
const chooseShareAwk = `match($0, /\\/command-[0-9]+[.]json$/) {
  ca = substr($0, 1, RSTART); number = substr($0, RSTART + 9) + 0
  if (number > last[ca]) last[ca] = number
  if (number % ${historyShares} != share) { cas[NR] = ca; numbers[NR] = number; next }
}
{ print }
END { for (at in cas) if (numbers[at] > last[cas[at]] - ${recentCommandCount}) print cas[at] "command-" numbers[at] ".json" }`;

/** A file may be replaced meanwhile, or its disk may fail. The listing then lacks its line. */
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
