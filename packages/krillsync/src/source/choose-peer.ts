/*
 * Chooses the peer that a follower, a node without the shared volume, copies. Peers hold back an update that removes
 * too much. A follower has no hold of its own, so this choice is all that protects its clients:
 * - It copies only a peer that reads the volume. Followers would pass an old session to each other.
 * - It never goes back: not to a lower serial, and not to a session with an earlier notification.
 * - While peers hold an update, it copies the holding peer with the oldest version. A node that had nothing
 *   to compare with may serve the held update.
 *
 * A node that has the volume but no content makes the same choice once, among all peers (hold-peers.ts).
 */

import type { Version } from '@krillmanager/rrdp/rrdp-root';
import { refuse } from '@krillmanager/rrdp/source-error';
import type { HeldVersion } from '../checks/hold-record.ts';
import { followLimits } from '../limits.ts';

/** What a node serves. */
export interface Served extends Version {
  /** Of its notification, in seconds since 1970. It grows with each version, across sessions too. */
  readonly time: number;
  readonly held: HeldVersion | undefined;
}

/** The answer of a peer. */
export interface PeerState extends Served {
  readonly address: string;
  /** Its clock, in seconds since 1970. */
  readonly now: number;
}

/** During a hold, urgent renewals are served in an interim session. It is as old as the version it is based on. */
const baseOf = (served: Served): Version => served.held?.interim?.base ?? served;

function isBehind(peer: PeerState, other: Served): boolean {
  if (peer.session === other.session) return peer.serial < other.serial;
  const [base, otherBase] = [baseOf(peer), baseOf(other)];
  if (base.session === otherBase.session && base.serial !== otherBase.serial) {
    return base.serial < otherBase.serial;
  }
  // A date from a wrong clock must not keep a node on its session.
  const isFuture = ({ time }: Served) => time > peer.now + followLimits.maxAheadSeconds;
  return isFuture(peer) === isFuture(other) ? peer.time <= other.time : isFuture(peer);
}

/** @returns a function that throws a SourceError if no peer may be followed. */
export function peerChooser() {
  /**
   * The peers that were seen to hold an update. Their silence does not end the hold: one of them has to
   * answer without a hold.
   */
  let holders: readonly string[] = [];
  return <Peer extends PeerState>(peers: readonly Peer[], ownVersion: Served | undefined): Peer => {
    // A peer that was away may hold an update that this node serves already. Such a peer is ignored.
    const currentPeers = peers.filter(
      (peer) => ownVersion === undefined || !isBehind(peer, ownVersion),
    );
    if (currentPeers.length === 0)
      throw refuse('all peers that have the volume are behind this node');
    const holdingPeers = currentPeers.filter(({ held }) => held !== undefined);
    // The peers whose answer shows whether a known hold goes on or has ended.
    const witnesses = [...holdingPeers, ...peers.filter(({ held }) => held === undefined)];
    if (holders.length > 0 && !witnesses.some(({ address }) => holders.includes(address))) {
      throw refuse(`an update was held on ${holders.join(', ')}, and may still be held`);
    }
    if (holdingPeers.length === 0) {
      holders = [];
      return currentPeers.reduce((newest, peer) => (isBehind(newest, peer) ? peer : newest));
    }
    const strictestPeer = holdingPeers.reduce((oldest, peer) =>
      isBehind(peer, oldest) ? peer : oldest,
    );
    const equalPeers = holdingPeers.filter((peer) => !isBehind(strictestPeer, peer));
    holders = [...new Set([...holders, ...equalPeers.map(({ address }) => address)])];
    return strictestPeer;
  };
}
