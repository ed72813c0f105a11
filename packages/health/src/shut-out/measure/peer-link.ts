import type { RequestOptions } from 'node:https';
import type { Ip } from '@krillmanager/core';
import type { pulse } from '../../pulse.ts';
import {
  answerSchema,
  type HealthAnswer,
  healthProtocol,
  lineOf,
  readLines,
} from '../health-frames.ts';
import { nextScore } from './degradation-score.ts';
import { type BrickPinger, type PeerSample, peerGauge } from './peer-gauge.ts';

/** A loss counts for this long, because the kernel shows none between two connections. */
const lossValidMs = 4000;

interface LinkOptions {
  readonly dialer: () => RequestOptions;
  readonly pinger: BrickPinger;
  /** The nodes whose reports the other agent is asked to relay. */
  readonly overduePeers: () => readonly Ip[];
  readonly onAnswer: (answer: HealthAnswer, answerMs: number) => void;
  readonly mtu: () => number;
  readonly monotonicMs: () => number;
}

type Surroundings = Omit<PeerSample, 'unanswered' | 'answerMs' | 'isLossy' | 'isRefused'>;

export type Connect = typeof pulse<HealthAnswer>;
export type PeerLink = ReturnType<typeof openPeerLink>;

/** The connection to one other agent. Each request is padded to fill a whole packet, and so tests the link. */
export function openPeerLink(options: LinkOptions, connect: Connect) {
  const { dialer, pinger, overduePeers, onAnswer, mtu, monotonicMs } = options;
  const gauge = peerGauge(pinger, monotonicMs);
  // `unanswered` counts the ticks since the last answer, and `wasDown` tells whether the peer was down in them.
  // `strain` is the link's degradation score: it rises while answers are overdue and packets are lost.
  const state = { unanswered: 0, wasDown: false, answerMs: 0, strain: 0 };
  let lostAtMs = Number.NEGATIVE_INFINITY;

  const connection = connect({
    protocol: healthProtocol,
    // A busy server is slow to answer, and a new handshake would make it busier.
    silentMs: 10_000,
    handshakeMs: 10_000,
    retryMs: 2500,
    dialer,
    question: (askedAt) => lineOf({ askedAt, lacks: overduePeers() }, mtu()),
    answers: (take) => readLines(answerSchema, take),
    onReply: (answer) => {
      state.unanswered = 0;
      state.wasDown = false;
      state.answerMs = monotonicMs() - answer.askedAt;
      onAnswer(answer, state.answerMs);
    },
    monotonicMs,
  });

  return {
    connection,
    gauge,
    state: state as Readonly<typeof state>,
    noteLoss: (): void => {
      lostAtMs = monotonicMs();
    },
    measure: (isMeasurable: boolean, surroundings: Surroundings): void => {
      const { unanswered, answerMs } = state;
      // An agent that is only slow does not make its link fail.
      const isLossy = connection.isUnrouted() || monotonicMs() - lostAtMs <= lossValidMs;
      const isRefused = connection.isRefused();
      state.strain = nextScore(state.strain, isLossy && isMeasurable ? unanswered : 0);
      gauge.tick({ ...surroundings, unanswered, answerMs, isLossy, isRefused });
      state.wasDown ||= gauge.isDown();
      state.unanswered += 1;
    },
  };
}
