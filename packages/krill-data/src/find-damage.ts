/**
 * Finds the two kinds of damage that need no parsing: empty files, and gaps.
 *
 * Krill numbers the commands of each CA, signer or other entity, and the change sets of its repository. It reads them from
 * its snapshot on, and stops at the first number that is missing. So a gap loses all later changes, without an error.
 */
import { basename, dirname } from 'node:path';
import { finished } from 'node:stream/promises';
import { count } from '@krillmanager/core';
import { type Argv, streamProgram } from '@krillmanager/host';
import { recreatedDirectories, replacedAtUpgrade } from './layout.ts';

export interface Gap {
  /** The missing file, below Krill's data directory. */
  readonly file: string;
  readonly number: number;
  /** The first file after it that exists. */
  readonly next: string;
}

export interface Damage {
  /** Paths below Krill's data directory, sorted. */
  readonly emptyFiles: readonly string[];
  readonly gaps: readonly Gap[];
}

const notState = [...recreatedDirectories, replacedAtUpgrade, 'tasks'];

/** Krill reads only the commands after its last snapshot, and does not get past an empty one. */
const newestCommands = 100;

/** For a copy on a local disk. An empty key does not count, because it may be one that no CA came to use. */
export async function findDamage(data: string): Promise<Damage> {
  const emptyFiles = await listState(data, ['-empty']);
  return {
    emptyFiles: emptyFiles.filter((file) => !file.startsWith('keys/')),
    gaps: await findGaps(data, await listState(data, [])),
  };
}

/**
 * For the volume, where each file costs a round trip: it skips empty files in the older history. Unpatched Krill leaves
 * empty files after a power cut or on a full disk (docs/adr/0031).
 * @returns only what was found so far if `stopSignal` is aborted
 */
export async function findRecentDamage(data: string, stopSignal?: AbortSignal): Promise<Damage> {
  const allFiles = await listState(data, [], stopSignal);
  const gaps = await findGaps(data, allFiles, stopSignal);
  // A command's number; 0 for other files, which are always checked.
  const commandNumber = (file: string) => (file.includes('/command-') && numberOf(file)) || 0;
  const files = [...Map.groupBy(allFiles, dirname).values()].flatMap((all) => {
    const newest = all.reduce((most, file) => Math.max(most, commandNumber(file)), 0);
    return all.filter(
      (file) => commandNumber(file) === 0 || commandNumber(file) > newest - newestCommands,
    );
  });
  return { emptyFiles: await findAmong(data, files, ['-empty'], stopSignal), gaps };
}

/** Null without damage. */
export function describeDamage({ emptyFiles, gaps }: Damage): string | null {
  const subject = ([first, ...others]: readonly string[]): string =>
    others.length === 0 ? `${first} is` : `${first} and ${count(others.length, 'other file')} are`;
  if (emptyFiles.length > 0)
    return `${subject(emptyFiles)} empty, and deleting empty files does not repair it`;
  if (gaps.length === 0) return null;
  return `${subject(gaps.map(({ file }) => file))} missing, so Krill loses the later changes there at its start, unless you put that back`;
}

const numbered = /\/(?:command|wal)-(\d+)\.json$/;
const numberOf = (file: string): number => Number(numbered.exec(file)?.[1]);

async function findGaps(
  data: string,
  files: readonly string[],
  stopSignal?: AbortSignal,
): Promise<readonly Gap[]> {
  const gaps: Gap[] = [];
  for (const [directory, itsFiles] of Map.groupBy(files, dirname)) {
    // Most directories have every number, and then need no snapshot.
    if (gapsFrom(0, itsFiles).next().done) continue;
    const first = await firstNeededNumber(data, directory, itsFiles, stopSignal);
    const suspects = first === null ? [] : gapsFrom(first, itsFiles).take(maxGaps).toArray();
    if (suspects.length === 0) continue;
    // A listing may lack a file that is being written, or that one brick has missed. So each is asked for by name, as Krill does.
    const names = new Set(suspects.flatMap(({ file, next }) => [next, file]));
    const existing = new Set(await findAmong(data, [...names], [], stopSignal));
    gaps.push(...suspects.filter(({ file, next }) => existing.has(next) && !existing.has(file)));
  }
  return stopSignal?.aborted ? [] : gaps;
}

/** A stray file may have any number. */
const maxGaps = 10_000;

function* gapsFrom(first: number, files: readonly string[]): Generator<Gap> {
  const numberedFiles = files
    .filter((file) => numberOf(file) >= first)
    .sort((a, b) => numberOf(a) - numberOf(b));
  let number = first;
  for (const next of numberedFiles) {
    for (; number < numberOf(next); number += 1)
      yield { file: next.replace(/\d+\.json$/, `${number}.json`), number, next };
    number += 1;
  }
}

/**
 * Files before the snapshot may be missing: Krill deletes such change sets, and migrated data lacks such commands.
 * @returns null if the snapshot cannot be read, or Krill is deleting the CA
 */
async function firstNeededNumber(
  data: string,
  directory: string,
  files: readonly string[],
  stopSignal?: AbortSignal,
) {
  const names = new Set(files.map((file) => basename(file)));
  if (names.has('deleting.json')) return null;
  if (!names.has('snapshot.json')) return 0;
  // The number is among the first fields, and a repository's snapshot may have gigabytes.
  const head = await outputOf(
    ['head', '--bytes=4000', `${data}/${directory}/snapshot.json`],
    stopSignal,
  );
  const digits = /"(?:version|revision)":\s*(\d+)/.exec(head)?.[1];
  return digits === undefined ? null : Number(digits);
}

async function listState(data: string, tests: readonly string[], stopSignal?: AbortSignal) {
  const skipped = notState.flatMap((name) => ['-path', `${data}/${name}`, '-prune', '-o']);
  const state = ['(', '-name', '*.json', '-o', '-path', `${data}/keys/*`, ')'];
  const argv = [data, ...skipped, '-type', 'f', ...state, ...tests, '-printf', '%P\\0'];
  return (await find(argv, stopSignal)).filter((path) => path.includes('/')).toSorted();
}

async function findAmong(
  data: string,
  files: readonly string[],
  tests: readonly string[],
  stopSignal?: AbortSignal,
) {
  const argv = ['-files0-from', '-', '-maxdepth', '0', ...tests, '-print0'];
  const found = await find(argv, stopSignal, files.map((file) => `${data}/${file}\0`).join(''));
  return found.map((path) => path.slice(data.length + 1));
}

/** find(1) fails if a running Krill removes a file meanwhile. What it has found is still right. */
const find = async (argv: readonly string[], signal?: AbortSignal, input = ''): Promise<string[]> =>
  (await outputOf(['find', ...argv], signal, input)).split('\0').slice(0, -1);

/** A separate process is needed, because the volume may hang. */
async function outputOf(argv: Argv, signal?: AbortSignal, input = ''): Promise<string> {
  const { stdout } = streamProgram(argv, {
    cwd: '/',
    input,
    ...(signal && { cancelSignal: signal }),
  });
  const chunks: Buffer[] = [];
  stdout.on('data', (chunk) => chunks.push(chunk)).resume();
  await finished(stdout, { signal }).catch(() => undefined);
  return Buffer.concat(chunks).toString();
}
