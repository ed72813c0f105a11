import type { ClientRequest } from 'node:http';
import { type RequestOptions, request } from 'node:https';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { errorCode } from '@krillmanager/host';

const connectMs = 2000;

/** Any other error comes from a server that was reached. */
const unrouted = ['EHOSTUNREACH', 'ENETUNREACH'];
const unreached = ['ABORT_ERR', 'ETIMEDOUT', ...unrouted];

interface PulseOptions<Answer> {
  /** How to reach the other agent; called for each connection. */
  readonly way: () => RequestOptions;
  readonly protocol: string;
  /** A connection without an answer for this long is replaced. TCP alone would wait for minutes. */
  readonly silentMs: number;
  /** For a new connection with its TLS handshake. */
  readonly handshakeMs: number;
  /** The least time between two connections. */
  readonly retryMs: number;
  readonly question: (askedAt: number) => Buffer | string;
  /** Gives the reader for one connection. */
  readonly answers: (take: (answer: Answer) => void) => (chunk: Buffer) => void;
  readonly heard: (answer: Answer) => void;
  readonly monotonicMs: () => number;
}

export type Pulse = ReturnType<typeof pulse>;

/** Regular questions to one node. The connection is opened again whenever it is lost. */
export function pulse<Answer extends { readonly askedAt: number }>(options: PulseOptions<Answer>) {
  const { way, protocol, silentMs, handshakeMs, retryMs, question, answers, heard, monotonicMs } =
    options;
  let connecting: ClientRequest | null = null;
  let socket: Duplex | null = null;
  /** The time of the newest answer; at first, the time of the connection. */
  let heardAt = 0;
  let retryAt = 0;
  /** Why there is no connection. */
  let problem = 'not asked yet';
  /** The code of the error with which the last connection did not open. */
  let failure: string | null = null;

  const drop = (why: string): void => {
    problem = why;
    connecting = null;
    socket?.destroy();
    socket = null;
  };

  const hear = (answer: Answer, since: number): void => {
    const now = monotonicMs();
    // An echo of a question that was never sent is not a sign of life.
    if (!(answer.askedAt >= since && answer.askedAt <= now)) drop('a false answer');
    else {
      heardAt = now;
      heard(answer);
    }
  };

  const connected = (opened: Duplex): void => {
    connecting = null;
    socket = opened;
    problem = 'no answer in time';
    failure = null;
    const since = monotonicMs();
    heardAt = since;
    (opened as TLSSocket).setNoDelay(true);
    opened.on(
      'data',
      answers((answer) => hear(answer, since)),
    );
    const lost = (why: string) => {
      if (socket === opened) drop(why);
    };
    opened.once('error', (error) => lost(error.message));
    opened.once('close', () => lost('the connection was closed'));
    opened.write(question(since));
  };

  const connect = (now: number): void => {
    retryAt = now + retryMs;
    const asked = request({
      ...way(),
      path: '/heartbeats',
      headers: { connection: 'Upgrade', upgrade: protocol },
      signal: AbortSignal.timeout(handshakeMs),
    });
    // TCP would repeat its first packet ever more slowly.
    asked.once('socket', (opening) => {
      const late = Object.assign(new Error('no connection'), { code: 'ETIMEDOUT' });
      setTimeout(() => opening.connecting && asked.destroy(late), connectMs).unref();
    });
    connecting = asked;
    asked.once('upgrade', (_response, opened) => connected(opened));
    asked.once('response', (response) => {
      response.resume();
      failure = 'HTTP';
      drop(`HTTP status ${response.statusCode}`);
      asked.destroy();
    });
    asked.once('error', (error) => {
      // The other agent also ends a handshake whose large packets are lost, but only after seconds.
      failure = monotonicMs() - now > connectMs ? 'ETIMEDOUT' : (errorCode(error) ?? '');
      drop(error.message);
    });
    asked.end();
  };

  return {
    problem: () => problem,
    /** The network works, but the agent does not run, or lacks the protocol or the certificate. */
    isRefused: () => failure !== null && !unreached.includes(failure),
    isUnrouted: () => failure !== null && unrouted.includes(failure),
    /** Sends one question. */
    beat: (): void => {
      const now = monotonicMs();
      if (socket === null) {
        if (connecting === null && now >= retryAt) connect(now);
      } else if (now - heardAt > silentMs) drop('no answer');
      else if (socket.writableLength === 0) socket.write(question(now));
    },
    close: (): void => {
      connecting?.destroy();
      socket?.destroy();
    },
  };
}
