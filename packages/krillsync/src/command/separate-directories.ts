import { realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Options } from './options.ts';

type Directories = Pick<Options, 'source' | 'stateDir' | 'rrdpDir' | 'rsyncDir' | 'rsyncDisable'>;

interface Place {
  readonly name: string;
  readonly path: string;
}

/**
 * A directory whose file names come from the source must contain no other files. They could be
 * overwritten, or removed because the notification does not name them. The served directories may
 * lie below the state directory, because its own files have names that cannot collide.
 *
 * @returns which two directories overlap, for people; undefined if none do.
 */
export function overlapOf(directories: Directories): string | undefined {
  const { source, stateDir, rrdpDir, rsyncDir, rsyncDisable } = directories;
  const state = placeOf('state', stateDir);
  const served = [placeOf('RRDP', rrdpDir), ...(rsyncDisable ? [] : [placeOf('rsync', rsyncDir)])];
  const origin = source.kind === 'directory' ? [placeOf('source', source.dir)] : [];
  const apart = [...served, ...origin];
  const overlap =
    apart
      .flatMap((a, i) => apart.slice(i + 1).map((b) => [a, b] as const))
      .find(([a, b]) => isWithin(a, b) || isWithin(b, a)) ??
    served.map((one) => [state, one] as const).find(([a, b]) => isWithin(a, b)) ??
    origin.map((one) => [state, one] as const).find(([a, b]) => a.path === b.path);
  if (!overlap) return undefined;
  const [a, b] = overlap;
  return `the ${a.name} directory ${a.path} and the ${b.name} directory ${b.path} overlap`;
}

const placeOf = (name: string, path: string): Place => ({ name, path: realPath(path) });

/** Also works for a path that does not exist yet: it resolves the nearest existing parent. */
function realPath(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    const parent = dirname(path);
    return parent === path ? path : join(realPath(parent), basename(path));
  }
}

const isWithin = (inner: Place, outer: Place): boolean =>
  inner.path === outer.path || inner.path.startsWith(join(outer.path, '/'));
