import { readFile, rename, rm, writeFile } from 'node:fs/promises';
import { deserialize, serialize } from 'node:v8';
import type { Answers } from './published-files.ts';

/** Keeps the answers of other repositories, so that not each of our serials is a request to an RIR. */
export interface FetchCache {
  readonly file: string;
  /** Answers from before this time are not used. */
  readonly sinceMs: number;
}

/** All answers expire together, because a chain from two moments may not fit together. */
export async function withCache<T>(
  cache: FetchCache | undefined,
  nowMs: number,
  use: (answers: Answers) => Promise<T>,
): Promise<T> {
  if (cache === undefined) return use(new Map());
  const storedEntry = await readFile(cache.file)
    .then(deserialize)
    .catch(() => null);
  const isFresh = storedEntry?.atMs >= cache.sinceMs && storedEntry.atMs <= nowMs;
  const entry: { atMs: number; answers: Answers } = isFresh
    ? storedEntry
    : { atMs: nowMs, answers: new Map() };
  const initialSize = entry.answers.size;
  try {
    return await use(entry.answers);
  } finally {
    if (entry.answers.size > initialSize) await trySave(cache.file, serialize(entry));
  }
}

/** A full disk must not cost the result of the audit. */
async function trySave(file: string, content: Buffer): Promise<void> {
  const temporaryFile = `${file}.${process.pid}`;
  await writeFile(temporaryFile, content)
    .then(() => rename(temporaryFile, file))
    .catch(() => rm(temporaryFile, { force: true }));
}
