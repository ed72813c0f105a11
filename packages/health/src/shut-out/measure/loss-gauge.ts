import type { DegradationScore, Ip } from '@krillmanager/core';
import type { TcpCounters } from '@krillmanager/host';
import { withoutOverlap } from '../../without-overlap.ts';
import { scoreAfter } from './degradation-score.ts';

/** The kernel retransmits a lost packet after 200 ms at the earliest. */
const lateMs = 150;
/** Counting needs a process. So it goes on only for this many ticks after a late answer. */
const watchedTicks = 10;
/** More bytes in one tick count as a bulk transfer. Probes and status need less, also with jumbo frames. */
const transferBytes = 64_000;

interface Link {
  minRoundTripMs: number;
  ticksLeft: number;
  counters?: TcpCounters | undefined;
  strain: DegradationScore;
}

/**
 * Finds links that lose some packets. Each answer still comes within a second, but a ROA waits for
 * hundreds of round trips. A second counts if the kernel has retransmitted a packet in it, unless this
 * node transfers logs or a backup: TCP finds the speed of a link by losing packets.
 */
export function lossGauge(countRetransmissions: () => Promise<ReadonlyMap<Ip, TcpCounters>>) {
  const links = new Map<Ip, Link>();
  let answeringPeers: readonly Ip[] = [];

  const countLosses = withoutOverlap(async () => {
    const counts = await countRetransmissions().catch(() => new Map<Ip, TcpCounters>());
    const growthOf = (ip: Ip, counter: keyof TcpCounters): number => {
      const [formerCounters, newCounters] = [links.get(ip)?.counters, counts.get(ip)];
      return formerCounters && newCounters ? newCounters[counter] - formerCounters[counter] : 0;
    };
    // The sum falls when a connection closes.
    const isTransferring = [...links.keys()].some(
      (ip) => Math.abs(growthOf(ip, 'bytes')) > transferBytes,
    );
    for (const [ip, link] of links) {
      const hasLost = growthOf(ip, 'lost') > 0 && answeringPeers.includes(ip);
      if (!(hasLost && isTransferring)) link.strain = scoreAfter(link.strain, hasLost);
      link.counters = counts.get(ip);
    }
  });

  return {
    answered: (ip: Ip, ms: number): void => {
      const link = links.getOrInsert(ip, { minRoundTripMs: ms, ticksLeft: 0, strain: 0 });
      link.minRoundTripMs = Math.min(link.minRoundTripMs, ms);
      if (ms > link.minRoundTripMs + lateMs) link.ticksLeft = watchedTicks;
    },
    /** @param peers the nodes that answer. Packets to a node that is down are retransmitted, too */
    tick: (peers: readonly Ip[]): void => {
      answeringPeers = peers;
      const allLinks = [...links.values()];
      if (allLinks.some(({ ticksLeft, strain }) => ticksLeft > 0 || strain > 0)) void countLosses();
      else for (const link of allLinks) link.counters = undefined;
      for (const link of allLinks) link.ticksLeft = Math.max(0, link.ticksLeft - 1);
    },
    strain: (ip: Ip): DegradationScore => links.get(ip)?.strain ?? 0,
    minRoundTripMs: (ip: Ip): number => links.get(ip)?.minRoundTripMs ?? 0,
    forget: (ip: Ip): void => void links.delete(ip),
  };
}
