import type { RequestOptions } from 'node:https';
import {
  failingStrain,
  glusterdPort,
  type HealthReport,
  type Ip,
  type LinkHealth,
  type Suspicion,
} from '@krillmanager/core';
import type { TcpCounters } from '@krillmanager/host';
import { pulse } from '../pulse.ts';
import { type HealthAnswer, lineOf, questionSchema, readLines } from './health-frames.ts';
import { lossGauge } from './measure/loss-gauge.ts';
import type { BrickPinger } from './measure/peer-gauge.ts';
import { openPeerLink, type PeerLink } from './measure/peer-link.ts';
import { nextStrain, strainGauge } from './measure/strain.ts';

/** An older report is not known. One that a third node passes on is up to three ticks old. */
const reportValidMs = 8000;
/** For the last report of an agent that restarts. */
const restartMs = 30_000;
/** For the word of a third node that a node is up. */
const witnessValidMs = 4000;
/** Between two connections, the kernel has no packet that waits. */
const lossValidMs = 4000;

export interface ExchangeOptions {
  readonly self: Ip;
  readonly way: (peer: Ip) => RequestOptions;
  /** Whether the small heartbeats of that node arrive. */
  readonly hears: (peer: Ip) => boolean;
  /** The nodes to which the kernel has to repeat packets. */
  readonly findLosses: () => Promise<readonly Ip[]>;
  readonly countRetransmissions: () => Promise<ReadonlyMap<Ip, TcpCounters>>;
  readonly pingerOf: (peer: Ip, port: () => number | undefined) => BrickPinger;
  readonly ownPingMs: () => number;
  readonly readBrickWaits: () => Promise<ReadonlyMap<Ip, number>>;
  readonly mtu: () => number;
  readonly monotonicMs: () => number;
}

/** A node without a brick may run Krill, too. Its glusterd answers the same ping. */
const pingPortOf = (report: HealthReport | undefined): number | undefined =>
  report?.brick === null ? glusterdPort : report?.brick.port;

