import type { RequestOptions } from 'node:https';
import type { Ip } from '@krillmanager/core';
import type { Pulse, pulse } from '../../pulse.ts';
import {
  answerSchema,
  type HealthAnswer,
  healthProtocol,
  lineOf,
  readLines,
} from '../health-frames.ts';
import { type BrickPinger, type PeerGauge, peerGauge } from './peer-gauge.ts';

/** The connection to one other agent, and what is measured on it. */
export interface PeerLink {
  readonly pulse: Pulse;
  readonly peer: PeerGauge;
  readonly state: LinkState;
}

interface LinkState {
  /** Ticks since its last answer. */
  unanswered: number;
  answerMs: number;
  strain: number;
  lostAtMs: number;
  /** At any time since its last answer. */
  wasDown: boolean;
}

interface LinkOptions {
  readonly way: () => RequestOptions;
  readonly pinger: BrickPinger;
  /** The nodes whose reports the other agent is asked to pass on. */
  readonly lacks: () => readonly Ip[];
  readonly onAnswer: (answer: HealthAnswer, answerMs: number) => void;
  readonly mtu: () => number;
  readonly monotonicMs: () => number;
}

export function openPeerLink(
  { way, pinger, lacks, onAnswer, mtu, monotonicMs }: LinkOptions,
  connect: typeof pulse<HealthAnswer>,
): PeerLink {
  const state: LinkState = {
    unanswered: 0,
    answerMs: 0,
    strain: 0,
    lostAtMs: Number.NEGATIVE_INFINITY,
    wasDown: false,
  };
  const heard = (answer: HealthAnswer): void => {
    state.unanswered = 0;
    state.wasDown = false;
    state.answerMs = monotonicMs() - answer.askedAt;
    onAnswer(answer, state.answerMs);
  };
  return {
    state,
    peer: peerGauge(pinger, monotonicMs),
    pulse: connect({
      protocol: healthProtocol,
      // A busy server is slow to answer, and a new handshake would make it busier.
      silentMs: 10_000,
      handshakeMs: 10_000,
      // An agent of an earlier release refuses each time.
      retryMs: 2500,
      way,
      question: (askedAt) => lineOf({ askedAt, lacks: lacks() }, mtu()),
      answers: (take) => readLines(answerSchema, take),
      heard,
      monotonicMs,
    }),
  };
}
