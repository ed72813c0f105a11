import { realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

export type SourceChoice =
  | { readonly kind: 'origins'; readonly origins: readonly string[] }
  | { readonly kind: 'directory'; readonly dir: string }
  | {
      readonly kind: 'https';
      readonly base: string;
      /** `user:password` of the URI. It is kept apart, so that no message shows it. */
      readonly auth: string | undefined;
    };

interface Directories {
  readonly source: SourceChoice;
  readonly stateDir: string;
  readonly rrdpDir: string;
  readonly rsyncDir: string;
  readonly rsyncDisable?: boolean | undefined;
}

interface Directory {
  readonly name: string;
  readonly path: string;
}

/**
 * A directory whose file names come from the source must contain no other files. They could be
 * overwritten, or removed because the notification does not name them. The served directories may lie
 * below the state directory, because its own files have names that cannot collide.
 *
 * @returns which two directories overlap, as a message; undefined if none do.
 */
export function overlapOf(directories: Directories): string | undefined {
  const { source, stateDir, rrdpDir, rsyncDir, rsyncDisable } = directories;
  const state = directoryOf('state', stateDir);
  const servedDirs = [
    directoryOf('RRDP', rrdpDir),
    ...(rsyncDisable ? [] : [directoryOf('rsync', rsyncDir)]),
  ];
  const sourceDirs = source.kind === 'directory' ? [directoryOf('source', source.dir)] : [];
  const exclusiveDirs = [...servedDirs, ...sourceDirs];
  const overlap =
    exclusiveDirs
      .flatMap((a, i) => exclusiveDirs.slice(i + 1).map((b) => [a, b] as const))
      .find(([a, b]) => isWithin(a, b) || isWithin(b, a)) ??
    servedDirs.map((dir) => [state, dir] as const).find(([a, b]) => isWithin(a, b)) ??
    sourceDirs.map((dir) => [state, dir] as const).find(([a, b]) => a.path === b.path);
  if (!overlap) return undefined;
  const [a, b] = overlap;
  return `the ${a.name} directory ${a.path} and the ${b.name} directory ${b.path} overlap`;
}

const directoryOf = (name: string, path: string): Directory => ({ name, path: realPath(path) });

/** Also works for a path that does not exist yet: it resolves the nearest existing parent. */
function realPath(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    const parent = dirname(path);
    return parent === path ? path : join(realPath(parent), basename(path));
  }
}

const isWithin = (inner: Directory, outer: Directory): boolean =>
  inner.path === outer.path || inner.path.startsWith(join(outer.path, '/'));