/** Asks every other node for its report. Each question fills a whole packet, and so tests the link. */
export function exchangeReports(options: ExchangeOptions, connect = pulse<HealthAnswer>) {
  const { self, way, hears, findLosses, mtu, monotonicMs } = options;
  const links = new Map<Ip, PeerLink>();
  const retransmissions = lossGauge(options.countRetransmissions);
  const lastReports = new Map<Ip, { readonly report: HealthReport; readonly atMs: number }>();

  const recentReports = (maxAgeMs = reportValidMs) =>
    [...lastReports].filter(([, { atMs }]) => monotonicMs() - atMs <= maxAgeMs);
  const isUp = (ip: Ip): boolean =>
    hears(ip) ||
    recentReports(witnessValidMs).some(
      ([by, { report }]) => by !== ip && !report.unheard.includes(ip),
    );
  /** A node that is down has no failing link. */
  const isMeasured = ([ip, link]: [Ip, PeerLink]): boolean => isUp(ip) && !link.pulse.isRefused();
  const isRestarting = (ip: Ip, { brick }: HealthReport): boolean => {
    const link = links.get(ip);
    if (link === undefined || (brick !== null && link.peer.isBrickRefusing())) return false;
    return !link.state.wasDown && (link.pulse.isRefused() || hears(ip));
  };
  const silentPeers = () =>
    [...links].filter(([, link]) => link.state.unanswered > 1).map(([ip]) => ip);

  const losses = strainGauge(async () => {
    const lossyPeers = await findLosses();
    for (const [ip, link] of links)
      if (lossyPeers.includes(ip)) link.state.lostAtMs = monotonicMs();
  });

  let brickWaits: ReadonlyMap<Ip, number> = new Map();
  const openCalls = strainGauge(async () => {
    brickWaits = await options.readBrickWaits().catch(() => new Map());
  });

  const takeReports = ({ askedAt, reports }: HealthAnswer): void => {
    for (const { ip, ageMs, report } of reports) {
      const atMs = askedAt - ageMs;
      if (links.has(ip) && atMs > (lastReports.get(ip)?.atMs ?? 0))
        lastReports.set(ip, { report, atMs });
    }
  };

  const open = (peer: Ip): PeerLink =>
    openPeerLink(
      {
        way: () => way(peer),
        pinger: options.pingerOf(peer, () => pingPortOf(lastReports.get(peer)?.report)),
        lacks: silentPeers,
        onAnswer: (answer, answerMs) => {
          retransmissions.answered(peer, answerMs);
          takeReports(answer);
        },
        mtu,
        monotonicMs,
      },
      connect,
    );

  const setOthers = (others: readonly Ip[]): void => {
    for (const [ip, link] of links) {
      if (others.includes(ip)) continue;
      link.pulse.close();
      link.peer.close();
      links.delete(ip);
      lastReports.delete(ip);
      retransmissions.forget(ip);
    }
    for (const ip of others) if (!links.has(ip)) links.set(ip, open(ip));
  };

  const mayLosePackets = ([ip, link]: [Ip, PeerLink]): boolean =>
    link.state.unanswered > 0 && !link.pulse.isRefused() && (isUp(ip) || !link.peer.isDown());

  const measure = (ip: Ip, link: PeerLink, ownWriteMs: number): void => {
    const { unanswered } = link.state;
    // An agent that is only slow does not make its link fail.
    const isLossy = link.pulse.isUnrouted() || monotonicMs() - link.state.lostAtMs <= lossValidMs;
    link.state.strain = nextStrain(
      link.state.strain,
      isLossy && isMeasured([ip, link]) ? unanswered : 0,
    );
    link.peer.tick({
      unanswered,
      answerMs: link.state.answerMs,
      roundTripMs: retransmissions.quickestMs(ip),
      isLossy,
      isHeard: hears(ip),
      isRefused: link.pulse.isRefused(),
      hasWitness: [...links.keys()].some((other) => other !== ip && hears(other)),
      ownPingMs: options.ownPingMs(),
      callMs: brickWaits.get(ip) ?? 0,
      otherCallMs: Math.max(0, ...[...brickWaits].map(([brick, ms]) => (brick === ip ? 0 : ms))),
      ownWriteMs,
    });
    link.state.wasDown ||= link.peer.isDown();
    link.state.unanswered += 1;
  };

  return {
    setOthers,
    /** @param ownWriteMs how long a write usually takes on this node; 0 if that is not known */
    tick: (ownWriteMs: number): void => {
      if ([...links].some(mayLosePackets)) losses.tick();
      if ([...links.values()].some(({ peer }) => peer.suspicion() !== null)) openCalls.tick();
      else brickWaits = new Map();
      retransmissions.tick(
        [...links].flatMap(([ip, { state }]) => (state.unanswered <= 2 ? [ip] : [])),
      );
      for (const [ip, link] of links) measure(ip, link, ownWriteMs);
      for (const link of links.values()) link.pulse.beat();
    },
    links: (): readonly LinkHealth[] =>
      [...links].flatMap(([to, link]) => {
        const strain = Math.max(link.state.strain, retransmissions.strain(to));
        const isAnswering = link.state.strain < failingStrain;
        return strain > 0 ? [{ to, strain, isAnswering }] : [];
      }),
    /** The nodes to which a link can be measured now. */
    measured: (): readonly Ip[] => [...links].filter(isMeasured).map(([ip]) => ip),
    suspicions: (): readonly Suspicion[] =>
      [...links].flatMap(([ip, { peer }]) => {
        const is = peer.suspicion();
        return is === null ? [] : [{ ip, is }];
      }),
    forgive: (ip: Ip): void => links.get(ip)?.peer.forgive(),
    /** @param voters their last reports outlast a restart of their agents */
    reports: (voters: readonly Ip[] = []) =>
      new Map(
        [
          ...recentReports(restartMs).filter(
            ([ip, { report }]) => voters.includes(ip) && isRestarting(ip, report),
          ),
          ...recentReports(),
        ].map(([ip, { report }]) => [ip, report]),
      ),
    /**
     * Gives the reader for a connection of another agent.
     * @param own gives null while this agent starts
     */
    answer: (
      socket: { readonly write: (line: string) => unknown },
      own: () => HealthReport | null,
    ) =>
      readLines(questionSchema, ({ askedAt, lacks: missingNodes }) => {
        const relayedReports = recentReports()
          .filter(([ip]) => missingNodes.includes(ip))
          .map(([ip, { report, atMs }]) => ({ ip, report, ageMs: monotonicMs() - atMs }));
        const report = own();
        const reports = [...(report ? [{ ip: self, report, ageMs: 0 }] : []), ...relayedReports];
        socket.write(lineOf({ askedAt, reports }));
      }),
    close: (): void => setOthers([]),
  };
}
