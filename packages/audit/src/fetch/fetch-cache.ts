import { readFile, rename, rm, writeFile } from 'node:fs/promises';
import { deserialize, serialize } from 'node:v8';
import type { Answers } from './published-files.ts';

/** Caches the files that the audit fetches from other repositories, so that it rarely contacts an RIR. */
export interface FetchCache {
  readonly file: string;
  /** Answers from before this time are not used. */
  readonly sinceMs: number;
}

/**
 * Calls `use` with the cached answers by URI, and saves what it adds or replaces. All answers expire
 * together, because certificates and CRLs from different times may not form a valid chain.
 * An answer is the file's content, null if there is no such file, or the server's error.
 */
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
  const storedAnswers = new Map(entry.answers);
  try {
    return await use(entry.answers);
  } finally {
    const hasChanged = [...entry.answers].some(
      ([uri, answer]) => storedAnswers.get(uri) !== answer,
    );
    if (hasChanged) await trySave(cache.file, serialize(entry));
  }
}

/** Ignores errors, because a full disk must not fail the audit. */
async function trySave(file: string, content: Buffer): Promise<void> {
  const temporaryFile = `${file}.${process.pid}`;
  await writeFile(temporaryFile, content)
    .then(() => rename(temporaryFile, file))
    .catch(() => rm(temporaryFile, { force: true }));
}
