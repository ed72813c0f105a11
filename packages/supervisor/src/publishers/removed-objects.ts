import { createHash } from 'node:crypto';
import { mkdir, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { dayMs, field, mebibyte, type RecordOf, recordOf } from '@krillmanager/core';
import { orWhenMissing, readText, writeDurably } from '@krillmanager/host';
import type { OpenSnapshot } from '@krillmanager/krill-data';
import type { RefusedObjects } from './find-refused.ts';

/** The last removal of one publisher's objects. */
export type Removal = RecordOf<typeof isRemoval>;
const isRemoval = recordOf(() => ({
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
/** A publisher that goes on must not fill the volume with copies. Its newest one always stays. */
const keptBytes = 256 * mebibyte;
const keptCount = 100;
const keptMs = 90 * dayMs;

/** A handle may contain slashes, and no plus sign. */
const directoryOf = (publisher: string): string => publisher.replaceAll(/[/\\.]|^$/g, '+');

/** Copies the objects that are about to be removed, durably. Equal copies are one file. */
export async function keepCopy(
  directory: string,
  snapshot: OpenSnapshot,
  { publisher, uri, why, lost }: RefusedObjects,
  signal: AbortSignal,
): Promise<Removal> {
  const name = directoryOf(publisher);
  const own = join(directory, name);
  await mkdir(own, { recursive: true });
  const temporary = join(own, 'copy.new');
  const hash = createHash('sha256');
  await using file = await open(temporary, 'w', 0o644);
  // Each write waits for all bricks, so they are few and large.
  let parts: Buffer[] = [];
  let bytes = 0;
  for (const object of lost) {
    for await (const part of snapshot.read({ start: object.start, end: object.end + 1 })) {
      hash.update(part);
      parts.push(part);
      bytes += part.length;
      if (bytes < mebibyte) continue;
      await file.appendFile(Buffer.concat(parts));
      [parts, bytes] = [[], 0];
    }
  }
  await file.appendFile(Buffer.concat(parts));
  await file.sync();
  signal.throwIfAborted();
  const copy = join(name, `${hash.digest('hex').slice(0, 16)}.xml`);
  await rename(temporary, join(directory, copy));
  await file.sync();
  await dropOldCopies(own, join(directory, copy));
  return { publisher, uri, why, atMs: Date.now(), removed: lost.length, copy };
}

async function dropOldCopies(own: string, newest: string): Promise<void> {
  const paths = (await readdir(own)).filter((name) => name.endsWith('.xml'));
  const copies = await Promise.all(
    paths.map(async (name) => ({ path: join(own, name), ...(await stat(join(own, name))) })),
  );
  let bytes = 0;
  for (const [at, { path, size }] of copies.toSorted((a, b) => b.mtimeMs - a.mtimeMs).entries()) {
    bytes += size;
    if (path !== newest && (bytes > keptBytes || at >= keptCount)) await rm(path);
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
  return records.filter(isRemoval);
}

/** Deletes the old copies of publishers that Krill no longer has. */
export async function dropFormerPublishers(
  directory: string,
  removals: readonly Removal[],
  current: object,
): Promise<void> {
  for (const { publisher, atMs } of removals) {
    if (Object.hasOwn(current, publisher) || Date.now() - atMs < keptMs) continue;
    await rm(join(directory, directoryOf(publisher)), { recursive: true, force: true });
  }
}
