import {
  type ClusterRecord,
  type Fault,
  fault,
  membersOnly,
  minuteMs,
  ownAddress,
} from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import type { Lag } from '../reconcile/lag.ts';
import { lagAfterMs, lagTracker } from '../reconcile/lag.ts';
import type { TaskPorts } from './task-ports.ts';

/** Compares this node with the others: their clusters and the versions that they serve. */
export function checkPeers({
  askPeer,
  served,
  monotonicMs,
  shared,
}: Pick<TaskPorts, 'askPeer' | 'served' | 'monotonicMs' | 'shared'>): Task {
  const trackLag = lagTracker();
  return {
    name: 'peers',
    roles: membersOnly,
    everyMs: 5000,
    deadlineMs: 5 * minuteMs,
    run: async ({ memory: { cluster, settings }, addresses }) => {
      const nodes = settings?.nodes ?? [];
      const self = ownAddress(nodes, addresses);
      const others = cluster === null || self === null ? [] : nodes.filter((ip) => ip !== self);
      const reports = await Promise.all(others.map((ip) => askPeer(ip)));
      const count = others.length + 1;
      const clusters = reports.flatMap((each) => each?.cluster ?? []);
      const foreign = cluster && otherCluster(cluster, clusters, count);
      const ours = reports.filter((each) => each?.cluster?.id === cluster?.id);
      const isOutdated = ours.some((each) => (each?.cluster?.epoch ?? 0) > (cluster?.epoch ?? 0));
      const versions = ours.flatMap((each) => each?.serves ?? []);
      const lag = trackLag(await served.rrdp(), versions, { count, nowMs: monotonicMs() });
      shared.peers = { lag, isOutdated, isForeign: foreign !== null };
      shared.hostnames = Object.fromEntries(
        others.flatMap((ip, at) => {
          const hostname = reports[at]?.hostname;
          return hostname === undefined ? [] : [[ip, hostname]];
        }),
      );
      const worst = foreign ?? (lag && lagFault(lag));
      return { faults: worst === null ? [] : [worst] };
    },
  };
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
