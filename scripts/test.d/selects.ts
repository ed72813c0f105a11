import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type Change, isDocument } from './git.ts';
import { isInReadme, type Suite } from './suites.ts';

/** Names the changed files that can break a suite; null if there is none. */
export function whySelected(suite: Suite, changes: readonly Change[]): string | null {
  const [first, ...others] = selectingPaths(suite, changes);
  if (first === undefined) return null;
  return others.length === 0 ? first : `${first} and ${others.length} more`;
}

function selectingPaths(suite: Suite, changes: readonly Change[]): readonly string[] {
  const paths = changes.map(({ path }) => path);
  if (isInReadme(suite)) return paths.filter((path) => !isDocument(path));
  if (suite.name === 'manual') return paths.filter(isDocument);
  const own = suite.file === null ? new Set() : withImports(suite.file);
  const isNamed = (path: string): boolean =>
    !path.endsWith('.test.ts') && suite.paths.some((prefix) => path.startsWith(prefix));
  return changes
    .filter(({ path, isCode }) => own.has(path) || (isCode && isNamed(path)))
    .map(({ path }) => path);
}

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
