import type { RequestOptions } from 'node:https';
import type { Ip } from '@krillmanager/core';
import type { MajorityRecord } from '@krillmanager/krill-locks/majority';
import { heartbeatProtocol } from '@krillmanager/peers/cluster-port/cluster-port';
import {
  type Echo,
  echoBytes,
  framesOf,
  parseEcho,
  question,
} from '@krillmanager/peers/cluster-port/heartbeat-frame';
import { heartbeatTimeoutMs } from '@krillmanager/tasks';
import type { PeerTable } from '../peer-table.ts';
import { type Pulse, pulse } from '../pulse.ts';
import { extendMajority, type Layout, majorityAt } from './majority.ts';
import { isSeen, noteEcho } from './seen-nodes.ts';

const beatEveryMs = 500;
/** Longer than a restart of the other agents. */
const cutOffAfterMs = 15_000;

const pulseOptions = {
  protocol: heartbeatProtocol,
  silentMs: 3000,
  handshakeMs: 2000,
  retryMs: 1000,
  question,
  answers: (take: (echo: Echo) => void) => framesOf(echoBytes, (frame) => take(parseEcho(frame))),
};

interface HeartbeatOptions {
  readonly peerTable: PeerTable;
  readonly dialer: (peer: Ip) => RequestOptions;
  readonly monotonicMs: () => number;
  readonly layout: () => Layout;
  /** Called at every beat that shows a majority with a newer time. */
  readonly majority: (record: MajorityRecord) => void;
  readonly log: (line: string) => void;
}

/** Asks every other node twice a second whether it is alive. */
export function startHeartbeats(options: HeartbeatOptions) {
  const { peerTable, dialer, monotonicMs, layout, majority, log } = options;
  const pulses = new Map<Ip, Pulse>();
  const livePeers = new Set<Ip>();
  const startedAtMs = monotonicMs();
  let lastMajority: MajorityRecord | null = null;

  const beat = (): void => {
    const now = monotonicMs();
    for (const { beat: ask } of pulses.values()) ask();
    const seenAt = majorityAt(peerTable, now, layout());
    if (seenAt !== null && seenAt !== lastMajority?.seenAt) {
      lastMajority = extendMajority(lastMajority, seenAt);
      majority(lastMajority);
    }
    for (const [ip, { problem }] of pulses) {
      const isLive = isSeen(peerTable, ip, now);
      if (isLive && !livePeers.has(ip)) log(`${ip} is seen`);
      if (isLive) livePeers.add(ip);
      else if (livePeers.delete(ip)) log(`${ip} is not seen any more: ${problem()}`);
    }
  };
  const timer = setInterval(beat, beatEveryMs);

  return {
    setOthers: (others: readonly Ip[]): void => {
      peerTable.heartbeats.nodes = others;
      for (const [ip, { close }] of pulses) {
        if (others.includes(ip)) continue;
        close();
        pulses.delete(ip);
      }
      for (const ip of others.filter((each) => !pulses.has(each))) {
        const onReply = (echo: Echo): void => noteEcho(peerTable, ip, echo, monotonicMs());
        pulses.set(ip, pulse({ ...pulseOptions, dialer: () => dialer(ip), onReply, monotonicMs }));
      }
    },
    seesMajority: (): boolean =>
      lastMajority !== null && monotonicMs() - lastMajority.seenAt <= heartbeatTimeoutMs,
    isCutOff: (): boolean => monotonicMs() - (lastMajority?.seenAt ?? startedAtMs) > cutOffAfterMs,
    close: (): void => {
      clearInterval(timer);
      for (const { close } of pulses.values()) close();
      peerTable.heartbeats.nodes = [];
    },
  };
}
