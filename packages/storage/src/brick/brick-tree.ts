/**
 * All entries of one brick, read from the brick's own disk. A mark is one of GlusterFS's `trusted.afr`
 * attributes: it counts the changes of an entry that another brick has missed.
 */
import { dirname } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { onVolume, paths, type RecordSchema } from '@krillmanager/core';
import { parseLine } from '../volume/volume-child.ts';
import { completeFileOf, indexOf, stampsFileOf, uuidOf } from './brick-layout.ts';
import {
  firstGeneration,
  type Generation,
  generationFileOf,
  generationSchema,
} from './generation.ts';
import { getfattrParser, isGfid } from './parse-getfattr.ts';
import {
  noRepairRecord,
  type RepairRecord,
  repairRecordFileOf,
  repairRecordSchema,
} from './repair-record.ts';
import { runListing } from './run-listing.ts';
import { type StampsByNode, stampsSchema } from './stamps.ts';

export interface Entry {
  readonly gfid: string;
  readonly isDirectory: boolean;
  /** "MODE:UID:GID", with the mode in octal. */
  readonly rights: string;
  readonly size: number;
  readonly modifiedMs: number;
  /** Only of regular files, and not of Krill's old commands. */
  readonly hash?: string;
  /**
   * The counters of the marks that are not zero, in hex. The key is the id of a brick that lacks
   * changes of this entry, or `dirty` if a change has begun and not ended.
   */
  readonly marks: Readonly<Record<string, string>>;
}

/** By their paths in the brick. Its root is ".". */
export type Entries = ReadonlyMap<string, Entry>;

export interface BrickTree {
  readonly entries: Entries;
  /**
   * Names that were made or deleted through the volume, while another brick missed that. It has only
   * those of `indexedDirectories`, and may be incomplete where a full heal is due.
   */
  readonly changedPaths: ReadonlySet<string>;
  /** Its first heal had finished when the listing began. */
  readonly isComplete: boolean;
  readonly uptimeMs: number;
  /** By that server's clock, as are the times of its entries. */
  readonly bootMs: number;
  /** These three are the brick's own records. */
  readonly stamps: StampsByNode;
  readonly record: RepairRecord;
  readonly generation: Generation;
}

/** The indexes of other directories decide nothing, and have a name for each temporary file. */
export const indexedDirectories: readonly string[] = [
  onVolume.krillCas,
  onVolume.krillObjects,
  onVolume.krillGuard,
  dirname(onVolume.krillKey),
];

/** On a directory, the first counter of a mark demands a heal of all its names. */
export const awaitsFullHeal = (marks: Entry['marks']): boolean =>
  Object.values(marks).some((hex) => !hex.startsWith('00000000'));

/**
 * The marks are read first, so no mark is newer than the names and contents that it is compared with.
 * An entry may vanish meanwhile. Any other error leaves out the last line. The uptime is that of the
 * first process, which also holds in a container. The output has the lines "server" (clock and uptime), "complete",
 * "stored" (a record), getfattr's dump, "changed" (an indexed name), "entry" (from find), sha256sum's hashes, and "end".
 */
const listScript = `export LC_ALL=C
  each() { find . '(' -path './.glusterfs*' -o -name '*[\\\\
]*' ')' -prune -o $only "$@"; }
  only=$1
  echo "server $(date +%s) $(cut -d' ' -f1 /proc/uptime) $(sed 's/.*) //' /proc/1/stat | cut -d' ' -f20)"
  [ ! -e ${completeFileOf('.')} ] || echo complete
  for file in ${[stampsFileOf, repairRecordFileOf, generationFileOf].map((of) => of('.')).join(' ')}; do
    echo "stored $file $(tr -d '\\n' <$file)"
  done
  { {
    each -print0 | xargs -0r getfattr -h -d -e hex -m '^trusted\\.(gfid$|afr\\.)' --
    [ -n "$only" ] || for directory in ${indexedDirectories.join(' ')}; do
      gfid=$(getfattr -h -n trusted.gfid -e hex $directory |
        sed -En 's/^trusted.gfid=0x(.{8})(.{4})(.{4})(.{4})/\\1-\\2-\\3-\\4-/p')
      find ${indexOf('.', 'entry-changes')}/\${gfid:-none} -type f ! -name '*[\\\\
]*' -printf "changed $directory/%f\\n"
    done
    each -printf 'entry %y %m:%U:%G %s %T@ %p\\n'
    each -type f '(' ! -name 'command-*.json' -o -ctime -7 ')' -print0 | xargs -0r sha256sum --
  } 2>&1 >&3 | grep -v 'No such file or directory$' >/dev/null; } 3>&1 || echo end`;

