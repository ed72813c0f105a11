import type { ClientRequest } from 'node:http';
import { type RequestOptions, request } from 'node:https';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import type { Ip } from '@krillmanager/core';
import { heartbeatProtocol } from '@krillmanager/node/cluster-port/cluster-port';
import {
  type Echo,
  echoBytes,
  framesOf,
  parseEcho,
  question,
} from '@krillmanager/node/cluster-port/heartbeat-frame';
import type { MajorityRecord } from '@krillmanager/supervisor/majority';
import { prolonged } from './majority-record.ts';
import { Sight, seenWithinMs } from './peer-table.ts';

const beatEveryMs = 500;

interface HeartbeatOptions {
  readonly way: (peer: Ip) => RequestOptions;
  readonly monotonicMs: () => number;
  /** Called at every beat that shows a majority with a newer time. */
  readonly majority: (record: MajorityRecord) => void;
  readonly say: (line: string) => void;
}

export type Heartbeats = ReturnType<typeof startHeartbeats>;

/** Asks every other node twice a second whether it is alive. */
export function startHeartbeats({ way, monotonicMs, majority, say }: HeartbeatOptions) {
  const sight = new Sight();
  const pulses = new Map<Ip, Pulse>();
  const living = new Set<Ip>();
  let last: MajorityRecord | null = null;

  const tell = (ip: Ip, isSeen: boolean, why: string): void => {
    if (isSeen === living.has(ip)) return;
    if (isSeen) living.add(ip);
    else living.delete(ip);
    say(isSeen ? `${ip} is seen` : `${ip} is not seen any more: ${why}`);
  };

  const beat = (): void => {
    const now = monotonicMs();
    for (const { beat: ask } of pulses.values()) ask();
    const seenAt = sight.majorityAt(now);
    if (seenAt !== null && seenAt !== last?.seenAt) {
      last = prolonged(last, seenAt);
      majority(last);
    }
    for (const [ip, { problem }] of pulses) tell(ip, sight.isSeen(ip, now), problem());
  };
  const timer = setInterval(beat, beatEveryMs);

  return {
    sight,
    setOthers: (others: readonly Ip[]): void => {
      sight.others = others;
      for (const [ip, { close }] of pulses) {
        if (others.includes(ip)) continue;
        close();
        pulses.delete(ip);
      }
      for (const ip of others.filter((each) => !pulses.has(each))) {
        const heard = (echo: Echo): void => {
          sight.note(ip, echo, Date.now());
          sight.noteRoundTrip(ip, monotonicMs() - echo.askedAt);
        };
        pulses.set(ip, pulse({ way: () => way(ip), heard, monotonicMs }));
      }
    },
    seesMajority: (): boolean => last !== null && monotonicMs() - last.seenAt <= seenWithinMs,
    close: (): void => {
      clearInterval(timer);
      for (const { close } of pulses.values()) close();
    },
  };
}

/** A connection without an answer for this long is replaced. TCP alone would wait for minutes. */
const silentMs = 3000;
const connectMs = 2000;
const retryMs = 1000;

interface PulseOptions {
  /** How to reach the other agent; called for each connection. */
  readonly way: () => RequestOptions;
  readonly heard: (echo: Echo) => void;
  readonly monotonicMs: () => number;
}

type Pulse = ReturnType<typeof pulse>;

/** The heartbeats to one node. The connection is opened again whenever it is lost. */
function pulse({ way, heard, monotonicMs }: PulseOptions) {
  let connecting: ClientRequest | null = null;
  let socket: Duplex | null = null;
  /** The time of the newest answer; at first, the time of the connection. */
  let heardAt = 0;
  let retryAt = 0;
  /** Why there is no connection. */
  let problem = 'not asked yet';

  const drop = (why: string): void => {
    problem = why;
    connecting = null;
    socket?.destroy();
    socket = null;
  };

  const hear = (echo: Echo, since: number): void => {
    const now = monotonicMs();
    // An echo of a question that was never sent is not a sign of life.
    if (!(echo.askedAt >= since && echo.askedAt <= now)) drop('a false answer');
    else {
      heardAt = now;
      heard(echo);
    }
  };

  const connected = (opened: Duplex): void => {
    connecting = null;
    socket = opened;
    problem = 'no answer in time';
    const since = monotonicMs();
    heardAt = since;
    (opened as TLSSocket).setNoDelay(true);
    opened.on(
      'data',
      framesOf(echoBytes, (frame) => hear(parseEcho(frame), since)),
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
      headers: { connection: 'Upgrade', upgrade: heartbeatProtocol },
      signal: AbortSignal.timeout(connectMs),
    });
    connecting = asked;
    asked.once('upgrade', (_response, opened) => connected(opened));
    asked.once('response', (response) => {
      response.resume();
      drop(`HTTP status ${response.statusCode}`);
      asked.destroy();
    });
    asked.once('error', (error) => drop(error.message));
    asked.end();
  };

  return {
    problem: () => problem,
    /** Sends one question; called every half second. */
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
