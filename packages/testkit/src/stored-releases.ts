import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryDirectory } from './temporary-directory.ts';

const directory = join(import.meta.dirname, 'fixtures/releases');

/** The releases that have a fixture. The README beside these says what is in them. */
export const storedReleases: readonly string[] = readdirSync(directory).flatMap(
  (file) => /^(.+)\.tar\.xz$/.exec(file)?.[1] ?? [],
);

/** Unpacks the files of a server with this release. @returns the directory that stands for its root */
export function storedBy(release: string): string {
  const server = temporaryDirectory();
  const archive = join(directory, `${release}.tar.xz`);
  execFileSync('tar', ['--extract', '--no-same-owner', `--file=${archive}`, '-C', server]);
  return server;
}
