import {
  agentReports,
  type Fault,
  fault,
  type Ip,
  isUnverified,
  ownAddress,
  type PeerReport,
  paths,
  readableToAll,
  type ServedVersions,
} from '@krillmanager/core';
import type { Task, Writes } from '@krillmanager/tasks';
import { lagFault, lagTracker, majorityOfCluster } from './lag/lag.ts';
import { foreignClusterFault } from './membership/foreign-cluster.ts';
import type { HealthState } from './state.ts';
import type { HealthTaskPorts } from './task-ports.ts';

const servedFile = `${paths.heartbeats}/${agentReports.served}`;

/** Compares this node with the others: their clusters, floating addresses and served versions. */
export function checkPeers(ports: HealthTaskPorts & Writes<HealthState, 'peerVerdict'>): Task {
  const { served, monotonicMs, actions, local, clock, state, peers } = ports;
  const { peerReports } = ports.state.peerTable;
  const trackLag = lagTracker();
  const filterLasting = lastingFaults();
  return {
    name: 'peers',
    everyMs: 5000,
    run: async ({ localState: { cluster, settings }, addresses }) => {
      const nodes = settings?.nodes ?? [];
      const self = ownAddress(nodes, addresses);
      const others = cluster === null || self === null ? [] : nodes.filter((ip) => ip !== self);
      const nodeCount = others.length + 1;
      peerReports.nodes = others;
      await peerReports.poll(peers.report, monotonicMs());
      // Reports came over mutual TLS. Claims are unauthenticated: they can raise a fault, but prove nothing.
      const [reports, claims] = [peerReports.authenticated(), peerReports.claims()];
      const allReports = [...reports.values(), ...claims.values()];
      const isOurs = (report: PeerReport | undefined) => report?.cluster?.id === cluster?.id;
      const clusterReports = [...reports].filter(([, report]) => isOurs(report));
      for (const [, { pause }] of clusterReports) if (pause) void actions.offerPause(pause);
      // Any pause of the peers is known now, so automatic actions need not wait for it any longer.
      actions.awaitPeers(false);

      const ownReport =
        self &&
        clusterReports.some(([, { floating }]) => floating?.length) &&
        (await peers.report(self));
      const ownFloating = (ownReport && !isUnverified(ownReport) && ownReport.floating) || [];
      const peerFaults = others.flatMap((ip) => {
        const address = reports.get(ip)?.floating?.find((each) => ownFloating.includes(each));
        if (address !== undefined) return [duplicateFault(ip, address)];
        return isOurs(claims.get(ip)) ? [unverifiedFault(ip)] : [];
      });
      const faults = filterLasting(peerFaults, monotonicMs());

      const versions = clusterReports.flatMap(([, { serves }]) => serves ?? []);
      const ownVersion = await served.rrdp();
      const lag = trackLag(ownVersion, versions, {
        rule: majorityOfCluster(nodeCount),
        nowMs: monotonicMs(),
      });
      const foreignFault = (evidence: readonly PeerReport[]) =>
        cluster && foreignClusterFault(cluster, evidence, nodeCount);
      const isOutdated = allReports.some(
        (report) => isOurs(report) && (report.cluster?.epoch ?? 0) > (cluster?.epoch ?? 0),
      );
      state.peerVerdict = {
        lag,
        isOutdated,
        isForeign: foreignFault([...reports.values()]) !== null,
      };

      // Krill's supervisor lets an old key be revoked only when the nodes serve the new key's objects.
      const nodeVersions = [
        ...(ownVersion && self ? [{ ip: self, ...ownVersion }] : []),
        ...clusterReports.flatMap(([ip, { serves }]) => (serves ? [{ ip, ...serves }] : [])),
      ];
      const record: ServedVersions = { atMs: clock.now(), nodes: nodeVersions };
      if (nodeVersions.length > 0)
        await local.write(servedFile, JSON.stringify(record), readableToAll);
      const worstFault = foreignFault(allReports) ?? (lag && lagFault(lag));
      return { faults: worstFault === null ? faults : [worstFault, ...faults] };
    },
  };
}

/** A fault must last this long: longer than an agent's start, a round of `replace-keys`, or a VRRP election. */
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
