import type { RequestOptions } from 'node:https';
import { glusterdPort, type HealthReport, type Ip } from '@krillmanager/core';
import type { TcpCounters } from '@krillmanager/host';
import type { PeerTable } from '../../peer-table.ts';
import { withoutOverlap } from '../../without-overlap.ts';
import { isHeardByOthers, noteReports } from '../exchange-reports.ts';
import { failingScore } from '../thresholds.ts';
import { lossGauge } from './loss-gauge.ts';
import type { BrickPinger } from './peer-gauge.ts';
import { type Connect, openPeerLink, type PeerLink } from './peer-link.ts';

export interface LinkPorts {
  readonly peerTable: PeerTable;
  readonly dialer: (peer: Ip) => RequestOptions;
  /** Whether the small heartbeats of that node arrive. */
  readonly hasHeartbeats: (peer: Ip) => boolean;
  /** The nodes to which the kernel has to retransmit packets. */
  readonly findLosses: () => Promise<readonly Ip[]>;
  readonly countRetransmissions: () => Promise<ReadonlyMap<Ip, TcpCounters>>;
  readonly pingerOf: (peer: Ip, port: () => number | undefined) => BrickPinger;
  readonly ownPingMs: () => number;
  readonly readBrickWaits: () => Promise<ReadonlyMap<Ip, number>>;
  readonly mtu: () => number;
  readonly monotonicMs: () => number;
}

/** Each tick counts as unanswered until its answer arrives. So one such tick is normal. */
const isOverdue = ({ state }: PeerLink): boolean => state.unanswered > 1;
/** A lost packet can delay an answer by one more tick. A node that is silent for longer may be down. */
const isStillAnswering = ({ state }: PeerLink): boolean => state.unanswered <= 2;

/** A node without a brick may run Krill, too. Its glusterd answers the same ping. */
const pingPortOf = (report: HealthReport | undefined): number | undefined =>
  report?.brick === null ? glusterdPort : report?.brick.port;

/** Asks each other node for its health report every second (a tick). The answers measure the link and that node. */
export function measureLinks(ports: LinkPorts, connect: Connect) {
  const { peerTable, hasHeartbeats, mtu, monotonicMs } = ports;
  const links = new Map<Ip, PeerLink>();
  const retransmissions = lossGauge(ports.countRetransmissions);
  let brickWaits: ReadonlyMap<Ip, number> = new Map();

  const peersWhere = (isWanted: (link: PeerLink, ip: Ip) => boolean): readonly Ip[] =>
    [...links].flatMap(([ip, link]) => (isWanted(link, ip) ? [ip] : []));
  const isUp = (ip: Ip): boolean =>
    hasHeartbeats(ip) || isHeardByOthers(peerTable, ip, monotonicMs());
  /** A node that is down has no failing link. */
  const isMeasurable = (link: PeerLink, ip: Ip) => isUp(ip) && !link.connection.isRefused();
  const mayLosePackets = ({ state, connection, gauge }: PeerLink, ip: Ip): boolean =>
    state.unanswered > 0 && !connection.isRefused() && (isUp(ip) || !gauge.isDown());

  const checkLosses = withoutOverlap(async () => {
    for (const ip of await ports.findLosses()) links.get(ip)?.noteLoss();
  });
  const checkBrickWaits = withoutOverlap(async () => {
    brickWaits = await ports.readBrickWaits().catch(() => new Map());
  });

  const open = (peer: Ip): PeerLink =>
    openPeerLink(
      {
        dialer: () => ports.dialer(peer),
        pinger: ports.pingerOf(peer, () => pingPortOf(peerTable.healthReports.of(peer)?.value)),
        overduePeers: () => peersWhere(isOverdue),
        onAnswer: (answer, answerMs) => {
          retransmissions.answered(peer, answerMs);
          noteReports(peerTable, answer);
        },
        mtu,
        monotonicMs,
      },
      connect,
    );

  const measure = (ip: Ip, link: PeerLink, ownWriteMs: number): void =>
    link.measure(isMeasurable(link, ip), {
      roundTripMs: retransmissions.minRoundTripMs(ip),
      isHeard: hasHeartbeats(ip),
      hasWitness: [...links.keys()].some((other) => other !== ip && hasHeartbeats(other)),
      ownPingMs: ports.ownPingMs(),
      callMs: brickWaits.get(ip) ?? 0,
      otherCallMs: Math.max(0, ...[...brickWaits].map(([brick, ms]) => (brick === ip ? 0 : ms))),
      ownWriteMs,
    });

  return {
    setOthers: (others: readonly Ip[]): void => {
      peerTable.healthReports.nodes = others;
      for (const [ip, { connection, gauge }] of links) {
        if (others.includes(ip)) continue;
        connection.close();
        gauge.close();
        links.delete(ip);
        retransmissions.forget(ip);
      }
      for (const ip of others) if (!links.has(ip)) links.set(ip, open(ip));
    },
    /** @param ownWriteMs how long a write usually takes on this node; 0 if that is not known */
    tick: (ownWriteMs: number): void => {
      if (peersWhere(mayLosePackets).length > 0) void checkLosses();
      if (peersWhere(({ gauge }) => gauge.suspicion() !== null).length > 0) void checkBrickWaits();
      else brickWaits = new Map();
      retransmissions.tick(peersWhere(isStillAnswering));
      for (const [ip, link] of links) measure(ip, link, ownWriteMs);
      for (const { connection } of links.values()) connection.beat();
    },
    degradedLinks: (): HealthReport['links'] =>
      [...links].flatMap(([to, { state }]) => {
        const score = Math.max(state.strain, retransmissions.strain(to));
        return score > 0 ? [{ to, strain: score, isAnswering: state.strain < failingScore }] : [];
      }),
    measurablePeers: (): readonly Ip[] => peersWhere(isMeasurable),
    suspicions: () =>
      [...links].flatMap(([ip, { gauge }]) => {
        const suspicion = gauge.suspicion();
        return suspicion === null ? [] : [{ ip, is: suspicion }];
      }),
    resetScores: (ip: Ip): void => links.get(ip)?.gauge.resetScores(),
    /** Only its agent is away: the server has stayed up, and its brick still runs. */
    isRestarting: (ip: Ip, { brick }: HealthReport): boolean => {
      const link = links.get(ip);
      if (link === undefined || (brick !== null && link.gauge.isBrickRefusing())) return false;
      return !link.state.wasDown && (link.connection.isRefused() || hasHeartbeats(ip));
    },
  };
}
