import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { mebibyte } from '@krillmanager/core';
import { orWhenMissing, writeDurably } from '@krillmanager/host';
import { layout } from '../layout.ts';

/** The path in krill.conf. Krill writes its repository below it. */
const usualRepository = '/var/krill/data/repo';
/** Paths in Krill 0.16's record of its publications: two near its beginning, one near its end. */
const paths = /("(?:rrdp_base_dir|rrdp_archive_dir|rsync_dir)": )"([^"]*)\/(\w+)"/g;
const edgeBytes = 4096;

/**
 * Krill stores the paths of its repository in its data. Data from a Krill with other paths would be
 * published where no service reads it. Call it only with the locks held, before Krill starts.
 * @param signal if aborted, the record stays unchanged
 * @returns the former path of the repository; null if it is correct, or if there is no repository
 */
export async function adoptRepository(
  data: string,
  signal: AbortSignal,
  repository = usualRepository,
): Promise<string | null> {
  const file = join(data, layout.repository, 'snapshot.json');
  const head = await orWhenMissing('', readPart(file, 0, edgeBytes));
  const storedPath = [...head.matchAll(paths)][0]?.[2];
  if (storedPath === undefined || storedPath.replaceAll(/\/+/g, '/') === repository) return null;
  await writeDurably(file, withPathsOf(repository, file), { mode: 0o600, signal });
  return storedPath;
}

/** A stream, because the file may have gigabytes. */
async function* withPathsOf(repository: string, file: string): AsyncIterable<Buffer> {
  const adopt = (part: string) =>
    Buffer.from(part.replaceAll(paths, `$1"${repository}/$3"`), 'latin1');
  const { size } = await stat(file);
  const tailStart = size > 2 * edgeBytes ? size - edgeBytes : 0;
  if (tailStart > 0) {
    yield adopt(await readPart(file, 0, edgeBytes));
    yield* streamPart(file, edgeBytes, tailStart);
  }
  yield adopt(await readPart(file, tailStart, size));
}

const streamPart = (file: string, start: number, end: number) =>
  createReadStream(file, { start, end: end - 1, highWaterMark: mebibyte });

const readPart = async (file: string, start: number, end: number): Promise<string> =>
  (await buffer(streamPart(file, start, end))).toString('latin1');
