/**
 * Sets and clears GlusterFS's marks on chosen entries of a brick. A mark is a `trusted.afr` attribute
 * that counts the changes that another brick has missed.
 */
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

/**
 * A file is addressed by its GFID, because its name may belong to another file by now. A directory is
 * addressed by its path, because its GFID link is a symlink, and `brick` is a mount that follows none.
 */
const targetOf = ({ path, gfid, isDirectory }: EntryName): string =>
  isDirectory ? path : gfidLinkOf('', gfid);

/** The new marks are durable before any is cleared. An entry that is gone needs none. */
export async function changeMarks(brick: string, changes: readonly MarkChange[]): Promise<void> {
  const changesWithMarks = changes.filter(({ set }) => set.length > 0);
  for (const { entry } of changesWithMarks)
    await writeFile(join(indexOf(brick, 'xattrop'), entry.gfid), '');
  await writeMarks(
    brick,
    changesWithMarks.flatMap(({ entry, set }) =>
      set.map((id) => [targetOf(entry), id, entry.isDirectory ? pendingDirectory : pendingFile]),
    ),
  );
  const listedMarks = changes.flatMap(({ entry, clear }) =>
    Object.entries(clear).map(([key, hex]) => [targetOf(entry), key, hex] as const),
  );
  const targets = new Set(listedMarks.map(([target]) => target));
  const dump = `xargs -0r getfattr -h -d -e hex -m '^trusted\\.afr\\.' --`;
  const currentMarks = new Set(
    parseGetfattr(await runIn(brick, dump, [...targets].join('\0'))).map(
      ({ path, name, hex }) => `${path} ${name} ${hex}`,
    ),
  );
  await writeMarks(
    brick,
    listedMarks
      .filter(([target, key, hex]) => currentMarks.has(`${target} trusted.afr.${key} ${hex}`))
      .map(([target, key]) => [target, key, nothingPending]),
  );
}

async function writeMarks(
  brick: string,
  marks: readonly (readonly [target: string, key: string, hex: string])[],
): Promise<void> {
  if (marks.length === 0) return;
  const dump = marks.map(
    ([target, key, hex]) => `# file: ${target}\ntrusted.afr.${key}=0x${hex}\n\n`,
  );
  await runIn(brick, 'setfattr -h --restore=-', dump.join(''));
  await syncFileSystem(brick);
}

async function runIn(brick: string, command: string, input: string): Promise<string> {
  // setfattr exits with 1, and xargs with 123, if an entry is gone. stderr shows any other failure.
  const options = { input, accept: [1, 123], timeoutMs: 5 * minuteMs };
  const argv = ['sh', '-c', `cd "$1" && ${command}`, 'sh', brick] as const;
  const { stdout, stderr } = await runCommand(argv, options);
  const failure = stderr.split('\n').find((line) => /\S/.test(line) && !/No such file/.test(line));
  if (failure !== undefined) throw new Error(`the marks cannot be changed: ${failure}`);
  return stdout;
}
