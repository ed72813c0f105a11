/**
 * Measures how long this node has served an older RRDP version (session and serial) than its peers.
 *
 * When the node falls behind, the peers' newest version becomes its target. The timer restarts when
 * it reaches that target. So the time grows only on a node that is stuck, and not on one that is
 * always a moment behind a busy repository.
 */

import type { RepositoryVersion } from '@krillmanager/core';

/**
 * A shorter lag is normal: krillsync waits for the other nodes, and a lost node stalls the volume.
 */
export const lagAfterMs = 20_000;

export interface Lag {
  readonly own: RepositoryVersion;
  /** The version that another node served when this node fell behind. */
  readonly other: RepositoryVersion;
  /** How long this node has not reached that version; milliseconds. */
  readonly forMs: number;
}

/** @returns a function to call with each sample. It returns null if this node is not behind */
export function lagTracker() {
  let target: { readonly version: RepositoryVersion; readonly sinceMs: number } | null = null;
  /** `others` are the versions of the peers that answer. `count` is the size of the cluster. */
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

/**
 * The newest version of a peer that is ahead of this node, or null. Sessions have no order. So
 * another session counts as newer only if a majority serves it, and no peer shares this node's
 * session.
 */
function findNewerVersion(
  own: RepositoryVersion,
  others: readonly RepositoryVersion[],
  nodeCount: number,
): RepositoryVersion | null {
  const isAloneInSession = !others.some(({ session }) => session === own.session);
  const hasMajority = (session: string): boolean =>
    others.filter((other) => other.session === session).length > nodeCount / 2;
  const newerVersions = others.filter(({ session, serial }) =>
    session === own.session ? serial > own.serial : isAloneInSession && hasMajority(session),
  );
  return newerVersions.toSorted((a, b) => b.serial - a.serial)[0] ?? null;
}
