import type { ClientRequest } from 'node:http';
import { type RequestOptions, request } from 'node:https';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { errorCode } from '@krillmanager/host';

const connectMs = 2000;

/** Any other error comes from a server that was reached. */
const noRouteCodes = ['EHOSTUNREACH', 'ENETUNREACH'];
const noContactCodes = ['ABORT_ERR', 'ETIMEDOUT', ...noRouteCodes];

interface PulseOptions<Answer> {
  /** How to reach the other agent; called for each connection. */
  readonly dialer: () => RequestOptions;
  readonly protocol: string;
  /** A connection without an answer for this long is replaced. TCP alone would wait for minutes. */
  readonly silentMs: number;
  /** For a new connection with its TLS handshake. */
  readonly handshakeMs: number;
  /** The minimum time between two connections. */
  readonly retryMs: number;
  readonly question: (askedAt: number) => Buffer | string;
  /** Returns the reader for one connection. */
  readonly answers: (take: (answer: Answer) => void) => (chunk: Buffer) => void;
  readonly onReply: (answer: Answer) => void;
  readonly monotonicMs: () => number;
}

export type Pulse = ReturnType<typeof pulse>;

/** A persistent connection that pings one other agent. The connection is opened again whenever it is lost. */
export function pulse<Answer extends { readonly askedAt: number }>(options: PulseOptions<Answer>) {
  const { dialer, protocol, question, answers, onReply, monotonicMs } = options;
  let pendingRequest: ClientRequest | null = null;
  let socket: Duplex | null = null;
  /** The time of the newest answer; at first, the time of the connection. */
  let lastAnswerAt = 0;
  let retryAt = 0;
  /** Why there is no connection. */
  let problem = 'not asked yet';
  /** The code of the error with which the last connection did not open. */
  let failureCode: string | null = null;

  const drop = (why: string): void => {
    problem = why;
    pendingRequest = null;
    socket?.destroy();
    socket = null;
  };

  const onAnswer = (answer: Answer, connectedAt: number) => {
    const now = monotonicMs();
    // An echo of a question that was never sent is not a sign of life.
    if (!(answer.askedAt >= connectedAt && answer.askedAt <= now)) return drop('a false answer');
    lastAnswerAt = now;
    onReply(answer);
  };

  const onUpgrade = (connection: Duplex): void => {
    pendingRequest = null;
    socket = connection;
    problem = 'no answer in time';
    failureCode = null;
    const connectedAt = monotonicMs();
    lastAnswerAt = connectedAt;
    (connection as TLSSocket).setNoDelay(true);
    const readAnswers = answers((answer) => onAnswer(answer, connectedAt));
    const onLoss = (why: string) => socket === connection && drop(why);
    connection.on('data', readAnswers);
    connection.once('error', (error) => onLoss(error.message));
    connection.once('close', () => onLoss('the connection was closed'));
    connection.write(question(connectedAt));
  };

  const connect = (now: number): void => {
    retryAt = now + options.retryMs;
    const upgradeRequest = request({
      ...dialer(),
      path: '/heartbeats',
      headers: { connection: 'Upgrade', upgrade: protocol },
      signal: AbortSignal.timeout(options.handshakeMs),
    });
    // Give up early, because TCP would retransmit its SYN ever more slowly.
    upgradeRequest.once('socket', (newSocket) => {
      const timeout = Object.assign(new Error('no connection'), { code: 'ETIMEDOUT' });
      setTimeout(() => newSocket.connecting && upgradeRequest.destroy(timeout), connectMs).unref();
    });
    pendingRequest = upgradeRequest;
    upgradeRequest.once('upgrade', (_response, connection) => onUpgrade(connection));
    upgradeRequest.once('response', (response) => {
      response.resume();
      failureCode = 'HTTP';
      drop(`HTTP status ${response.statusCode}`);
      upgradeRequest.destroy();
    });
    upgradeRequest.once('error', (error) => {
      // The other agent also ends a handshake whose large packets are lost, but only after seconds.
      failureCode = monotonicMs() - now > connectMs ? 'ETIMEDOUT' : (errorCode(error) ?? '');
      drop(error.message);
    });
    upgradeRequest.end();
  };

  return {
    problem: () => problem,
    /** The network works, but the agent does not run, or lacks the protocol or the certificate. */
    isRefused: () => failureCode !== null && !noContactCodes.includes(failureCode),
    isUnrouted: () => failureCode !== null && noRouteCodes.includes(failureCode),
    /** Sends one question. */
    beat: (): void => {
      const now = monotonicMs();
      if (socket === null) {
        if (pendingRequest === null && now >= retryAt) connect(now);
      } else if (now - lastAnswerAt > options.silentMs) drop('no answer');
      else if (socket.writableLength === 0) socket.write(question(now));
    },
    close: (): void => {
      pendingRequest?.destroy();
      socket?.destroy();
    },
  };
}
