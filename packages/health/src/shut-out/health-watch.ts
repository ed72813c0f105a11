import type { RequestOptions } from 'node:https';
import {
  type Actions,
  type ClusterSettings,
  type Containers,
  clusterPort,
  type Decision,
  degradedFaults,
  failingStrain,
  type Ip,
  messageOf,
  servedPorts,
  shutsOutDegraded,
} from '@krillmanager/core';
import {
  applyNftRules,
  countRetransmissions,
  monotonicMs,
  mtuOf,
  runCommand,
  shutOutRules,
  unacknowledgedPeers,
} from '@krillmanager/host';
import { managerCountFor } from '@krillmanager/plan';
import type { OwnBrick } from '@krillmanager/storage/brick/own-brick';
import { brickPinger, connectToBrick } from '@krillmanager/storage/brick/ping-brick';
import { readBrickWaits } from '@krillmanager/storage/volume/brick-waits';
import type { NodeView } from '@krillmanager/tasks';
import { enforceShutOut } from './enforce-shut-out.ts';
import { healthMetrics } from './health-metrics.ts';
import { measureNode } from './measure/measure-node.ts';
import { strainGauge, tickMs } from './measure/strain.ts';
import { shutOutVoter } from './shut-out-voter.ts';

export interface HealthPorts {
  readonly brick: OwnBrick;
  readonly containers: Pick<Containers, 'singletons'>;
  readonly actions: Actions & { readonly isPauseAssumed: () => boolean };
  /** Takes the state of the disk from which this node serves, at each tick. */
  readonly setDiskStalled: (isStalled: boolean) => void;
}

interface WatchOptions {
  readonly self: Ip;
  readonly settings: ClusterSettings;
  readonly way: (peer: Ip) => RequestOptions;
  readonly hears: (peer: Ip) => boolean;
  /** Ends the pause of the agent's loop. */
  readonly lookSoon: () => void;
  readonly warn: (line: string) => void;
}

/** The labels follow at the leader's next look, and the Swarm may first have to elect one. */
const electionMs = 30_000;

export type HealthWatch = ReturnType<typeof watchHealth>;

/**
 * Measures, compares with the other nodes, and shuts out what is degraded. It has its own timer,
 * because the agent's loop waits for Docker and the volume.
 */
