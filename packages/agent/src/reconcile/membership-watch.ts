/**
 * Finds out whether the cluster went on without this node, by a removal or by `recover`.
 *
 * Invariant: only authenticated answers make a node stop serving, or serve again. If certificates no
 * longer match, a plain answer can put its membership in doubt. That only keeps Krill from starting.
 */
import {
  type ClusterRecord,
  type Ip,
  isMember,
  isUnverified,
  type Membership,
  minuteMs,
  type PeerQueries,
  type StoragePool,
} from '@krillmanager/core';
import type { Memory } from '@krillmanager/host';

export type Standing =
  /** Nothing says that the node's memory is wrong. */
  | { readonly is: 'unchanged' }
  | { readonly is: 'removed'; readonly epoch: number }
  | { readonly is: 'doubted'; readonly by: Ip }
  /** It has stopped serving, but the cluster lists it. */
  | { readonly is: 'listed' };

const unchanged: Standing = { is: 'unchanged' };

const pollEveryMs = 10_000;
/** A reboot of the server that has raised the doubt must not start a second Krill. */
const doubtLastsMs = 10 * minuteMs;

type Answer = Membership & { readonly from: Ip };

interface OwnMembership {
  readonly cluster: ClusterRecord;
  readonly self: Ip;
  /** How long this node has not read a current volume. */
  readonly volumeUnreadableMs: number;
}

const epochOf = ({ cluster }: Membership): number => cluster?.epoch ?? 0;

/** After a recovery, nodes of an older epoch are out of date themselves. */
function filterNewestEpoch(cluster: ClusterRecord, answers: readonly Answer[]): readonly Answer[] {
  const clusterAnswers = answers.filter((answer) => answer.cluster?.id === cluster.id);
  const newestEpoch = Math.max(cluster.epoch, ...clusterAnswers.map(epochOf));
  return clusterAnswers.filter((answer) => epochOf(answer) === newestEpoch);
}

/**
 * The answer of a current member that shows this node's removal, if no other one still lists it. A list
 * that is older than this node's last read of the volume shows nothing: it may have been added since.
 */
function findRemoval(own: OwnMembership, answers: readonly Answer[]): Answer | undefined {
  const currentAnswers = filterNewestEpoch(own.cluster, answers);
  if (currentAnswers.some(({ nodes }) => nodes.includes(own.self))) return undefined;
  return currentAnswers.find(
    (answer) =>
      answer.nodes.includes(answer.from) &&
      (epochOf(answer) > own.cluster.epoch ||
        (answer.nodesReadAgoMs ?? Number.POSITIVE_INFINITY) < own.volumeUnreadableMs),
  );
}

/** Whether all members that can read the volume list this node, and there is one. */
function isListed({ cluster, self }: OwnMembership, answers: readonly Answer[]): boolean {
  const upToDateAnswers = filterNewestEpoch(cluster, answers).filter(
    ({ nodesReadAgoMs }) => nodesReadAgoMs !== undefined,
  );
  return upToDateAnswers.length > 0 && upToDateAnswers.every(({ nodes }) => nodes.includes(self));
}

interface WatchPorts extends Pick<PeerQueries, 'membership'> {
  readonly pool: Pick<StoragePool, 'peers'>;
  readonly monotonicMs: () => number;
  /** Another server claims a newer epoch. That is only a reason to ask. */
  readonly isOutdated: () => boolean;
}

interface Observation {
  readonly memory: Pick<Memory, 'cluster' | 'settings' | 'former'>;
  readonly addresses: readonly Ip[];
  readonly seesVolume: boolean;
  /** The source of an earlier doubt, which may be from before the agent's start. */
  readonly krillBlockedBy: string | null;
}

export type MembershipWatch = ReturnType<typeof membershipWatch>;

/**
 * Asks at most every 10 s, and only while the volume is unreadable or may be outdated. Lost servers see
 * their old volume if they return together. But they ask before they mount it.
 */
export function membershipWatch({ membership, pool, monotonicMs, isOutdated }: WatchPorts) {
  let unreadableSinceMs: number | null = null;
  let lastPoll = { atMs: Number.NEGATIVE_INFINITY, hasLeft: false };
  let doubtedAtMs = monotonicMs();
  let standing = unchanged;

  const pollPeers = async (peers: readonly Ip[], seesVolume: boolean) => {
    // Without glusterd, a readable volume is the better witness.
    const isInPool = (ip: Ip) =>
      pool.peers().then(
        (poolPeers) => isMember(poolPeers, ip),
        () => seesVolume,
      );
    const answers: Answer[] = [];
    const claims: Answer[] = [];
    const pollPeer = async (from: Ip): Promise<void> => {
      const answer = await membership(from);
      if (answer === null) return;
      if (!isUnverified(answer)) answers.push({ ...answer, from });
      // A server that is still connected to this storage pool has not gone on without it.
      else if (!(await isInPool(from))) claims.push({ ...answer.unverified, from });
    };
    await Promise.all(peers.map(pollPeer));
    return { answers, claims };
  };

  const determineStanding = async (
    own: OwnMembership,
    peers: readonly Ip[],
    { memory, seesVolume, krillBlockedBy }: Observation,
  ): Promise<Standing> => {
    const { answers, claims } = await pollPeers(peers, seesVolume);
    if (memory.former) return isListed(own, answers) ? { is: 'listed' } : unchanged;
    const removal = findRemoval(own, answers);
    if (removal !== undefined) return { is: 'removed', epoch: epochOf(removal) };
    const claim = findRemoval(own, [...answers, ...claims]);
    if (claim !== undefined) {
      doubtedAtMs = monotonicMs();
      return { is: 'doubted', by: claim.from };
    }
    const by = peers.find(
      (ip) => ip === krillBlockedBy && !answers.some(({ from }) => from === ip),
    );
    return by && monotonicMs() - doubtedAtMs < doubtLastsMs ? { is: 'doubted', by } : unchanged;
  };

  /** Call it at every look at the node. */
  const check = async (node: Observation): Promise<Standing> => {
    const { memory, addresses, seesVolume, krillBlockedBy } = node;
    const { cluster, nodes = [] } = memory.former ?? {
      cluster: memory.cluster,
      nodes: memory.settings?.nodes,
    };
    const self = nodes.find((ip) => addresses.includes(ip));
    const hasLeft = memory.former !== undefined;
    const isCurrent = seesVolume && !isOutdated() && krillBlockedBy === null && !hasLeft;
    if (isCurrent || cluster === null || self === undefined) {
      unreadableSinceMs = null;
      standing = unchanged;
      return standing;
    }
    const nowMs = monotonicMs();
    unreadableSinceMs ??= nowMs;
    if (nowMs - lastPoll.atMs < pollEveryMs && hasLeft === lastPoll.hasLeft) return standing;
    lastPoll = { atMs: nowMs, hasLeft };
    const own = { cluster, self, volumeUnreadableMs: nowMs - unreadableSinceMs };
    standing = await determineStanding(
      own,
      nodes.filter((ip) => ip !== self),
      node,
    );
    return standing;
  };
  return { check };
}
