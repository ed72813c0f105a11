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
  const stored = await readFile(cache.file)
    .then(deserialize)
    .catch(() => null);
  const isFresh = stored?.atMs >= cache.sinceMs && stored.atMs <= nowMs;
  const kept: { atMs: number; answers: Answers } = isFresh
    ? stored
    : { atMs: nowMs, answers: new Map() };
  const known = kept.answers.size;
  try {
    return await use(kept.answers);
  } finally {
    if (kept.answers.size > known) await store(cache.file, serialize(kept));
  }
}

/** A full disk must not cost the result of the audit. */
async function store(file: string, content: Buffer): Promise<void> {
  const next = `${file}.${process.pid}`;
  await writeFile(next, content)
    .then(() => rename(next, file))
    .catch(() => rm(next, { force: true }));
}
