import type { Version } from '@krillmanager/rrdp/rrdp-root';
import type { Proposal } from './barrier.ts';
import type { Marker } from './marker-directory.ts';

interface Peer {
  readonly marker: Marker;
  /** Milliseconds of our own clock. */
  readonly aliveAt: number;
}

/**
 * The state of the other nodes. Each has a marker with a counter, and the version that it has staged (is ready to
 * serve). A node is alive while it is in the peer list or its counter changes, measured by our own clock. So clocks
 * may differ, and the marker of a removed node has no effect. `now` is in milliseconds of a monotonic clock.
 */
export function peerBoard(liveMs: number) {
  const peers = new Map<string, Peer>();
  /** Nodes that missed a deadline and have not caught up, each with the version that it lacked. */
  const laggingPeers = new Map<string, Version | null>();
  /** The version that this node has staged, and the one before it. */
  let ownVersion: Version | null = null;
  let previousVersion: Version | null = null;

  /** A slower node may always be one version late. That is enough, unless it missed a deadline. */
  const keepsUp = ({ name, staged }: Marker): boolean => {
    if (isSame(staged, ownVersion)) return true;
    const missedVersion = laggingPeers.get(name) ?? null;
    return (
      previousVersion !== null &&
      isSame(staged, previousVersion) &&
      !isNewer(missedVersion, previousVersion)
    );
  };

  const live = (now: number): readonly Marker[] =>
    [...peers.values()].filter(({ aliveAt }) => now - aliveAt < liveMs).map(({ marker }) => marker);

  const lacking = (version: Version, now: number): readonly string[] =>
    live(now)
      .filter(({ staged }) => !isSame(staged, version))
      .map(({ name }) => name);

  return {
    live,
    lacking,
    observe(markers: readonly Marker[], now: number, listed: readonly string[] = []): void {
      for (const marker of markers) {
        const peer = peers.get(marker.name);
        // A new marker counts as alive. If its node is dead, this causes one wait.
        const isSilent = peer?.marker.counter === marker.counter && !listed.includes(marker.name);
        const aliveAt = isSilent ? peer.aliveAt : now;
        peers.set(marker.name, { marker, aliveAt });
        if (keepsUp(marker)) laggingPeers.delete(marker.name);
      }
    },
    /** Records the version as this node's. @returns a newer version of another node, and the nodes to wait for. */
    stage(version: Version, now: number) {
      if (!isSame(version, ownVersion)) [previousVersion, ownVersion] = [ownVersion, version];
      const newer = live(now).find(({ staged }) => isNewer(staged, version))?.staged ?? null;
      return { newer, missing: lacking(version, now).filter((name) => !laggingPeers.has(name)) };
    },
    /** Stops waiting for these nodes until they have caught up. */
    stopWaitingFor(names: readonly string[]): void {
      for (const name of names) laggingPeers.set(name, ownVersion);
    },
    /** The latest time that any node with this version has for it. Times are seconds since 1970. */
    agreedTime({ session, serial, time }: Proposal, nowSeconds: number): number {
      const peerTimes = [...peers.values()]
        .filter(({ marker }) => isSame(marker.staged, { session, serial }))
        .map(({ marker }) => marker.time)
        // A time far in the future is ignored, because the other node's clock may be wrong.
        .filter((peerTime) => peerTime - Math.max(time, nowSeconds) <= maxAheadSeconds);
      return Math.max(time, ...peerTimes);
    },
  };
}

const maxAheadSeconds = 600;

const isSame = (a: Version | null, b: Version | null): boolean =>
  a !== null && a.session === b?.session && a.serial === b.serial;

/** Different sessions have no order, so neither is newer. */
const isNewer = (a: Version | null, b: Version): a is Version =>
  a !== null && a.session === b.session && a.serial > b.serial;
