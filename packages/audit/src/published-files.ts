import { closeSync, constants, fstatSync, openSync, readFileSync } from 'node:fs';
import { chown, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { mebibyte, printable } from '@krillmanager/core';

/** What relying parties get now. */
export interface PublishedFiles {
  /** Null if there is no such file. @throws OutOfReach */
  read(uri: string): Buffer | null;
  readonly isOwn: (uri: string) => boolean;
}

/** Another repository does not answer. So nothing is known of its files. */
export class OutOfReach extends Error {}

/** The cluster's own repository, as this node serves it. */
export interface OwnRepository {
  readonly uri: string;
  /** Null if this node serves nothing. */
  readonly tree: string | null;
  /** The least time between two serials. */
  readonly serialMs?: number;
}

/** Runs a shell script that has rsync, in a directory, and gives its output. */
export interface RsyncShell {
  readonly directory: string;
  /** Who runs the script, if that is not this process's user. */
  readonly uid?: number;
  readonly run: (script: string, input: string) => Promise<string>;
}

const largestBytes = 64 * mebibyte;

/**
 * Each line has a number, and URIs in one directory. The options are those of validators, because
 * servers refuse others. Error 23 with these words says that a file is not there.
 */
const script = `timeout 300 sh -c 'set -f; while read -r number uris; do
  said=$(rsync -r --no-motd --contimeout=10 --timeout=30 --max-size=${largestBytes} -- $uris $number/ 2>&1 </dev/null)
  echo "$number $? $(echo "$said" | head -1 | cut -c-300)"
done'`;

/** No character that a shell or rsync would take for more than a name. */
const plainUri =
  /^rsync:\/\/(?:[\w.-]+|\[[\da-f:]+\])(?::\d+)?(?:\/(?!\.\.?(?:\/|$))[\w.~+=@%,-]+)+\/?$/i;

export const directoryOf = (uri: string): string => uri.slice(0, uri.lastIndexOf('/') + 1);

/**
 * Fetches the files of other repositories. A snapshot of a registry has hundreds of megabytes, so only
 * rsync can do that.
 * @param wanted URIs of files, and of directories if they end in "/"
 */
export async function openPublished(
  wanted: readonly string[],
  own: OwnRepository | null,
  shell: RsyncShell,
): Promise<PublishedFiles> {
  const isOwn = (uri: string): boolean => own !== null && uri.startsWith(own.uri);
  const others = [...new Set(wanted)].filter((uri) => !isOwn(uri) && plainUri.test(uri));
  const fetched = await fetchDirectories(Map.groupBy(others, directoryOf), shell);
  const read = (uri: string): Buffer | null => {
    if (!plainUri.test(uri)) throw new OutOfReach(`${printable(uri)} is no usual URI`);
    if (own !== null && isOwn(uri)) {
      if (own.tree === null) throw new OutOfReach('this node serves nothing');
      return readPlainFile(join(own.tree, uri.slice(own.uri.length)));
    }
    const directory = directoryOf(uri);
    const { path, failure } = fetched.get(directory) ?? { path: '', failure: 'it was not asked' };
    if (failure !== null) throw new OutOfReach(`${new URL(uri).host} does not answer: ${failure}`);
    return readPlainFile(join(path, uri.slice(directory.length)));
  };
  return { read, isOwn };
}

async function fetchDirectories(wanted: ReadonlyMap<string, readonly string[]>, shell: RsyncShell) {
  const fetched = new Map<string, { readonly path: string; readonly failure: string | null }>();
  if (wanted.size === 0) return fetched;
  await mkdir(shell.directory);
  if (shell.uid !== undefined) await chown(shell.directory, shell.uid, shell.uid);
  const lines = [...wanted].map(
    ([directory, uris], at) => `${at} ${uris.includes(directory) ? directory : uris.join(' ')}\n`,
  );
  const output = await shell.run(script, lines.join(''));
  const results = new Map(
    [...output.matchAll(/^(\d+) (\d+) (.*)$/gm)].map((each) => [Number(each[1]), each]),
  );
  for (const [at, directory] of [...wanted.keys()].entries()) {
    const [, , code, said = 'no answer in time'] = results.get(at) ?? [];
    const isAnswered = code === '0' || (code === '23' && said.includes('No such file'));
    const failure = isAnswered ? null : printable(said.replace(/^rsync: (?:\[\w+\] )?/, ''));
    fetched.set(directory, { path: join(shell.directory, String(at)), failure });
  }
  return fetched;
}

/** Thousands of small files are read faster without a thread in between. */
function readPlainFile(path: string): Buffer | null {
  let file: number;
  try {
    file = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  } catch (error) {
    if (['ENOENT', 'ENOTDIR', 'ELOOP'].includes(Object(error).code)) return null;
    throw error;
  }
  try {
    const found = fstatSync(file);
    return found.isFile() && found.size <= largestBytes ? readFileSync(file) : null;
  } finally {
    closeSync(file);
  }
}
