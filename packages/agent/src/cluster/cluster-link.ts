import {
  type ClusterSettings,
  clusterPort,
  type Fault,
  type Ip,
  type Membership,
  ownAddress,
} from '@krillmanager/core';
import { ownFitness, type SeenNode, sharesTime } from '@krillmanager/health/failover/fitness';
import { type LabelPorts, labelKeeper } from '@krillmanager/health/failover/label-keeper';
import { lastHeartbeats, seenPeer } from '@krillmanager/health/heartbeats/seen-nodes';
import { healthProtocol } from '@krillmanager/health/shut-out/health-frames';
import type { HealthPorts, HealthWatch } from '@krillmanager/health/shut-out/health-watch';
import { type PeerWatch, watchPeers } from '@krillmanager/health/watch-peers';
import { monotonicMs } from '@krillmanager/host';
import {
  type ClusterPort,
  dial,
  openClusterPort,
  type Route,
} from '@krillmanager/peers/cluster-port/cluster-port';
import type { NodeState } from '@krillmanager/peers/cluster-port/heartbeat-frame';
import type { Identity, IdentityPorts } from '@krillmanager/peers/cluster-port/identity';
import { reading, type SeenByHeartbeats } from '@krillmanager/tasks';
import { keptContext } from '@krillmanager/tls/certificates/kept-context';
import type { Logger } from 'pino';
import { nodeListAge } from '../reconcile/node-list-age.ts';
import type { View } from '../reconcile/view.ts';
import { leadership, requestAnswers } from './leadership.ts';
import { identityKeeper } from './port-keeper.ts';
import { type RejoinPorts, swarmRejoin } from './swarm-rejoin.ts';

export type LinkPorts = IdentityPorts &
  LabelPorts &
  RejoinPorts &
  HealthPorts & {
    readonly isKrillPortTaken: () => boolean;
    readonly isKrillImageDamaged: () => boolean;
  };

type PeerRoutes = Readonly<Record<string, Route>>;

export type ClusterLink = ReturnType<typeof clusterLink>;

/**
 * The connection between this node's agent and the others, while the node is in a cluster.
 * It opens nothing before `follow`.
 */
