import {
  type ClusterRecord,
  type Fault,
  fault,
  type Ip,
  type RepositoryVersion,
} from '@krillmanager/core';
import { monotonicMs, periodic } from '../node/periodic.ts';
import { readServedVersion } from '../node/read-reports.ts';
import { ownAddress, type View } from '../node/view.ts';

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
  let missed: { readonly version: RepositoryVersion; readonly sinceMs: number } | null = null;
  /** @param others the versions of the other nodes that answer; `count` is that of all nodes */
  return (
    own: RepositoryVersion | null,
    others: readonly RepositoryVersion[],
    { count, nowMs }: { readonly count: number; readonly nowMs: number },
  ): Lag | null => {
    const ahead = own === null ? null : newest(own, others, count);
    if (own === null || ahead === null) {
      missed = null;
      return null;
    }
    if (missed === null || !isBehind(own, missed.version)) {
      missed = { version: ahead, sinceMs: nowMs };
    }
    return { own, other: missed.version, forMs: nowMs - missed.sinceMs };
  };
}

const isBehind = (own: RepositoryVersion, other: RepositoryVersion): boolean =>
  own.session !== other.session || own.serial < other.serial;

/** Sessions have no order, so another one counts only if most nodes serve it; null if none. */
function newest(
  own: RepositoryVersion,
  others: readonly RepositoryVersion[],
  count: number,
): RepositoryVersion | null {
  const same = others.filter(({ session }) => session === own.session);
  const ahead = others.filter(
    ({ session, serial }) =>
      (session === own.session && serial > own.serial) ||
      (same.length === 0 && others.filter((each) => each.session === session).length > count / 2),
  );
  return ahead.toSorted((a, b) => b.serial - a.serial)[0] ?? null;
}

const askEveryMs = 5000;

interface PeerWatchPorts {
  readonly report: (ip: Ip) => Promise<PeerReport | null>;
  readonly served?: () => Promise<RepositoryVersion | null>;
  readonly nowMs?: () => number;
}

export type PeerWatch = ReturnType<typeof peerWatch>;

/** Compares this node with the others: their clusters and the versions that they serve. */
export function peerWatch(ports: PeerWatchPorts) {
  const { report, served = readServedVersion, nowMs = monotonicMs } = ports;
  const trackLag = lagTracker();
  const found = {
    faults: [] as readonly Fault[],
    /** Null if this node is not behind the others. */
    lag: null as Lag | null,
    /** Set if most servers of this node's list are in another cluster. */
    foreign: null as Fault | null,
    /** Another node has a newer epoch of this cluster: it was recovered. */
    outdated: false,
  };
  const look = async ({ memory, addresses }: Pick<View, 'memory' | 'addresses'>) => {
    const { cluster, settings } = memory;
    const nodes = settings?.nodes ?? [];
    const self = ownAddress(nodes, addresses);
    const others = cluster === null || self === null ? [] : nodes.filter((ip) => ip !== self);
    const reports = await Promise.all(others.map((ip) => report(ip)));
    const count = others.length + 1;
    const clusters = reports.flatMap((each) => each?.cluster ?? []);
    found.foreign = cluster === null ? null : otherCluster(cluster, clusters, count);
    const ours = reports.filter((each) => each?.cluster?.id === cluster?.id);
    found.outdated = ours.some((each) => (each?.cluster?.epoch ?? 0) > (cluster?.epoch ?? 0));
    const versions = ours.flatMap((each) => each?.serves ?? []);
    found.lag = trackLag(await served(), versions, { count, nowMs: nowMs() });
    const worst = found.foreign ?? (found.lag && lagFault(found.lag));
    found.faults = worst === null ? [] : [worst];
  };
  return Object.assign(found, { look: periodic(() => askEveryMs, nowMs, look) });
}

/** A short delay is not a problem. */
function lagFault({ own, other, forMs }: Lag): Fault | null {
  if (forMs < lagAfterMs) return null;
  const seconds = Math.round(forMs / 1000);
  const [here, there] =
    own.session === other.session
      ? [`serial ${own.serial}`, `serial ${other.serial}`]
      : [`session ${own.session}`, `session ${other.session}`];
  return fault(
    'node-behind',
    `this node is behind: it has served ${here} for ${seconds} s since others served ${there}`,
    'if it stays so, see "krillmanager logs krillsync"',
  );
}

/**
 * Reports that most nodes are in one other cluster; null if they are not. A node may have been off
 * while its cluster was formed again under the same addresses. Only this check shows that.
 * @param others the clusters of the other nodes that report one
 * @param count of all nodes in this node's list
 */
function otherCluster(own: ClusterRecord, others: readonly ClusterRecord[], count: number) {
  const found = others.find(
    (each) =>
      !isSame(each, own) && others.filter((other) => isSame(each, other)).length > count / 2,
  );
  if (found === undefined) return null;
  const [here, there] =
    found.id === own.id
      ? [`epoch ${own.epoch}`, `epoch ${found.epoch}`]
      : [`cluster ${own.id}`, `cluster ${found.id}`];
  return fault(
    'node-outdated',
    `this server belongs to ${here}, most of the others to ${there}: what it serves is out of date`,
    'run "krillmanager leave --force" here, then add it with "krillmanager init"',
  );
}

const isSame = (a: ClusterRecord, b: ClusterRecord): boolean =>
  a.id === b.id && a.epoch === b.epoch;

/** What an agent reports to the others at `/heartbeats`. Agents of release 9a20383 leave it out. */
export interface PeerReport {
  readonly cluster?: ClusterRecord | null;
  readonly serves?: RepositoryVersion | null;
}
