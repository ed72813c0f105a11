/**
 * Judges another node from outside, for the faults that it cannot report itself.
 *
 * While its agent is late, two figures show whether that harms the others. The volume's open calls show
 * a brick that holds up the writes. A ping shows one so slow that GlusterFS has dropped it, while its
 * node may still hold Krill's locks.
 *
 * Invariant: a node that is down, or whose agent alone is stopped, is at most `late`.
 */

import type { Suspicion } from '@krillmanager/core';
import { failingScore, healthyScore } from '../thresholds.ts';
import { scoreAfter, scoreGauge } from './degradation-score.ts';

const slowPingMs = 300;
/** A call to a brick is slow above this time, because one ROA needs hundreds of calls. */
const slowCallMs = 75;
/** The limit while the peer's agent is stopped. That is no sign of a slow server, and an upgrade keeps disks busy. */
const stalledCallMs = 2000;
const slowerTimes = 10;
const downAfterTicks = 3;
/** Two reboots in a row are two outages, and not yet flapping. */
const flapping = { outages: 3, windowMs: 120_000, endsAfterMs: 45_000 };

export interface BrickPinger {
  /** @returns false if the brick refuses, or its port is not known */
  readonly ping: (sent: () => void) => Promise<boolean>;
  readonly close: () => void;
}

/** What is known of the peer at one tick. */
export interface PeerSample {
  /** The ticks since its agent last answered. */
  readonly unanswered: number;
  /** How long that answer took. */
  readonly answerMs: number;
  /** The peer's kernel acknowledges no packets. That is a network fault, because even a busy server sends ACKs. */
  readonly isLossy: boolean;
  /** The peer's heartbeats arrive. */
  readonly isHeard: boolean;
  /** The server is up, and its agent is stopped. */
  readonly isRefused: boolean;
  /** This node gets heartbeats from a third one, so its own network works. */
  readonly hasWitness: boolean;
  /** The network's part of each answer. */
  readonly roundTripMs: number;
  /** The ping time of this node's own brick, which is slow too if all servers are busy. */
  readonly ownPingMs: number;
  /** The age of this node's oldest call to the peer's brick, and to any other. */
  readonly callMs: number;
  readonly otherCallMs: number;
  /** The usual time of a synced write here. If all disks are slow, `otherCallMs` may not show it. */
  readonly ownWriteMs: number;
}

function holdsUpWrites({ callMs, roundTripMs, ...sample }: PeerSample): boolean {
  const minMs = sample.isRefused ? stalledCallMs : slowCallMs;
  return (
    callMs - roundTripMs > Math.max(minMs, slowerTimes * sample.otherCallMs, 3 * sample.ownWriteMs)
  );
}

export function peerGauge(pinger: BrickPinger, monotonicMs: () => number) {
  // Each score rises while the peer's agent, or its brick, is late, and falls slowly otherwise.
  let agentScore = 0;
  let brickScore = 0;
  let lastPing: { readonly isAnswered: boolean; readonly ms: number } | null = null;
  let isDown = false;
  let outagesAtMs: readonly number[] = [];

  const pings = scoreGauge(async (sent) => {
    let sentAtMs = monotonicMs();
    const isAnswered = await pinger.ping(() => {
      sentAtMs = monotonicMs();
      sent();
    });
    lastPing = { isAnswered, ms: isAnswered ? monotonicMs() - sentAtMs : 0 };
  });

  const countOutage = ({
    unanswered,
    isLossy,
    isHeard,
    isRefused,
    hasWitness,
  }: PeerSample): void => {
    const wasDown = isDown;
    isDown = !isHeard && !isRefused && (isDown || (isLossy && unanswered >= downAfterTicks));
    if (wasDown || !isDown || !hasWitness) return;
    const nowMs = monotonicMs();
    outagesAtMs = [...outagesAtMs.filter((atMs) => nowMs - atMs < flapping.windowMs), nowMs];
  };
  const isFlapping = (): boolean =>
    outagesAtMs.length >= flapping.outages &&
    monotonicMs() - Math.max(...outagesAtMs) < flapping.endsAfterMs;

  return {
    tick: (sample: PeerSample): void => {
      countOutage(sample);
      const hasNetwork = !isDown && !sample.isLossy;
      const limitMs = sample.roundTripMs + Math.max(slowPingMs, slowerTimes * sample.ownPingMs);
      const isLate = sample.unanswered > 0 || sample.answerMs > limitMs;
      agentScore = scoreAfter(agentScore, hasNetwork && isLate);
      // An agent that answers measures its brick itself.
      const isPinging = hasNetwork && agentScore > 0;
      if (isPinging) pings.tick();
      else lastPing = null;
      // TCP would retransmit a lost ping long after the network is back.
      if (!hasNetwork) pinger.close();
      const pingMs = isPinging ? Math.max(pings.waitsMs(), lastPing?.ms ?? 0) : 0;
      brickScore = scoreAfter(
        brickScore,
        pingMs > limitMs || (isPinging && isLate && holdsUpWrites(sample)),
      );
    },
    suspicion: (): Suspicion['is'] | null => {
      if (isFlapping()) return 'flapping';
      if (agentScore <= healthyScore) return null;
      return brickScore >= failingScore ? 'unresponsive' : 'late';
    },
    isDown: (): boolean => isDown,
    isBrickRefusing: (): boolean => lastPing?.isAnswered === false,
    resetScores: (): void => {
      [agentScore, brickScore, outagesAtMs] = [0, 0, []];
    },
    close: pinger.close,
  };
}
