import { hash } from 'node:crypto';
import { readFileSync, statSync, unlinkSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { hourMs, onVolume } from '@krillmanager/core';
import { explainFullDisk, hashFile, orWhenMissing, writeArchivePart } from '@krillmanager/host';
import { listOldHistory } from '@krillmanager/krill-data';
import { volumePart } from './backup-list.ts';

/**
 * A part is a compressed piece of a tar archive. Fewer than `least` commands get none. Deleting a CA invalidates each
 * part with its commands, so `most` limits what must be packed again.
 */
const commandsInPart = { least: 1000, most: 10_000 };

/** The record `HASH.json` of the part `HASH.tgz`. The hash is that of the record. */
interface PartRecord {
  readonly sha256: string;
  /** The path below Krill's data, the file's inode, size and mtime in the brick, and its SHA-256. */
  readonly files: readonly (readonly [path: string, fingerprint: string, sha256: string])[];
}

const inArchive = (path: string): string => `${volumePart}/${onVolume.krillData}/${path}`;

/**
 * Caches Krill's old command files as compressed archive parts. A stored command never changes, so it
 * is read, checked and compressed once, and each later backup appends these parts unchanged. The cache
 * may be deleted at any time.
 * @param data Krill's data in this server's brick
 */
export async function openPackedHistory(cache: string, data: string) {
  const parts = new Map<string, PartRecord>();
  const packed = new Set<string>();
  const add = (name: string, record: PartRecord): void => {
    parts.set(name, record);
    for (const [path] of record.files) packed.add(path);
  };
  const fingerprintOf = (path: string): string => {
    const stats = statSync(`${data}/${path}`, { throwIfNoEntry: false });
    return `${stats?.ino} ${stats?.size} ${stats?.mtimeMs}`;
  };
  const isCurrent = ({ files }: PartRecord): boolean =>
    files.every(([path, fingerprint]) => fingerprintOf(path) === fingerprint);
  const partFile = (name: string): string => join(cache, `${name}.tgz`);

  const names = await orWhenMissing([], readdir(cache));
  // Old commands are those before their CA's snapshot. A restore may move it back, and later ones must then be read.
  const oldHistory = new Set(names.length === 0 ? [] : await listOldHistory(data));
  for (const name of names.flatMap((each) => /^(\w{64})\.json$/.exec(each)?.[1] ?? [])) {
    const record = await readPart(cache, name);
    // Two backups at the same time may have packed the same commands.
    if (
      record &&
      isCurrent(record) &&
      record.files.every(([path]) => oldHistory.has(path) && !packed.has(path))
    )
      add(name, record);
  }
  for (const name of names.filter((each) => !parts.has(each.replace(/\..*/, '')))) {
    // Delete an unused file only after an hour, because another backup may be writing or reading it.
    const madeMs = statSync(join(cache, name), { throwIfNoEntry: false })?.mtimeMs ?? 0;
    if (Date.now() - madeMs > hourMs) await rm(join(cache, name), { force: true });
  }

  const pack = async (content: string, paths: readonly string[]): Promise<void> => {
    const files = paths.flatMap((path): PartRecord['files'] => {
      const fingerprint = fingerprintOf(path);
      const copy = readFileSync(join(content, inArchive(path)));
      // A restore may have replaced the data since the copy.
      return copy.equals(readFileSync(join(data, path)))
        ? [[path, fingerprint, hash('sha256', copy)]]
        : [];
    });
    const part = join(cache, `${process.pid}.new`);
    await mkdir(cache, { recursive: true, mode: 0o700 });
    const members = files.map(([path]) => inArchive(path));
    await writeArchivePart(part, content, members);
    const record = { sha256: await hashFile(part), files };
    const text = JSON.stringify(record);
    const name = hash('sha256', text);
    await rename(part, partFile(name));
    await writeFile(join(cache, `${name}.json`), text, { mode: 0o600 });
    add(name, record);
    for (const member of members) unlinkSync(join(content, member));
  };

  return {
    /** Paths below Krill's data. The export leaves them out. */
    packed: packed as ReadonlySet<string>,
    /**
     * Moves more old commands from the checked content of a backup to the cache.
     * @returns the parts, and the SHA-256 of their files by their paths in the archive
     * @throws Error if the packed commands are not those of this content
     */
    complete: async (content: string) => {
      if (![...parts.values()].every(isCurrent))
        throw new Error("Krill's history has changed meanwhile");
      const unpackedPaths = await listOldHistory(join(content, inArchive('')));
      for (let at = 0; unpackedPaths.length - at >= commandsInPart.least; at += commandsInPart.most)
        await pack(content, unpackedPaths.slice(at, at + commandsInPart.most)).catch(
          explainFullDisk(cache, "Krill's packed history"),
        );
      const files = [...parts.values()].flatMap((part) => part.files);
      return {
        parts: [...parts.keys()].map(partFile),
        hashes: Object.fromEntries(files.map(([path, , sha256]) => [inArchive(path), sha256])),
      };
    },
  };
}

export type PackedHistory = Awaited<ReturnType<typeof openPackedHistory>>;

/** Null if one of its two files is missing or corrupt. */
async function readPart(cache: string, name: string): Promise<PartRecord | null> {
  try {
    const text = await readFile(join(cache, `${name}.json`), 'utf8');
    if (hash('sha256', text) !== name) return null;
    const record = JSON.parse(text) as PartRecord;
    return record.sha256 === (await hashFile(join(cache, `${name}.tgz`))) ? record : null;
  } catch {
    return null;
  }
}