export function watchHealth(ports: HealthPorts, options: WatchOptions) {
  const { self, way, hears, lookSoon, warn } = options;
  let { settings } = options;
  let decision: Decision | null = null;
  let unfitChangedAtMs = Number.NEGATIVE_INFINITY;
  let nodeShutOutAtMs: number | undefined;
  let isManager = false;
  let isLeader = false;
  let hasKrill = false;
  let mtu = 0;
  let tickedAtMs = monotonicMs();

  const others = () => settings.nodes.filter((ip) => ip !== self);
  const node = measureNode(ports.brick, self);
  const voter = shutOutVoter({
    self,
    way,
    hears,
    measured: () => ({ disks: node.disks(), brick: node.brick(), isManager, hasKrill }),
    cluster: () => ({
      nodes: settings.nodes,
      drained: settings.drained ?? [],
      managers: managerCountFor(settings, settings.nodes.length),
      bricks: node.bricks(),
      arbiter: settings.storage.arbiter,
      isOn: shutsOutDegraded(settings),
      isPaused: !ports.actions.permits('shut-out'),
      isPauseAssumed: ports.actions.isPauseAssumed(),
    }),
    pingerOf: (peer, portOf) =>
      brickPinger(async () => {
        const port = portOf();
        if (port === undefined) throw new Error(`the port of the brick on ${peer} is not known`);
        return connectToBrick(peer, port);
      }),
    ownPingMs: node.pingMs,
    readBrickWaits,
    findLosses: () => unacknowledgedPeers(clusterPort),
    countRetransmissions: () => countRetransmissions(clusterPort),
    mtu: () => mtu,
    monotonicMs,
  });
  const { exchange } = voter;
  const firewall = enforceShutOut({
    apply: (shutOut) => applyNftRules(shutOutRules(shutOut, self, servedPorts(settings))),
    monotonicMs,
    record: ports.actions.record,
  });

  /**
   * The Swarm cannot stop a Krill on a node that its leader does not reach. It starts a second one,
   * which waits for the locks. Only then does this Krill make way, so one of them always runs.
   */
  const handOver = strainGauge(async () => {
    const unfit = decision?.unfit ?? [];
    const containers =
      unfit.length === 0 ? [] : await ports.containers.singletons().catch(() => []);
    const krill = containers.find(({ name, running }) => name === 'krill' && running);
    hasKrill = krill !== undefined;
    const successor = [...exchange.reports()].find(
      ([ip, each]) => each.hasKrill && !unfit.includes(ip),
    );
    if (krill === undefined || successor === undefined || !unfit.includes(self)) return;
    ports.actions.record(
      'krill-stop',
      `stopping Krill here, so that it fails over to ${successor[0]}`,
    );
    await runCommand(['docker', 'stop', krill.id], { timeoutMs: 60_000 }).catch((error) =>
      warn(`Krill was not stopped: ${messageOf(error)}`),
    );
  });

  const tick = (): void => {
    // If the agent itself is starved, late answers say nothing about disk or brick.
    if (monotonicMs() - tickedAtMs < 1.5 * tickMs) node.tick();
    ports.setDiskStalled((node.disks()[0]?.strain ?? 0) >= failingStrain / 2);
    tickedAtMs = monotonicMs();
    const before = decision;
    voter.tick();
    decision = voter.decision();
    if (decision === null) return;
    if (decision.causes.length > (before?.causes.length ?? 0)) {
      for (const { what } of degradedFaults(decision)) warn(what);
    }
    // From the proposal on, so that the supervisor knows it before any lock is free.
    const begins = decision.proposal?.kind === 'node' && before?.shutOut?.kind !== 'node';
    if (begins) nodeShutOutAtMs = monotonicMs();
    // A node that is shut out sets no rules, and its view of the vote may come and go.
    const isSubject = decision.shutOut?.kind === 'node' && decision.shutOut.nodes.includes(self);
    firewall.follow(isSubject ? { ...decision, shutOut: null } : decision);
    handOver.tick();
    const isNews = decision.unfit.join() !== (before?.unfit.join() ?? '');
    if (isNews) unfitChangedAtMs = monotonicMs();
    const awaitsLeader = isManager && !isLeader && decision.shutOut?.kind === 'node';
    if (isNews || (awaitsLeader && monotonicMs() - unfitChangedAtMs < electionMs)) lookSoon();
  };
  const timer = setInterval(tick, tickMs);

  return {
    /** Takes the news of each look of the loop. */
    follow: async (newSettings: ClusterSettings, { swarm }: NodeView): Promise<void> => {
      settings = newSettings;
      // A manager keeps its vote while Docker is slow to answer.
      if (swarm !== null) isManager = swarm.state === 'active' && swarm.manager;
      isLeader = swarm?.leader === true;
      exchange.setOthers(others());
      mtu = await mtuOf(self);
    },
    bricks: node.bricks,
    answer: voter.answer,
    readmit: voter.readmit,
    isDrained: voter.isDrained,
    metrics: () => healthMetrics(voter.ownReport(), exchange.measured(), decision?.shutOut ?? null),
    unfit: (): readonly Ip[] => decision?.unfit ?? [],
    nodeShutOutAt: () => nodeShutOutAtMs,
    shutOut: () => decision?.shutOut ?? null,
    faults: () => [...voter.faults(), ...firewall.faults()],
    close: async (): Promise<void> => {
      clearInterval(timer);
      ports.setDiskStalled(false);
      exchange.close();
      await Promise.all([firewall.close(), node.close()]);
    },
  };
}
