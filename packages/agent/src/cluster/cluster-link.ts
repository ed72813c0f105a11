import { type Fault, type Ip, type Membership, ownAddress, type Swarm } from '@krillmanager/core';
import { electionWatch, expectsElection } from '@krillmanager/health/failover/election';
import { ownFitness, type SeenNode, sharesTime } from '@krillmanager/health/failover/fitness';
import { lastHeartbeats, seenPeer } from '@krillmanager/health/heartbeats/seen-nodes';
import { healthProtocol } from '@krillmanager/health/shut-out/health-frames';
import { type PeerWatch, type WatchPorts, watchPeers } from '@krillmanager/health/watch-peers';
import { monotonicMs, type Route } from '@krillmanager/host';
import type { NodeState } from '@krillmanager/peers/cluster-port/heartbeat-frame';
import type { IdentityPorts } from '@krillmanager/peers/cluster-port/identity';
import { nodeListAge } from '../reconcile/node-list-age.ts';
import type { View } from '../reconcile/view.ts';
import { type LeaderPorts, leaderDuties } from './leadership.ts';
import { portKeeper } from './port-keeper.ts';

export type LinkPorts = IdentityPorts &
  LeaderPorts &
  WatchPorts & {
    readonly swarm: Pick<Swarm, 'membership'>;
    readonly state: { readonly isKrillPortTaken: boolean; readonly isKrillImageDamaged: boolean };
  };

export type ClusterLink = ReturnType<typeof clusterLink>;

/**
 * Runs what a node does only in a cluster: the mutual-TLS port for other agents (9654), the heartbeats and health
 * checks of its peers, and the Swarm leader's duties. The agent calls `follow` with each new observation (view) of its
 * node. That starts or stops these parts, and nothing is open before the first call.
 */
export function clusterLink(ports: LinkPorts) {
  let nodes: readonly Ip[] = [];
  let self: Ip | null = null;
  let lastView: View | null = null;
  /** Null until the port is open. */
  let peers: PeerWatch | null = null;
  let checkOwnFitness = ownFitness();
  let fitnessFault: Fault | null = null;
  /** The nodes on which Krill's port is taken, as last reported to the loop. */
  let lastPortConflicts = '';
  let swarmDrained: readonly Ip[] = [];
  const runLeaderDuties = leaderDuties(ports, (drained) => {
    swarmDrained = drained;
  });
  const port = portKeeper(ports);

  const majority = (): boolean => peers?.heartbeats.seesMajority() ?? false;
  const ownState = (): NodeState => ({
    volume: lastView?.volume != null,
    manager: lastView !== null && managesSwarm(lastView),
    majority: majority(),
    ...(ports.state.isKrillPortTaken && { krillPortTaken: true }),
    ...(ports.state.isKrillImageDamaged && { krillImageDamaged: true }),
  });
  const seenNodes = (): readonly SeenNode[] =>
    nodes.map((ip) => ({
      ...(ip === self
        ? { ip, seen: true, skewMs: 0, ...ownState() }
        : seenPeer(ports.peerTable, ip, monotonicMs())),
      isDegraded: peers?.health.unfit().includes(ip) === true,
    }));
  const withKrillPortTaken = (): readonly Ip[] =>
    seenNodes().flatMap(({ ip, krillPortTaken }) => (krillPortTaken ? [ip] : []));

  const checkElection = electionWatch(ports.swarm, async () => {
    if (lastView?.volume && self)
      await runLeaderDuties(lastView, self, majority() ? seenNodes() : null);
  });

  const onMajority = (): void => {
    if (expectsElection(ports.peerTable, monotonicMs())) void checkElection();
    const portConflicts = withKrillPortTaken().join();
    if (portConflicts !== lastPortConflicts) ports.observeSoon();
    lastPortConflicts = portConflicts;
  };

  const close = async (): Promise<void> => {
    const peersClosing = peers?.close();
    port.close();
    peers = null;
    checkOwnFitness = ownFitness();
    fitnessFault = null;
    await peersClosing;
  };

  /**
   * @param routes what the port answers, once it is open
   * @returns why Krill cannot run on this node
   */
  const follow = async (view: View, routes: Readonly<Record<string, Route>>) => {
    const { settings, cluster } = view.localState;
    const ownIp = settings === null ? null : ownAddress(settings.nodes, view.addresses);
    if (settings === null || cluster === null || ownIp === null) {
      await close();
      return [];
    }
    nodes = settings.nodes;
    self = ownIp;
    const dialer = await port.keepOpen(view, ownIp, {
      routes,
      protocols: { [healthProtocol]: (socket) => peers?.health.answer(socket) },
      isNode: (ip) => nodes.includes(ip),
      state: ownState,
      membership: () => lastView && membershipIn(lastView, ports.clock.now()),
    });
    if (dialer !== null) {
      peers ??= watchPeers(ports, {
        self: ownIp,
        settings,
        nodes: () => nodes,
        dialer,
        onMajority,
      });
      peers.heartbeats.setOthers(nodes.filter((ip) => ip !== ownIp));
      await peers.health.follow(settings, view);
      fitnessFault = checkOwnFitness(seenNodes(), ownIp, monotonicMs());
    }
    if (view.volume !== null && view.swarm?.leader === true)
      await runLeaderDuties(view, ownIp, majority() ? seenNodes() : null);
    else swarmDrained = [];
    return fitnessFault === null ? [] : [fitnessFault];
  };

  return {
    follow,
    close,
    majority,
    isCutOff: (): boolean => peers?.heartbeats.isCutOff() ?? false,
    withKrillPortTaken,
    areBricksInSync: (): boolean =>
      lastView?.volume != null && (peers?.health.areBricksInSync() ?? false),
    swarmDrained: () => swarmDrained,
    /** Null while the node has no heartbeats. */
    health: (): Pick<
      PeerWatch['health'],
      'metrics' | 'faults' | 'shutOut' | 'isDrained' | 'readmit'
    > | null => peers?.health ?? null,
    /** The heartbeats carry this view at once, even while `follow` waits for the volume. */
    announce: (view: View): void => {
      lastView = view;
    },
    /** A mirror has no other node to compare its clock with. */
    sharesTime: ({ role }: Pick<View, 'role'>) => role === 'mirror' || sharesTime(seenNodes()),
    seen: () => ({ majority: majority(), nodes: lastHeartbeats(ports.peerTable, monotonicMs()) }),
  };
}

const membershipIn = (view: View, nowMs: number): Membership => ({
  cluster: view.localState.cluster,
  nodes: view.localState.settings?.nodes ?? [],
  ...nodeListAge(view, nowMs),
});

const managesSwarm = ({ swarm }: View): boolean =>
  swarm?.state === 'active' && swarm.manager && swarm.problem === null;
