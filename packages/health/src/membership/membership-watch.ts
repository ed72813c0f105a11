/**
 * Detects that the cluster removed this node while it was offline, by a removal or by `recover`.
 * Such a node cannot learn that from the shared volume, so it asks its peers for their lists of
 * nodes.
 * - The epoch is a counter of the cluster. Each `recover` raises it.
 * - An answer is a peer's reply that is authenticated by mutual TLS.
 * - A claim is an unauthenticated reply, from a peer whose certificate no longer matches.
 * - The standing is the conclusion about this node's membership.
 *
 * Invariant: only answers make a node stop serving, or serve again. A claim can only put the
 * membership in doubt, which keeps Krill from starting here.
 */

import {
  type Ip,
  isMember,
  isUnverified,
  type Membership,
  minuteMs,
  type PeerQueries,
  type StoragePool,
} from '@krillmanager/core';
import type { LocalState } from '@krillmanager/host';
import type { PeerTable } from '../peer-table.ts';
import {
  type Answer,
  epochOf,
  findRemoval,
  isListed,
  type OwnMembership,
} from './membership-answers.ts';

export type Standing =
  /** No peer contradicts the membership that this node has stored. */
  | { readonly is: 'unchanged' }
  | { readonly is: 'removed'; readonly epoch: number }
  | { readonly is: 'doubted'; readonly by: Ip }
  /** This node was suspended after a removal, but the cluster lists it as a member again. */
  | { readonly is: 'listed' };

const unchanged: Standing = { is: 'unchanged' };

const pollEveryMs = 10_000;
/** A doubt outlasts a reboot of the peer that raised it. Otherwise a second Krill could start here. */
const doubtLastsMs = 10 * minuteMs;

interface WatchPorts extends Pick<PeerQueries, 'membership'> {
  readonly peerTable: PeerTable;
  readonly pool: Pick<StoragePool, 'peers'>;
  readonly monotonicMs: () => number;
  /** Whether another server claims a newer epoch. That triggers a poll, but proves nothing. */
  readonly isOutdated: () => boolean;
}

interface Observation {
  /** The agent's state on the local disk. `former` is set while the node is suspended after a removal. */
  readonly localState: Pick<LocalState, 'cluster' | 'settings' | 'former'>;
  readonly addresses: readonly Ip[];
  readonly seesVolume: boolean;
  /** The peer that raised an earlier doubt. It is stored on disk, so it survives an agent restart. */
  readonly krillBlockedBy: string | null;
}

/** The cluster that this node belongs to, or was suspended from. Null if there is none. */
function storedMembership({ localState, addresses }: Observation) {
  const { cluster, nodes = [] } = localState.former ?? {
    cluster: localState.cluster,
    nodes: localState.settings?.nodes,
  };
  const self = nodes.find((ip) => addresses.includes(ip));
  if (cluster === null || self === undefined) return null;
  return { cluster, self, peers: nodes.filter((ip) => ip !== self) };
}

const toAnswers = (replies: ReadonlyMap<Ip, Membership>): readonly Answer[] =>
  [...replies].map(([from, reply]) => ({ ...reply, from }));

export type MembershipWatch = ReturnType<typeof membershipWatch>;

/**
 * Polls the peers at most every 10 s, and only while the membership is uncertain: the volume is
 * unreadable or may be outdated, or this node is doubted or suspended.
 *
 * Removed servers that boot together can mount their old volume again. They still detect their
 * removal, because the first poll comes before the mount.
 */
export function membershipWatch(ports: WatchPorts) {
  const { membership, pool, monotonicMs, isOutdated } = ports;
  const { memberships } = ports.peerTable;
  let uncertainSinceMs: number | null = null;
  let lastPoll = { atMs: Number.NEGATIVE_INFINITY, isSuspended: false };
  // A doubt from before an agent restart counts as raised now.
  let doubtedAtMs = monotonicMs();
  let standing = unchanged;

  const pollPeers = async (peers: readonly Ip[], seesVolume: boolean) => {
    // If glusterd does not answer, assume that the pool is intact as long as the volume is readable.
    const isInPool = (ip: Ip) =>
      pool.peers().then(
        (poolPeers) => isMember(poolPeers, ip),
        () => seesVolume,
      );
    const ask = async (ip: Ip) => {
      const reply = await membership(ip);
      // A peer that is still in this node's storage pool cannot have removed it, whatever it claims.
      return reply !== null && isUnverified(reply) && (await isInPool(ip)) ? null : reply;
    };
    memberships.nodes = peers;
    await memberships.poll(ask, monotonicMs());
    return {
      answers: toAnswers(memberships.authenticated()),
      claims: toAnswers(memberships.claims()),
    };
  };

  const determineStanding = async (
    own: OwnMembership,
    peers: readonly Ip[],
    { localState, seesVolume, krillBlockedBy }: Observation,
  ): Promise<Standing> => {
    const { answers, claims } = await pollPeers(peers, seesVolume);
    if (localState.former) return isListed(own, answers) ? { is: 'listed' } : unchanged;
    // This node counts as removed if no peer of the newest epoch lists it, and one of them has
    // newer knowledge: a higher epoch, or a list that it read after this node lost the volume.
    const removal = findRemoval(own, answers);
    if (removal !== undefined) return { is: 'removed', epoch: epochOf(removal) };
    const claim = findRemoval(own, [...answers, ...claims]);
    if (claim !== undefined) {
      doubtedAtMs = monotonicMs();
      return { is: 'doubted', by: claim.from };
    }
    // An earlier doubt stays until its source gives an authenticated answer, or until it expires.
    const doubter = peers.find((ip) => ip === krillBlockedBy);
    const isDoubtSettled = answers.some(({ from }) => from === doubter);
    const isDoubtRecent = monotonicMs() - doubtedAtMs < doubtLastsMs;
    return doubter && isDoubtRecent && !isDoubtSettled ? { is: 'doubted', by: doubter } : unchanged;
  };

  /** Call it at every observation of the node. Between polls, it returns the last result. */
  const check = async (node: Observation): Promise<Standing> => {
    const { localState, seesVolume, krillBlockedBy } = node;
    const ownCluster = storedMembership(node);
    const isSuspended = localState.former !== undefined;
    const isCertainMember = seesVolume && !isOutdated() && krillBlockedBy === null && !isSuspended;
    if (isCertainMember || ownCluster === null) {
      uncertainSinceMs = null;
      standing = unchanged;
      return standing;
    }
    const nowMs = monotonicMs();
    uncertainSinceMs ??= nowMs;
    const isPollDue = nowMs - lastPoll.atMs >= pollEveryMs || isSuspended !== lastPoll.isSuspended;
    if (!isPollDue) return standing;
    lastPoll = { atMs: nowMs, isSuspended };
    const { cluster, self, peers } = ownCluster;
    const own = { cluster, self, volumeLostAgoMs: nowMs - uncertainSinceMs };
    standing = await determineStanding(own, peers, node);
    return standing;
  };
  return { check };
}
