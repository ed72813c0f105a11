import {
  agentReports,
  type ClusterRecord,
  type Fault,
  fault,
  type Ip,
  isUnverified,
  membersOnly,
  minuteMs,
  ownAddress,
  type PeerReport,
  paths,
  readableToAll,
  type ServedVersions,
} from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import type { Lag } from './lag/lag.ts';
import { lagAfterMs, lagTracker } from './lag/lag.ts';
import type { HealthTaskPorts } from './task-ports.ts';

const servedFile = `${paths.heartbeats}/${agentReports.served}`;

/** Compares this node with the others: their clusters and the versions that they serve. */
export function checkPeers({
  askPeer,
  served,
  monotonicMs,
  setPeerState,
  actions,
  local,
  clock,
}: Pick<
  HealthTaskPorts,
  'askPeer' | 'served' | 'monotonicMs' | 'setPeerState' | 'actions' | 'local' | 'clock'
>): Task {
  const trackLag = lagTracker();
  const keepLasting = lastingFaults();
  return {
    name: 'peers',
    roles: membersOnly,
    everyMs: 5000,
    timeoutMs: 5 * minuteMs,
    run: async ({ memory: { cluster, settings }, addresses }) => {
      const nodes = settings?.nodes ?? [];
      const self = ownAddress(nodes, addresses);
      const others = cluster === null || self === null ? [] : nodes.filter((ip) => ip !== self);
      const answers = await Promise.all(others.map((ip) => askPeer(ip)));
      const reports = answers.map((answer) => (answer && isUnverified(answer) ? null : answer));
      // These raise faults, and make the agent ask for proof. They decide nothing.
      const claims = answers.map((answer) =>
        answer && isUnverified(answer) ? answer.unverified : null,
      );
      const count = others.length + 1;
      const foreignBy = (peerReports: readonly (PeerReport | null)[]): Fault | null =>
        cluster &&
        foreignClusterFault(
          cluster,
          peerReports.flatMap((each) => each?.cluster ?? []),
          count,
        );
      const isOurs = (report: PeerReport | null | undefined) => report?.cluster?.id === cluster?.id;
      const ours = reports.filter(isOurs);
      for (const pause of ours.flatMap((each) => each?.pause ?? [])) void actions.offerPause(pause);
      actions.awaitPeers(false);
      const isOutdated = [...ours, ...claims.filter(isOurs)].some(
        (each) => (each?.cluster?.epoch ?? 0) > (cluster?.epoch ?? 0),
      );
      const ownReport =
        self && ours.some((each) => each?.floating?.length) && (await askPeer(self));
      const ownFloating = (ownReport && !isUnverified(ownReport) && ownReport.floating) || [];
      const peerFaults = others.flatMap((ip, at) => {
        const address = reports[at]?.floating?.find((each) => ownFloating.includes(each));
        if (address !== undefined) return [duplicateFault(ip, address)];
        return isOurs(claims[at]) ? [unverifiedFault(ip)] : [];
      });
      const faults = keepLasting(peerFaults, monotonicMs());
      const versions = ours.flatMap((each) => each?.serves ?? []);
      const own = await served.rrdp();
      const lag = trackLag(own, versions, { count, nowMs: monotonicMs() });
      const hostnames = Object.fromEntries(
        others.flatMap((ip, at) => {
          const hostname = reports[at]?.hostname;
          return hostname === undefined ? [] : [[ip, hostname]];
        }),
      );
      const barrierNames = Object.fromEntries(
        others.map((ip, at) => [ip, reports[at]?.barrierName]),
      );
      const isForeign = foreignBy(reports) !== null;
      setPeerState({ lag, isOutdated, isForeign, hostnames, barrierNames });
      // Krill's supervisor lets an old key be revoked only when the nodes serve the new key's objects.
      const nodeVersions = [
        ...(own && self ? [{ ip: self, ...own }] : []),
        ...others.flatMap((ip, at) => {
          const version = isOurs(reports[at]) && reports[at]?.serves;
          return version ? [{ ip, ...version }] : [];
        }),
      ];
      const record: ServedVersions = { atMs: clock.now(), nodes: nodeVersions };
      if (nodeVersions.length > 0)
        await local.write(servedFile, JSON.stringify(record), readableToAll);
      const worst = foreignBy([...reports, ...claims]) ?? (lag && lagFault(lag));
      return { faults: worst === null ? faults : [worst, ...faults] };
    },
  };
}

/** Longer than an agent's start, a round of `replace-keys`, or an election of VRRP. */
const lastingAfterMs = 30_000;

function lastingFaults() {
  let sinceMs = new Map<string, number>();
  return (faults: readonly Fault[], nowMs: number): readonly Fault[] => {
    sinceMs = new Map(faults.map(({ what }) => [what, sinceMs.get(what) ?? nowMs]));
    return faults.filter(({ what }) => nowMs - (sinceMs.get(what) ?? nowMs) >= lastingAfterMs);
  };
}

const unverifiedFault = (peer: Ip): Fault =>
  fault(
    'node-unverified',
    `${peer} answers on port 9655, but is not authenticated on port 9654: agents and commands take it for down`,
    'see whether its agent runs, its clock is right, and port 9654 is open between the nodes',
  );

const duplicateFault = (peer: Ip, address: string): Fault =>
  fault(
    'address-duplicate',
    `${peer} also holds the floating address ${address}, which breaks connections of clients`,
    'let VRRP (IP protocol 112) pass between the servers; if one keepalived.conf has unicast_peer, each has to list all other servers',
  );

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
function foreignClusterFault(own: ClusterRecord, others: readonly ClusterRecord[], count: number) {
  const majorityCluster = others.find(
    (each) =>
      !isSameEpoch(each, own) &&
      others.filter((other) => isSameEpoch(each, other)).length > count / 2,
  );
  if (majorityCluster === undefined) return null;
  const [here, there] =
    majorityCluster.id === own.id
      ? [`epoch ${own.epoch}`, `epoch ${majorityCluster.epoch}`]
      : [`cluster ${own.id}`, `cluster ${majorityCluster.id}`];
  return fault(
    'node-outdated',
    `this server belongs to ${here}, but a majority of the nodes to ${there}: what it serves is out of date`,
    `run "krillmanager backup" here, because its brick may have the last copy of its keys. If the others' cluster is the right one, run "krillmanager leave --force" here, then add it with "krillmanager init"`,
  );
}

const isSameEpoch = (a: ClusterRecord, b: ClusterRecord): boolean =>
  a.id === b.id && a.epoch === b.epoch;