export function clusterLink(ports: LinkPorts, log: Logger, lookSoon: () => void = () => undefined) {
  let nodes: readonly Ip[] = [];
  let self: Ip | null = null;
  let lastView: View | null = null;
  /** Null until this node has an identity, and its port is open. */
  let server: ClusterPort | null = null;
  let peers: PeerWatch | null = null;
  let checkOwnFitness = ownFitness();
  let fitnessFault: Fault | null = null;
  /** The nodes without Krill's port, as the loop last heard of them. */
  let lastPortConflicts = '';
  const [swarmDrained, setSwarmDrained] = reading<readonly Ip[]>([]);
  const lead = leaderDuties(ports, log, setSwarmDrained);
  const identity = identityKeeper(ports, (newIdentity) => server?.setIdentity(newIdentity));
  const contextOf = keptContext();

  const majority = (): boolean => peers?.heartbeats.seesMajority() ?? false;
  const ownState = (): NodeState => ({
    volume: lastView?.volume != null,
    manager: lastView !== null && managesSwarm(lastView),
    majority: majority(),
    ...(ports.isKrillPortTaken() && { krillPortTaken: true }),
    ...(ports.isKrillImageDamaged() && { krillImageDamaged: true }),
  });
  const seenNodes = (): readonly SeenNode[] =>
    nodes.map((ip) =>
      ip === self ? { ip, seen: true, skewMs: 0, ...ownState() } : seenPeer(ip, peers?.table),
    );
  const withHealth = (node: SeenNode): SeenNode => ({
    ...node,
    isDegraded: peers?.health.unfit().includes(node.ip) === true,
  });
  const withKrillPortTaken = (): readonly Ip[] =>
    seenNodes().flatMap(({ ip, krillPortTaken }) => (krillPortTaken ? [ip] : []));

  const checkPortConflicts = (): void => {
    const portConflicts = withKrillPortTaken().join();
    if (portConflicts !== lastPortConflicts) lookSoon();
    lastPortConflicts = portConflicts;
  };

  const openPort = (own: Ip, firstIdentity: Identity, routes: PeerRoutes) =>
    openClusterPort({
      self: own,
      port: clusterPort,
      identity: firstIdentity,
      routes,
      protocols: { [healthProtocol]: (socket) => peers?.health.answer(socket) },
      isNode: (ip) => nodes.includes(ip),
      state: ownState,
      membership: () => lastView && membershipIn(lastView, ports.clock.now()),
    });

  const startWatch = (own: Ip, firstIdentity: Identity, settings: ClusterSettings) =>
    watchPeers(ports, {
      self: own,
      settings,
      nodes: () => nodes,
      way: (peer) =>
        dial(
          { self: own, peer, port: clusterPort, identity: identity.current() ?? firstIdentity },
          contextOf,
        ),
      onMajority: checkPortConflicts,
      lookSoon,
      log,
    });

  const close = async (): Promise<void> => {
    const peersClosing = peers?.close();
    server?.close();
    peers = null;
    server = null;
    checkOwnFitness = ownFitness();
    fitnessFault = null;
    identity.forget();
    await peersClosing;
  };

  /**
   * @param routes what the port answers, once it is open
   * @returns why Krill cannot run on this node
   */
  const follow = async (view: View, routes: PeerRoutes): Promise<readonly Fault[]> => {
    const { settings, cluster } = view.memory;
    const own = settings === null ? null : ownAddress(settings.nodes, view.addresses);
    if (settings === null || cluster === null || own === null) {
      await close();
      return [];
    }
    nodes = settings.nodes;
    self = own;
    await identity.renew(view, own);
    const ownIdentity = identity.current();
    if (ownIdentity !== null) {
      server ??= await openPort(own, ownIdentity, routes);
      peers ??= startWatch(own, ownIdentity, settings);
      peers.heartbeats.setOthers(nodes.filter((ip) => ip !== own));
      await peers.health.follow(settings, view);
      fitnessFault = checkOwnFitness(seenNodes(), own, monotonicMs());
    }
    if (view.volume !== null && view.swarm?.leader === true) {
      await lead(view, own, majority() ? seenNodes().map(withHealth) : null);
    } else setSwarmDrained([]);
    return fitnessFault === null ? [] : [fitnessFault];
  };

  return {
    follow,
    close,
    majority,
    isCutOff: (): boolean => peers?.heartbeats.isCutOff() ?? false,
    withKrillPortTaken,
    swarmDrained,
    /** Null while the node has no heartbeats. */
    health: (): Pick<
      HealthWatch,
      'metrics' | 'faults' | 'shutOut' | 'isDrained' | 'readmit'
    > | null => peers?.health ?? null,
    roundTrips: (): ReadonlyMap<Ip, number> => peers?.table.roundTrips ?? new Map(),
    /** Heartbeats tell this at once, even while `follow` waits for the volume. */
    announce: (view: View): void => {
      lastView = view;
    },
    /** A mirror has no other node to compare its clock with. */
    sharesTime: ({ role }: Pick<View, 'role'>) => role === 'mirror' || sharesTime(seenNodes()),
    seen: (): SeenByHeartbeats => ({ majority: majority(), nodes: lastHeartbeats(peers?.table) }),
  };
}

function leaderDuties(ports: LinkPorts, log: Logger, onDrained: (nodes: readonly Ip[]) => void) {
  const say = (line: string) => log.info(line);
  const warn = (line: string) => log.warn(line);
  const keepLabels = labelKeeper(
    ports,
    (line, action) => (action ? ports.actions.record(action, line) : say(line)),
    onDrained,
  );
  const answerRequests = requestAnswers(ports, swarmRejoin(ports, say), warn);
  return leadership({ keepLabels, answerRequests, monotonicMs, warn });
}

const membershipIn = (view: View, nowMs: number): Membership => ({
  cluster: view.memory.cluster,
  nodes: view.memory.settings?.nodes ?? [],
  ...nodeListAge(view, nowMs),
});

const managesSwarm = ({ swarm }: View): boolean =>
  swarm?.state === 'active' && swarm.manager && swarm.problem === null;
