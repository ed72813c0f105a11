import {
  type Actions,
  type ClusterSettings,
  clusterPort,
  type Ip,
  servedPorts,
  shutsOutDegraded,
} from '@krillmanager/core';
import {
  applyNftRules,
  countRetransmissions,
  monotonicMs,
  mtuOf,
  shutOutRules,
  unacknowledgedPeers,
} from '@krillmanager/host';
import { managerCountFor } from '@krillmanager/plan';
import { readBrickWaits } from '@krillmanager/storage/brick/brick-waits';
import type { OwnBrick } from '@krillmanager/storage/brick/own-brick';
import { brickPinger, connectToBrick } from '@krillmanager/storage/brick/ping-brick';
import type { NodeView, Writes } from '@krillmanager/tasks';
import { pulse } from '../pulse.ts';
import type { HealthState } from '../state.ts';
import { areBricksInSync } from './bricks-in-sync.ts';
import type { Decision } from './decide/decide-shut-out.ts';
import { degradedFaults } from './decide/degraded-faults.ts';
import { enforceShutOut } from './enforce-shut-out.ts';
import { type HandOverPorts, krillHandOver } from './hand-over-krill.ts';
import { healthMetrics } from './health-metrics.ts';
import { tickMs } from './measure/degradation-score.ts';
import type { LinkPorts } from './measure/measure-links.ts';
import { measureNode } from './measure/measure-node.ts';
import { shutOutVoter } from './shut-out-voter.ts';
import { failingScore } from './thresholds.ts';

export interface HealthPorts
  extends HandOverPorts,
    Pick<LinkPorts, 'dialer' | 'hasHeartbeats' | 'peerTable'> {
  readonly brick: OwnBrick;
  readonly actions: Actions & { readonly isPauseAssumed: () => boolean };
  readonly state: Writes<HealthState, 'isDiskStalled'>['state'];
  /** Wakes the agent's loop. */
  readonly observeSoon: () => void;
}

/** The leader's loop sets the labels, and after a shut-out the Swarm may first have to elect one. */
const electionMs = 30_000;

/** Reports come every second. */
const currentReportMs = 3000;

const linkProbes = {
  pingerOf: (peer: Ip, portOf: () => number | undefined) =>
    brickPinger(async () => {
      const port = portOf();
      if (port === undefined) throw new Error(`the port of the brick on ${peer} is not known`);
      return connectToBrick(peer, port);
    }),
  readBrickWaits,
  findLosses: () => unacknowledgedPeers(clusterPort),
  countRetransmissions: () => countRetransmissions(clusterPort),
  monotonicMs,
};

const clusterOf = (settings: ClusterSettings, { actions }: HealthPorts) => ({
  nodes: settings.nodes,
  drained: settings.drained ?? [],
  managers: managerCountFor(settings, settings.nodes.length),
  arbiter: settings.storage.arbiter,
  isOn: shutsOutDegraded(settings),
  isPaused: !actions.permits('shut-out'),
  isPauseAssumed: actions.isPauseAssumed(),
});

/**
 * Measures disks, brick and links, votes with the other nodes, and shuts out (blocks by firewall) what is degraded.
 * Unfit nodes must not run Krill. It has its own timer, because the agent's loop waits for Docker and the volume.
 */
export function watchHealth(ports: HealthPorts, self: Ip, firstSettings: ClusterSettings) {
  let settings = firstSettings;
  let unfitChangedAtMs = Number.NEGATIVE_INFINITY;
  let nodeShutOutAtMs: number | undefined;
  let isManager = false;
  let isLeader = false;
  let mtu = 0;
  let tickedAtMs = monotonicMs();

  const unfit = (): readonly Ip[] => voter.decision()?.unfit ?? [];
  const shutOut = () => voter.decision()?.shutOut ?? null;
  const node = measureNode(ports.brick, self);
  const handOver = krillHandOver(ports, self, unfit);
  const voter = shutOutVoter(
    {
      ...ports,
      ...linkProbes,
      self,
      measured: () => ({ ...node.health(), isManager, hasKrill: handOver.hasKrill() }),
      cluster: () => ({ ...clusterOf(settings, ports), bricks: node.bricks() }),
      ownPingMs: node.pingMs,
      mtu: () => mtu,
    },
    pulse,
  );
  const firewall = enforceShutOut({
    apply: (subject) => applyNftRules(shutOutRules(subject, self, servedPorts(settings))),
    monotonicMs,
    record: ports.actions.record,
  });

  const act = (decision: Decision, formerDecision: Decision | null): void => {
    if (decision.causes.length > (formerDecision?.causes.length ?? 0))
      for (const { what } of degradedFaults(decision)) ports.warn(what);
    // Krill's supervisor gets this time. It counts from the proposal, so that it is known before any lock is free.
    const isBeginning =
      decision.proposal?.kind === 'node' && formerDecision?.shutOut?.kind !== 'node';
    if (isBeginning) nodeShutOutAtMs = monotonicMs();
    // A node that is shut out sets no rules, and its view of the vote may flap.
    const isSubject = decision.shutOut?.kind === 'node' && decision.shutOut.nodes.includes(self);
    firewall.follow(isSubject ? { ...decision, shutOut: null } : decision);
    void handOver.check();
    const hasUnfitChanged = decision.unfit.join() !== (formerDecision?.unfit.join() ?? '');
    if (hasUnfitChanged) unfitChangedAtMs = monotonicMs();
    const awaitsLeader = isManager && !isLeader && decision.shutOut?.kind === 'node';
    if (hasUnfitChanged || (awaitsLeader && monotonicMs() - unfitChangedAtMs < electionMs))
      ports.observeSoon();
  };

  const brickOf = (ip: Ip) => {
    if (ip === self) return node.health().brick;
    const report = ports.peerTable.healthReports.of(ip);
    return report && monotonicMs() - report.atMs <= currentReportMs
      ? report.value.brick
      : undefined;
  };

  const timer = setInterval(() => {
    // If the agent itself is starved, late answers say nothing about disk or brick.
    if (monotonicMs() - tickedAtMs < 1.5 * tickMs) node.tick();
    ports.state.isDiskStalled = (node.health().disks[0]?.strain ?? 0) >= failingScore / 2;
    tickedAtMs = monotonicMs();
    const formerDecision = voter.decision();
    voter.tick();
    const decision = voter.decision();
    if (decision !== null) act(decision, formerDecision);
  }, tickMs);

  return {
    /** Call it after each observation of the loop. */
    follow: async (newSettings: ClusterSettings, { swarm }: NodeView): Promise<void> => {
      settings = newSettings;
      // A manager keeps its vote while Docker is slow to answer.
      if (swarm !== null) isManager = swarm.state === 'active' && swarm.manager;
      isLeader = swarm?.leader === true;
      voter.links.setOthers(settings.nodes.filter((ip) => ip !== self));
      mtu = await mtuOf(self);
    },
    bricks: node.bricks,
    areBricksInSync: () => shutOut() === null && areBricksInSync(self, node.bricks(), brickOf),
    answer: voter.answer,
    readmit: voter.readmit,
    isDrained: voter.isDrained,
    unfit,
    shutOut,
    nodeShutOutAt: () => nodeShutOutAtMs,
    metrics: () => healthMetrics(voter.ownReport(), voter.links.measurablePeers(), shutOut()),
    faults: () => [...voter.faults(), ...firewall.faults()],
    close: async (): Promise<void> => {
      clearInterval(timer);
      ports.state.isDiskStalled = false;
      voter.links.setOthers([]);
      await Promise.all([firewall.close(), node.close()]);
    },
  };
}
