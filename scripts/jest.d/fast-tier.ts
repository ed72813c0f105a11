import { join, relative } from 'node:path';
import { useFinder } from './find-uses.ts';

/** A test file is in `test:fast` unless its code reaches one of these. */
const slowModules = new Set([
  // They start other programs.
  ...['node:child_process', 'execa', 'playwright-core'],
  // It waits in real time.
  'packages/testkit/src/until.ts',
]);

export function fastTierRule(root: string): (testFile: string) => boolean {
  const modulesOf = useFinder(root);
  return (testFile) => {
    for (const module of modulesOf(testFile)) if (slowModules.has(module)) return false;
    return true;
  };
}

/** Jest calls it before each run, also in a watch. */
function filter(paths: readonly string[]) {
  const root = join(import.meta.dirname, '../..');
  const isFast = fastTierRule(root);
  const filtered = paths.filter((path) => isFast(relative(root, path)));
  const slowCount = paths.length - filtered.length;
  if (slowCount > 0) {
    const why = 'they start programs or wait. "pnpm test" runs them';
    console.error(`${slowCount} of ${paths.length} test files are left out: ${why}`);
  }
  return { filtered };
}

export { filter as 'module.exports' };
