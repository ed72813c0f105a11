/** Sets and clears GlusterFS's marks on chosen entries of a brick. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { minuteMs } from '@krillmanager/core';
import { runCommand, syncFileSystem } from '@krillmanager/host';
import { gfidLinkOf, indexOf } from './brick-layout.ts';
import { parseGetfattr } from './parse-getfattr.ts';

interface EntryName {
  readonly path: string;
  readonly gfid: string;
  readonly isDirectory: boolean;
}

export interface MarkChange {
  readonly entry: EntryName;
  /** The ids of the bricks that have to be healed from this one. */
  readonly set: readonly string[];
  /** Marks as in a listing. One that has changed since then stays: it records a later write. */
  readonly clear: Readonly<Record<string, string>>;
}

/** The counters of data, metadata and names. On a directory, the first demands a heal of all its names. */
const pendingDirectory = '000000010000000100000001';
const pendingFile = '000000010000000100000000';
const nothingPending = '0'.repeat(24);

/** A file's name may belong to another file by now. The link of a directory cannot be followed in a view. */
const placeOf = ({ path, gfid, isDirectory }: EntryName): string =>
  isDirectory ? path : gfidLinkOf('', gfid);

/** The new marks are durable before any is cleared. An entry that is gone needs none. */
export async function changeMarks(brick: string, changes: readonly MarkChange[]): Promise<void> {
  const marked = changes.filter(({ set }) => set.length > 0);
  for (const { entry } of marked) await writeFile(join(indexOf(brick, 'xattrop'), entry.gfid), '');
  await writeMarks(
    brick,
    marked.flatMap(({ entry, set }) =>
      set.map((id) => [placeOf(entry), id, entry.isDirectory ? pendingDirectory : pendingFile]),
    ),
  );
  const listedMarks = changes.flatMap(({ entry, clear }) =>
    Object.entries(clear).map(([key, hex]) => [placeOf(entry), key, hex] as const),
  );
  const places = new Set(listedMarks.map(([place]) => place));
  const dump = `xargs -0r getfattr -h -d -e hex -m '^trusted\\.afr\\.' --`;
  const currentMarks = new Set(
    parseGetfattr(await runIn(brick, dump, [...places].join('\0'))).map(
      ({ path, name, hex }) => `${path} ${name} ${hex}`,
    ),
  );
  await writeMarks(
    brick,
    listedMarks
      .filter(([place, key, hex]) => currentMarks.has(`${place} trusted.afr.${key} ${hex}`))
      .map(([place, key]) => [place, key, nothingPending]),
  );
}

async function writeMarks(
  brick: string,
  marks: readonly (readonly [place: string, key: string, hex: string])[],
): Promise<void> {
  if (marks.length === 0) return;
  const dump = marks.map(
    ([place, key, hex]) => `# file: ${place}\ntrusted.afr.${key}=0x${hex}\n\n`,
  );
  await runIn(brick, 'setfattr -h --restore=-', dump.join(''));
  await syncFileSystem(brick);
}

async function runIn(brick: string, command: string, input: string): Promise<string> {
  const options = { input, accept: [1, 123], timeoutMs: 5 * minuteMs };
  const argv = ['sh', '-c', `cd "$1" && ${command}`, 'sh', brick] as const;
  const { stdout, stderr } = await runCommand(argv, options);
  const failure = stderr.split('\n').find((line) => /\S/.test(line) && !/No such file/.test(line));
  if (failure !== undefined) throw new Error(`the marks cannot be changed: ${failure}`);
  return stdout;
}
