import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough, Readable, type Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { UserError } from '@krillmanager/core';
import { runTar } from '@krillmanager/host';
import { changedFiles } from './changed-files.ts';

/** The last file of an export. It lists all files that belong to it. */
export const exportList = 'copy.json';

export interface ExportList {
  /** Paths below Krill's data directory. Other files of the export were removed meanwhile. */
  readonly files: readonly string[];
  /** How long Krill was frozen. */
  readonly stoodStillMs: number;
}

/** Freezes Krill until `release`, which returns false if Krill was resumed earlier. */
export type Freeze = () => Promise<{ readonly release: () => boolean }>;

/**
 * Writes an export of Krill's data, as of one moment: tar archives, one after the other. A later file
 * replaces an earlier one. Krill works while most of its files are read. It is frozen only while the
 * last changes are read.
 */
export async function writeExport(data: string, freeze: Freeze, to: Writable): Promise<ExportList> {
  const { scan, send } = changesOf(data, to);
  // The second scan finds what changed during the long first one.
  for (const _ of ['all files', 'changed files']) await send((await scan()).changed);
  const { last, ...list } = await readLastChanges(data, scan, freeze);
  await pipeline(last, to, { end: false });
  await writeList(list, to);
  return list;
}

function changesOf(data: string, to: Writable, skipped?: ReadonlySet<string>) {
  const findChanged = changedFiles(data, skipped);
  // If a read fails, tar fills the file with zeros or leaves it out. So it is read again.
  let unread: ReadonlySet<string> = new Set();
  const scan: typeof findChanged = async () => {
    const { files, changed } = await findChanged();
    const retries = files.filter((file) => unread.has(file));
    return { files, changed: [...new Set([...changed, ...retries])] };
  };
  const send = async (files: readonly string[]): Promise<void> => {
    unread = await archive(data, files, (tar) => pipeline(tar, to, { end: false }), whileKrillRuns);
  };
  return { scan, send };
}

const maxChecks = 100;

/**
 * Like `writeExport`, but for a local disk, where a scan is quick. Krill is not frozen: the export is complete once
 * two scans in a row find the same. The stream fails if Krill is never idle that long.
 * @param skipped files that the reader has already
 */
export function exportAtQuietMoment(data: string, skipped?: ReadonlySet<string>): Readable {
  const to = new PassThrough();
  const { scan, send } = changesOf(data, to, skipped);
  const write = async (): Promise<void> => {
    let previousCount = -1;
    for (let polls = 0; polls < maxChecks; polls += 1) {
      const { files, changed } = await scan();
      if (changed.length === 0 && files.length === previousCount)
        return writeList({ files, stoodStillMs: 0 }, to);
      previousCount = files.length;
      if (changed.length > 0) await send(changed);
    }
    throw new Error("Krill's data changes all the time");
  };
  // Each archive adds its listeners.
  to.setMaxListeners(0);
  write().then(
    () => to.end(),
    (error: Error) => to.destroy(error),
  );
  return to;
}

/** The last changes are kept in memory, because a slow reader must not keep Krill waiting. */
async function readLastChanges(
  data: string,
  scan: ReturnType<typeof changedFiles>,
  freeze: Freeze,
) {
  const startedAt = performance.now();
  const { release } = await freeze();
  let wasFrozen = false;
  const last: Buffer[] = [];
  const files = await (async () => {
    try {
      const found = await scan();
      await archive(data, found.changed, async (tar) => void last.push(...(await tar.toArray())));
      return found.files;
    } finally {
      wasFrozen = release();
    }
  })();
  const stoodStillMs = Math.round(performance.now() - startedAt);
  if (!wasFrozen) {
    throw new UserError(
      `the volume is slow: the last changes were not read in ${stoodStillMs} ms`,
      { hint: 'see "krillmanager status", then run the command again' },
    );
  }
  return { last, files, stoodStillMs };
}

async function writeList(list: ExportList, to: Writable): Promise<void> {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'copy-'));
  await writeFile(join(directory.path, exportList), JSON.stringify(list));
  await archive(directory.path, [exportList], (tar) => pipeline(tar, to, { end: false }));
}

/** Krill may remove or replace a file between a scan and its reading. */
const whileKrillRuns = { options: ['--ignore-failed-read'], accept: [1] };

/** @returns the files about which tar has warned */
async function archive(
  directory: string,
  names: readonly string[],
  take: (tar: Readable) => Promise<void>,
  { options, accept }: typeof whileKrillRuns = { options: [], accept: [] },
): Promise<ReadonlySet<string>> {
  const viaStdin = ['--quoting-style=literal', '--null', '--verbatim-files-from', '--files-from=-'];
  const input = Readable.from([names.map((name) => `${name}\0`).join('')]);
  // A new file may get the inode of one that tar has read. tar would store it as a link to that one.
  const create = ['--create', '--hard-dereference'];
  const argv = [...create, `--directory=${directory}`, ...options, ...viaStdin];
  const output = await runTar(argv, { input, take, accept });
  // A warning is "tar: FILE: reason".
  return new Set(output.match(/(?<=^tar: ).+?(?=: )/gm));
}
