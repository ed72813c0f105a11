/**
 * Fetches files from other repositories with rsync. A URI names a file, or a whole directory.
 * The URIs reach a shell, so the caller must have checked them with `isPlainUri`.
 *
 * Invariant: every requested directory gets a result. A file that does not exist is no failure.
 */

import { join } from 'node:path';
import { mebibyte, printable } from '@krillmanager/core';
import { makeDirectory, type Shell } from '../shell.ts';

export const maxFileBytes = 64 * mebibyte;

/**
 * Each input line has the number of a local directory, and the URIs to fetch into it. Each output
 * line has that number, rsync's exit code and its first message. The options are those that
 * validators use, because servers refuse others.
 */
const script = `timeout 300 sh -c 'set -f; while read -r number uris; do
  said=$(rsync -r --no-motd --contimeout=10 --timeout=30 --max-size=${maxFileBytes} -- $uris $number/ 2>&1 </dev/null)
  echo "$number $? $(echo "$said" | head -1 | cut -c-300)"
done'`;

export interface FetchedDirectory {
  readonly path: string;
  readonly failure: string | null;
}

/** Fetches each remote directory into a local one. Those are numbered from `firstNumber`. */
export async function fetchDirectories(
  urisByDirectory: ReadonlyMap<string, readonly string[]>,
  shell: Shell,
  firstNumber: number,
) {
  const directories = new Map<string, FetchedDirectory>();
  if (urisByDirectory.size === 0) return directories;
  makeDirectory(shell);
  const requests = [...urisByDirectory].map(([directory, uris], index) => ({
    number: firstNumber + index,
    directory,
    uris,
  }));
  const lines = requests.map(({ number, uris }) => `${number} ${uris.join(' ')}\n`);
  const output = await shell.run(script, lines.join(''));
  const failureByNumber = new Map(
    output
      .matchAll(/^(\d+) (\d+) (.*)$/gm)
      .map(([, number, code, message = '']) => [Number(number), describeFailure(code, message)]),
  );
  for (const { number, directory } of requests) {
    const failure = failureByNumber.get(number);
    const path = join(shell.directory, String(number));
    directories.set(directory, {
      path,
      failure: failure === undefined ? 'no answer in time' : failure,
    });
  }
  return directories;
}

/** Null if the server has answered, even if only that a file does not exist. */
function describeFailure(code: string | undefined, message: string): string | null {
  // rsync exits with 23 after a partial transfer, which may have other causes, too.
  const isFileAbsent = code === '23' && message.includes('No such file');
  const isAnswered = code === '0' || isFileAbsent;
  return isAnswered ? null : printable(message.replace(/^rsync: (?:\[\w+\] )?/, ''));
}
