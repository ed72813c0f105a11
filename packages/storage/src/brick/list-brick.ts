/**
 * Lists a brick from its own disk, as text for `parse-listing.ts`. Agents send that text to each other.
 * A mark is a `trusted.afr` attribute: it counts the changes of an entry that another brick has missed.
 *
 * Invariant: the last line is "end" only if the listing is complete. Otherwise the rest would seem to be deleted.
 */
import { normalize } from 'node:path';
import type { Readable } from 'node:stream';
import { paths } from '@krillmanager/core';
import { completeFileOf, indexOf, stampsFileOf } from './brick-layout.ts';
import { indexedDirectories } from './brick-tree.ts';
import { generationFileOf } from './generation.ts';
import { repairRecordFileOf } from './repair-record.ts';
import { runListing } from './run-listing.ts';

/** Without any field, a listing has the whole brick. */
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
const chooseShare = `awk -v share="$share" 'share != "" && match($0, /\\/command-[0-9]+[.]json$/) {
  ca = substr($0, 1, RSTART); number = substr($0, RSTART + 9) + 0
  if (number > last[ca]) last[ca] = number
  if (number % ${historyShares} != share) { cas[NR] = ca; numbers[NR] = number; next }
}
{ print }
END { for (at in cas) if (numbers[at] > last[cas[at]] - ${recentCommandCount}) print cas[at] "command-" numbers[at] ".json" }'`;

/** Names with a backslash or a line break are left out: the product makes none. */
const findEach = `find "$@" '(' -path './.glusterfs*' -o -name '*[\\\\\n]*' ')' -prune -o`;
const forEach = "xargs -rd '\\n'";

/** The lines "server" (clock, uptime, and the start of process 1, for a container), "complete" and "stored". */
const records = `echo "server $(date +%s) $(cut -d' ' -f1 /proc/uptime) $(sed 's/.*) //' /proc/1/stat | cut -d' ' -f20)"
  [ ! -e ${completeFileOf('.')} ] || echo complete
  for file in ${[stampsFileOf, repairRecordFileOf, generationFileOf].map((of) => of('.')).join(' ')}; do
    echo "stored $file $(tr -d '\\n' <$file)"
  done`;

/** The lines "changed": the names in GlusterFS's index. */
const changedNames = `for directory in ${indexedDirectories.join(' ')}; do
    gfid=$(getfattr -h -n trusted.gfid -e hex $directory |
      sed -En 's/^trusted.gfid=0x(.{8})(.{4})(.{4})(.{4})/\\1-\\2-\\3-\\4-/p')
    find ${indexOf('.', 'entry-changes')}/\${gfid:-none} -type f ! -name '*[\\\\\n]*' -printf "changed $directory/%f\\n"
  done`;

const marksOf = (type: string): string =>
  `${findEach} ${type} -print | ${forEach} getfattr -h -d -e hex -m '^trusted\\.(gfid$|afr\\.)' --`;
const entriesOf = (type: string): string =>
  `${findEach} ${type} -printf 'entry %y %m:%U:%G %s %T@ %p\\n'`;
const recentHashes = `${findEach} -type f '(' ! -name 'command-*.json' -o -ctime -7 ')' -print | ${forEach} sha256sum --`;

/** An entry may vanish meanwhile. Any other error fails the listing, because a missing name can be deleted. */
const strictly = (...steps: readonly string[]): string => `${records}
  { { ${steps.join('\n')}
  } 2>&1 >&3 | grep -v 'No such file or directory$' >/dev/null; } 3>&1 || echo end`;

/** The marks come first, so that no mark is newer than the names and contents that it is compared with. */
const scripts = {
  /** The GFID and the hash of each file. One that its disk cannot read lacks a line, and so gets repaired. */
  files: `${findEach} -type f -print | ${chooseShare} |
    ${forEach} sh -c 'getfattr -h -n trusted.gfid -e hex -- "$@"; sha256sum -- "$@"; true' sh && echo end`,
  directories: strictly(marksOf('-type d'), entriesOf('-type d')),
  tree: strictly(marksOf(''), changedNames, entriesOf(''), recentHashes),
};

export function requireOnVolume(path: string): void {
  if (normalize(`/${path}`) !== `/${path}` || path.startsWith('.glusterfs'))
    throw new Error(`"${path}" is no file of the volume`);
}

export function listBrick(
  kind: keyof typeof scripts,
  { only, share }: ListingScope = {},
  brick: string = paths.brick,
): Readable {
  only?.forEach(requireOnVolume);
  const startPaths = only?.map((path) => `./${path}`) ?? ['.'];
  const script = `export LC_ALL=C; share=$1; shift\n${scripts[kind]}`;
  return runListing(brick, script, [String(share ?? ''), ...startPaths]);
}
