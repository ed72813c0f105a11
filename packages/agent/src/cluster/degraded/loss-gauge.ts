import type { Ip, Strain } from '@krillmanager/core';
import { strainAfter, strainGauge } from './strain.ts';

/** The kernel repeats a lost packet after 200 ms at the earliest. */
const lateMs = 150;
/** Counting needs a process. So it goes on only for this many ticks after a late answer. */
const watchedTicks = 10;

interface Link {
  quickestMs: number;
  ticksLeft: number;
  repeated: number | undefined;
  strain: Strain;
}

/**
 * Finds links that lose some packets. Each answer still comes within a second, but a ROA waits for
 * hundreds of round trips. A second counts if the kernel has repeated a packet in it.
 */
export function lossGauge(countRetransmissions: () => Promise<ReadonlyMap<Ip, number>>) {
  const links = new Map<Ip, Link>();
  let answering: readonly Ip[] = [];

  const counting = strainGauge(async () => {
    const counts = await countRetransmissions().catch(() => new Map<Ip, number>());
    for (const [ip, link] of links) {
      const [before, now] = [link.repeated, counts.get(ip)];
      const hasLost = before !== undefined && now !== undefined && now > before;
      link.strain = strainAfter(link.strain, hasLost && answering.includes(ip));
      link.repeated = now;
    }
  });

  return {
    answered: (ip: Ip, ms: number): void => {
      const link = links.get(ip) ?? {
        quickestMs: ms,
        ticksLeft: 0,
        repeated: undefined,
        strain: 0,
      };
      links.set(ip, link);
      link.quickestMs = Math.min(link.quickestMs, ms);
      if (ms > link.quickestMs + lateMs) link.ticksLeft = watchedTicks;
    },
    /** @param peers those that answer. Packets to a node that is down are repeated, too */
    tick: (peers: readonly Ip[]): void => {
      answering = peers;
      const all = [...links.values()];
      if (all.some(({ ticksLeft, strain }) => ticksLeft > 0 || strain > 0)) counting.tick();
      else for (const link of all) link.repeated = undefined;
      for (const link of all) link.ticksLeft = Math.max(0, link.ticksLeft - 1);
    },
    strain: (ip: Ip): Strain => links.get(ip)?.strain ?? 0,
    forget: (ip: Ip): void => void links.delete(ip),
  };
}
