import type { RepositoryVersion } from '@krillmanager/core';

/** Time for krillsync and its barrier, and for a volume that stalls when a server is lost. */
export const lagAfterMs = 20_000;

export interface Lag {
  readonly own: RepositoryVersion;
  /** The version that another node served when this node fell behind. */
  readonly other: RepositoryVersion;
  /** How long this node has not reached that version; milliseconds. */
  readonly forMs: number;
}

/** Distinguishes a stuck node from one that is always a moment behind; null if it is neither. */
export function lagTracker() {
  let target: { readonly version: RepositoryVersion; readonly sinceMs: number } | null = null;
  /** @param others the versions of the other nodes that answer; `count` is that of all nodes */
  return (
    own: RepositoryVersion | null,
    others: readonly RepositoryVersion[],
    { count, nowMs }: { readonly count: number; readonly nowMs: number },
  ): Lag | null => {
    const newerVersion = own === null ? null : findNewerVersion(own, others, count);
    if (own === null || newerVersion === null) {
      target = null;
      return null;
    }
    if (target === null || !isBehind(own, target.version)) {
      target = { version: newerVersion, sinceMs: nowMs };
    }
    return { own, other: target.version, forMs: nowMs - target.sinceMs };
  };
}

export const isBehind = (own: RepositoryVersion, other: RepositoryVersion): boolean =>
  own.session !== other.session || own.serial < other.serial;

/** Sessions have no order, so another one counts only if most nodes serve it; null if none. */
function findNewerVersion(
  own: RepositoryVersion,
  others: readonly RepositoryVersion[],
  nodeCount: number,
): RepositoryVersion | null {
  const same = others.filter(({ session }) => session === own.session);
  const ahead = others.filter(
    ({ session, serial }) =>
      (session === own.session && serial > own.serial) ||
      (same.length === 0 &&
        others.filter((each) => each.session === session).length > nodeCount / 2),
  );
  return ahead.toSorted((a, b) => b.serial - a.serial)[0] ?? null;
}
