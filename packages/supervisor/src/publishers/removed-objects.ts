import { createHash } from 'node:crypto';
import { mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { dayMs, field, mebibyte, type RecordOf, recordOf } from '@krillmanager/core';
import { createAnew, orWhenMissing, readText, writeDurably } from '@krillmanager/host';
import type { RepositoryStats } from '@krillmanager/krill-api';
import type { OpenSnapshot } from '@krillmanager/krill-data';
import type { RefusedObjects } from './find-refused.ts';

/** The last removal of one publisher's objects. */
export type Removal = RecordOf<typeof removalSchema>;
const removalSchema = recordOf(() => ({
  publisher: field.text,
  uri: field.text,
  why: field.text,
  atMs: field.number,
  /** The number of objects. */
  removed: field.number,
  /** The path of their copy, below the directory of all copies. */
  copy: field.text,
}));

const recordName = 'last.json';
/**
 * A publisher that keeps publishing such objects must not fill the volume with copies. Its newest copy
 * always stays.
 */
const keptBytes = 256 * mebibyte;
const keptCount = 100;
const keptMs = 90 * dayMs;

/** A safe directory name. A handle may contain slashes but no plus sign, so "a/b" becomes "a+b". */
const directoryOf = (publisher: string): string => publisher.replaceAll(/[/\\.]|^$/g, '+');

/** Copies the objects that are about to be removed, durably. Equal copies are one file. */
export async function keepCopy(
  directory: string,
  snapshot: OpenSnapshot,
  { publisher, uri, why, lost }: RefusedObjects,
  signal: AbortSignal,
): Promise<Removal> {
  const name = directoryOf(publisher);
  const publisherDirectory = join(directory, name);
  await mkdir(publisherDirectory, { recursive: true });
  const temporaryPath = join(publisherDirectory, 'copy.new');
  const hash = createHash('sha256');
  await using file = await createAnew(temporaryPath, 0o644);
  // Each write waits for all bricks, so they are few and large.
  let chunks: Buffer[] = [];
  let bytes = 0;
  for (const object of lost) {
    for await (const chunk of snapshot.read({ start: object.start, end: object.end + 1 })) {
      hash.update(chunk);
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes < mebibyte) continue;
      await file.appendFile(Buffer.concat(chunks));
      [chunks, bytes] = [[], 0];
    }
  }
  await file.appendFile(Buffer.concat(chunks));
  await file.sync();
  signal.throwIfAborted();
  const copy = join(name, `${hash.digest('hex').slice(0, 16)}.xml`);
  await rename(temporaryPath, join(directory, copy));
  await file.sync();
  await dropOldCopies(publisherDirectory, join(directory, copy));
  return { publisher, uri, why, atMs: Date.now(), removed: lost.length, copy };
}

async function dropOldCopies(publisherDirectory: string, newest: string): Promise<void> {
  const names = (await readdir(publisherDirectory)).filter((name) => name.endsWith('.xml'));
  const paths = names.map((name) => join(publisherDirectory, name));
  const copies = await Promise.all(paths.map(async (path) => ({ path, ...(await stat(path)) })));
  copies.sort((a, b) => b.mtimeMs - a.mtimeMs);
  let bytes = 0;
  for (const [index, { path, size }] of copies.entries()) {
    bytes += size;
    if (path !== newest && (bytes > keptBytes || index >= keptCount)) await rm(path);
  }
}

export const recordRemoval = (directory: string, removal: Removal, signal: AbortSignal) =>
  writeDurably(join(directory, removal.copy, '..', recordName), JSON.stringify(removal), {
    mode: 0o644,
    signal,
  });

/** The operator may delete any of the files. A damaged record hides only itself. */
export async function readRemovals(directory: string): Promise<readonly Removal[]> {
  const records: unknown[] = [];
  for (const name of await orWhenMissing([], readdir(directory))) {
    const text = readText(join(directory, name, recordName));
    records.push(await text.then(JSON.parse).catch(() => null));
  }
  return records.flatMap((record) => removalSchema.parse(record) ?? []);
}

/** Deletes the old copies of publishers that Krill no longer has. */
export async function dropFormerPublishers(
  directory: string,
  removals: readonly Removal[],
  { publishers }: RepositoryStats,
): Promise<void> {
  for (const { publisher, atMs } of removals) {
    if (Object.hasOwn(publishers, publisher) || Date.now() - atMs < keptMs) continue;
    await rm(join(directory, directoryOf(publisher)), { recursive: true, force: true });
  }
}