/** As text for `parseTree`. Names with a backslash or a line break are left out: the product makes none. */
export function listTree(onlyDirectories: boolean, brick: string = paths.brick): Readable {
  return runListing(brick, listScript, [onlyDirectories ? '-type d' : '']);
}

const ticksPerSecond = 100;

/**
 * An entry without a GFID does not belong to the volume, or was being created. It is left out.
 * @throws Error if the text ends early, because all other entries would seem to be missing
 */
export async function parseTree(text: Readable): Promise<BrickTree> {
  const gfids = new Map<string, string>();
  const marks = new Map<string, Entry['marks']>();
  const entries = new Map<string, Entry>();
  const changedPaths = new Set<string>();
  const storedValues = new Map<string, unknown>();
  const parseAttribute = getfattrParser();
  let [line, uptimeMs, bootMs] = ['', Number.NaN, Number.NaN];
  let isComplete = false;
  for await (line of createInterface({ input: text })) {
    isComplete ||= line === 'complete';
    const [, now, uptime, startTicks] = /^server (\d+) ([\d.]+) (\d+)$/.exec(line) ?? [];
    if (now !== undefined) {
      uptimeMs = 1000 * (Number(uptime) - Number(startTicks) / ticksPerSecond);
      bootMs = 1000 * Number(now) - uptimeMs;
    }
    const [, storedFile, json = ''] = /^stored (\S+) (.+)$/.exec(line) ?? [];
    if (storedFile !== undefined) storedValues.set(storedFile, parseLine(json));
    if (line.startsWith('changed ')) changedPaths.add(line.slice('changed '.length));
    const attribute = parseAttribute(line);
    if (attribute && isGfid(attribute)) gfids.set(attribute.path, uuidOf(attribute.hex));
    else if (attribute && /[^0]/.test(attribute.hex)) {
      const key = attribute.name.replace('trusted.afr.', '');
      marks.set(attribute.path, { ...marks.get(attribute.path), [key]: attribute.hex });
    }
    const [, type, rights = '', size, modified, path = ''] =
      /^entry (\w) ([\d:]+) (\d+) (-?[\d.]+) (?:\.\/)?(.+)$/s.exec(line) ?? [];
    const gfid = gfids.get(path);
    if (gfid !== undefined)
      entries.set(path, {
        gfid,
        isDirectory: type === 'd',
        rights,
        size: type === 'd' ? 0 : Number(size),
        modifiedMs: 1000 * Number(modified),
        marks: marks.get(path) ?? {},
      });
    const [, hash = '', hashedPath = ''] = /^(\w{64}) {2}\.\/(.+)$/s.exec(line) ?? [];
    const file = entries.get(hashedPath);
    if (file !== undefined) entries.set(hashedPath, { ...file, hash });
  }
  if (line !== 'end' || Number.isNaN(bootMs) || !entries.has('.'))
    throw new Error('the list of its files is not complete');
  const stored = <T>(file: string, schema: RecordSchema<T>, otherwise: T): T =>
    schema.parse(storedValues.get(file)) ?? otherwise;
  return {
    entries,
    changedPaths,
    isComplete,
    uptimeMs,
    bootMs,
    stamps: stored(stampsFileOf('.'), stampsSchema, {}),
    record: stored(repairRecordFileOf('.'), repairRecordSchema, noRepairRecord),
    generation: stored(generationFileOf('.'), generationSchema, firstGeneration),
  };
}
