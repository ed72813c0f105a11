import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type Change, isDocument } from './git.ts';
import { isInReadme, type Suite } from './suites.ts';

/** Names the changed files that can break a suite; null if there is none. */
export function whySelected(
  suite: Suite,
  table: readonly Suite[],
  changes: readonly Change[],
): string | null {
  const [first, ...others] = selectingPaths(suite, table, changes);
  if (first === undefined) return null;
  return others.length === 0 ? first : `${first} and ${others.length} more`;
}

export function selectingPaths(
  suite: Suite,
  table: readonly Suite[],
  changes: readonly Change[],
): readonly string[] {
  const paths = changes.map(({ path }) => path);
  if (isInReadme(suite)) return paths.filter((path) => !isDocument(path));
  if (suite.name === 'manual') return paths.filter(isDocument);
  const own = suite.file === null ? new Set() : withImports(suite.file);
  const packages = new Set([suite.file ?? [], suite.paths].flat().map(packageOf));
  // Nobody has said what such a file can break, so no result of its package's suites holds.
  const isUnlistedInPackage = (path: string): boolean =>
    isProductFile(path) && packages.has(packageOf(path)) && !table.some((row) => lists(row, path));
  return changes
    .filter(
      ({ path, isCode }) =>
        own.has(path) || (isCode && lists(suite, path)) || isUnlistedInPackage(path),
    )
    .map(({ path }) => path);
}

const lists = ({ paths }: Suite, path: string): boolean =>
  !path.endsWith('.test.ts') && paths.some((prefix) => path.startsWith(prefix));

/** Outside of packages/, a top folder counts as a package. */
const packageOf = (path: string): string => path.replace(/^((packages\/)?[^/]+).*/, '$1');

export const isProductFile = (path: string): boolean =>
  /^(packages\/[^/]+\/src|templates|docker|bin)\//.test(path) &&
  !/^packages\/(e2e|simulation|testkit)\/|\/(testing|fixtures)\/|\.test\.ts/.test(path) &&
  !isDocument(path);

/**
 * Follows relative imports, and those of other packages' test helpers. It does not enter their
 * product code: nearly every file reaches all of `core` that way.
 */
function withImports(first: string): ReadonlySet<string> {
  const files = new Set([first]);
  for (const file of files) {
    const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
    for (const [, path = ''] of text.matchAll(/ from '(\.[^']+)';$/gm)) {
      files.add(join(dirname(file), path));
    }
    for (const [, name, path] of text.matchAll(/ from '@krillmanager\/([^/']+)\/([^']+)';$/gm)) {
      const imported = `packages/${name}/src/${path}.ts`;
      if (isFollowed(imported)) files.add(imported);
    }
  }
  return files;
}

/** Every suite with a Krill imports local-krill, and through it most of the supervisor. */
const isFollowed = (file: string): boolean =>
  /\/(testkit|simulation|testing)\//.test(file) && !file.endsWith('/local-krill.ts');
