/**
 * Measures how long this node has served an older RRDP version (session and serial) than its peers.
 *
 * When the node falls behind, the peers' newest version becomes its target. The timer restarts when
 * it reaches that target. So the time grows only on a node that is stuck, and not on one that is
 * always a moment behind a busy repository.
 */

import { type Fault, fault, type RepositoryVersion } from '@krillmanager/core';

/** A shorter lag is normal: krillsync waits for the other nodes, and a lost node stalls the volume. */
export const lagAfterMs = 20_000;

export interface Lag {
  readonly own: RepositoryVersion;
  /** The version that another node served when this node fell behind. */
  readonly other: RepositoryVersion;
  /** How long this node has not reached that version; milliseconds. */
  readonly forMs: number;
}

/** Sessions have no order. A rule says how many nodes must serve another one before it counts as newer. */
type SessionRule = (supporters: number, versions: number) => boolean;

/** For the fault `node-behind` and its repair. Silent nodes and this one count against the session. */
export const majorityOfCluster =
  (nodeCount: number): SessionRule =>
  (supporters) =>
    supporters > nodeCount / 2;

/** For step aside. Only the versions that were reported count, so one substitute can be enough. */
export const majorityOfReported: SessionRule = (supporters, versions) => supporters > versions / 2;

/** @returns a function to call with each sample. It returns null if this node is not behind */
export function lagTracker() {
  let target: { readonly version: RepositoryVersion; readonly sinceMs: number } | null = null;
  return (
    ownVersion: RepositoryVersion | null,
    others: readonly RepositoryVersion[],
    { rule, nowMs }: { readonly rule: SessionRule; readonly nowMs: number },
  ): Lag | null => {
    const newerVersion = ownVersion === null ? null : findNewerVersion(ownVersion, others, rule);
    if (ownVersion === null || newerVersion === null) {
      target = null;
      return null;
    }
    if (target === null || !isBehind(ownVersion, target.version)) {
      target = { version: newerVersion, sinceMs: nowMs };
    }
    return { own: ownVersion, other: target.version, forMs: nowMs - target.sinceMs };
  };
}

export const isBehind = (ownVersion: RepositoryVersion, other: RepositoryVersion): boolean =>
  ownVersion.session !== other.session || ownVersion.serial < other.serial;

/** The newest version that is ahead of `own`. Another session counts only if no peer has our session. */
function findNewerVersion(
  ownVersion: RepositoryVersion,
  others: readonly RepositoryVersion[],
  rule: SessionRule,
): RepositoryVersion | null {
  const isAloneInSession = !others.some(({ session }) => session === ownVersion.session);
  const hasMajority = (session: string): boolean =>
    rule(others.filter((other) => other.session === session).length, others.length);
  const newerVersions = others.filter(({ session, serial }) =>
    session === ownVersion.session
      ? serial > ownVersion.serial
      : isAloneInSession && hasMajority(session),
  );
  return newerVersions.toSorted((a, b) => b.serial - a.serial)[0] ?? null;
}

export function lagFault({ own: ownVersion, other, forMs }: Lag): Fault | null {
  if (forMs < lagAfterMs) return null;
  const seconds = Math.round(forMs / 1000);
  const [ownText, otherText] =
    ownVersion.session === other.session
      ? [`serial ${ownVersion.serial}`, `serial ${other.serial}`]
      : [`session ${ownVersion.session}`, `session ${other.session}`];
  return fault(
    'node-behind',
    `this node is behind: it has served ${ownText} for ${seconds} s since others served ${otherText}`,
    'if it stays so, see "krillmanager logs krillsync"',
  );
}
