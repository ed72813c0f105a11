import type { Version } from '@krillmanager/rrdp/rrdp-root';
import type { Proposal } from './barrier.ts';
import type { Marker } from './marker-directory.ts';

interface Peer {
  readonly marker: Marker;
  /** Milliseconds of our own clock. */
  readonly movedAt: number;
}

/**
 * The state of the other nodes, by their markers. A node is alive while it is listed, or its counter
 * changes, measured by our own clock. So the clocks may differ, and the marker of a removed node has no
 * effect. `now` is always in milliseconds of a monotonic clock.
 */
export function peerBoard(liveMs: number) {
  const peers = new Map<string, Peer>();
  /** Nodes that missed a deadline and have not caught up, each with the version that it lacked. */
  const behind = new Map<string, Version | undefined>();
  /** Our version in place, and the one before it. */
  let last: Version | undefined;
  let before: Version | undefined;

  /** A slower node may always be one version late. That is enough, unless it missed a deadline. */
  const keepsUp = ({ name, staged }: Marker): boolean => {
    if (isSame(staged, last)) return true;
    const missed = behind.get(name) ?? null;
    return before !== undefined && isSame(staged, before) && !isNewer(missed, before);
  };

  const live = (now: number): readonly Marker[] =>
    [...peers.values()].filter(({ movedAt }) => now - movedAt < liveMs).map(({ marker }) => marker);

  const lacking = (ours: Version, now: number): readonly string[] =>
    live(now)
      .filter(({ staged }) => !isSame(staged, ours))
      .map(({ name }) => name);

  return {
    live,
    lacking,
    saw(markers: readonly Marker[], now: number, listed: readonly string[] = []): void {
      for (const marker of markers) {
        const known = peers.get(marker.name);
        // A new marker counts as alive. If its node is dead, this causes one wait.
        const isSilent = known?.marker.counter === marker.counter && !listed.includes(marker.name);
        const movedAt = isSilent ? known.movedAt : now;
        peers.set(marker.name, { marker, movedAt });
        if (keepsUp(marker)) behind.delete(marker.name);
      }
    },
    /** @returns a newer version of another node, and the nodes to wait for. */
    compare(ours: Version, now: number) {
      if (!isSame(ours, last)) [before, last] = [last, ours];
      const newer = live(now).find(({ staged }) => isNewer(staged, ours))?.staged ?? undefined;
      return { newer, missing: lacking(ours, now).filter((name) => !behind.has(name)) };
    },
    /** Stops waiting for these nodes until they have caught up. */
    leave(names: readonly string[]): void {
      for (const name of names) behind.set(name, last);
    },
    /** The latest time that any node with this version has for it. Times are seconds since 1970. */
    agreedTime({ session, serial, time }: Proposal, current: number): number {
      const others = [...peers.values()]
        .filter(({ marker }) => isSame(marker.staged, { session, serial }))
        .map(({ marker }) => marker.time)
        // A time far in the future is ignored, because the other node's clock may be wrong.
        .filter((theirs) => theirs - Math.max(time, current) <= timeMaxAhead);
      return Math.max(time, ...others);
    },
  };
}

/** Seconds. */
const timeMaxAhead = 600;

const isSame = (a: Version | null | undefined, b: Version | undefined): boolean =>
  a != null && a.session === b?.session && a.serial === b.serial;

/** Different sessions have no order, so neither is newer. */
const isNewer = (a: Version | null, b: Version): a is Version =>
  a !== null && a.session === b.session && a.serial > b.serial;
