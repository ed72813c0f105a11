/**
 * Decides which brick is overwritten after a disk was reverted to a snapshot (docs/adr/0035).
 *
 * A brick stores two stamps for each peer: its `own`, and the peer's as last `seen`.
 * Invariant: `own` rises only after the peer has seen it. So an `own` below the peer's `seen` proves
 * a revert, however long ago. The reverted side is "older". If it has taken writes since, it has
 * "diverged", and the two histories cannot be merged. An "ally" has data, and is not older.
 *
 * | a peer is | this brick                                | so this brick                           |
 * |-----------|-------------------------------------------|-----------------------------------------|
 * | newer     |                                           | waits to be marked for a heal           |
 * | older     | has data, and need not yield              | marks the peer: the peer is overwritten |
 * | diverged  | has an ally                               | marks nothing: GlusterFS's marks decide |
 * | diverged  | has no ally                               | saves its data, and yields              |
 * | older     | has no ally, and no data (as an arbiter)  | yields                                  |
 *
 * A mark is GlusterFS's record that another brick lacks changes. A brick yields by looking reverted (`own: 1`),
 * so that it is overwritten. It first waits for the answers of all peers, because a silent one may be an ally.
 *
 * A boot decides between "older" and "diverged". An older peer has diverged if it has marked this brick:
 *
 * | that peer | this brick              | so the peer's changes are                      |
 * |-----------|-------------------------|------------------------------------------------|
 * | runs      |                         | perhaps newer than the revert: it has diverged |
 * | boots     | runs, or has an ally    | from the time of its snapshot: it is older     |
 * | boots     | boots, and has no ally  | of unknown age: it has diverged                |
 */
import type { Ip } from '@krillmanager/core';
import type { Stamps } from '../brick/stamps.ts';

/** The stamps of a brick that has not met the peer yet. */
export const noStamps: Stamps = { own: 0, seen: 0 };

interface Brick {
  /** Its glusterd has not started yet. */
  readonly isBooting: boolean;
  /** The brick is complete, and not an arbiter. */
  readonly hasData: boolean;
}

/** `isAhead`: it has changes that the asking brick lacks. */
export type StampAnswer = Stamps & Brick & { readonly isAhead: boolean };
export type Peer = Readonly<{ ip: Ip; ours: Stamps; theirs: StampAnswer }>;
type OwnState = Brick & Readonly<{ hasSilentPeer: boolean; nowMs: number }>;

export const showsRevert = (own: number, seen: number): boolean => own > 0 && own < seen;
const isNewer = ({ ours, theirs }: Peer) => showsRevert(ours.own, theirs.seen);
const isOlder = (peer: Peer) => showsRevert(peer.theirs.own, peer.ours.seen) && !isNewer(peer);

export function judgeStamps(peers: readonly Peer[], self: OwnState) {
  const olderPeers = peers.filter(isOlder);
  const hasAlly = peers.some((peer) => peer.theirs.hasData && !isOlder(peer));
  // If a brick boots beside a running one, its changes are from the time of its snapshot.
  const hasDiverged = ({ theirs }: Peer): boolean =>
    theirs.isAhead && (!theirs.isBooting || (self.isBooting && !hasAlly));
  const mustYield = !hasAlly && olderPeers.some((peer) => hasDiverged(peer) || !self.hasData);
  const yieldsNow = mustYield && !self.hasSilentPeer;
  const nextStamps = ({ ours, theirs }: Peer): Stamps => {
    if (mustYield) return yieldsNow ? { own: 1, seen: theirs.own } : ours;
    const mayRise = ours.own === 0 || ours.own === theirs.seen;
    return { own: mayRise ? Math.max(theirs.seen + 1, self.nowMs) : ours.own, seen: theirs.own };
  };
  const mayOverwrite = (peer: Peer): boolean => self.hasData && !mustYield && !hasDiverged(peer);
  return {
    toHeal: olderPeers.filter(mayOverwrite).map(({ ip }) => ip),
    /** Another brick has yet to mark this one. */
    isReverted: yieldsNow || peers.some(isNewer),
    /** The others may overwrite data that only this brick has. */
    isAtRisk: mustYield && self.hasData,
    stamps: Object.fromEntries(peers.map((peer) => [peer.ip, nextStamps(peer)])),
  };
}
