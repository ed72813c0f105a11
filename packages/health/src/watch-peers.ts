import { type ClusterSettings, type Ip, krillPortOf, paths } from '@krillmanager/core';
import { krillSockets, monotonicMs, rejectedPeer } from '@krillmanager/host';
import { type MajorityRecord, majorityFileIn } from '@krillmanager/krill-locks/majority';
import type { Logger } from 'pino';
import { krillCallsEveryMs, krillCallsWatch, readKrillPhase } from './failover/krill-calls.ts';
import { startHeartbeats } from './heartbeats/heartbeats.ts';
import { writeMajority } from './heartbeats/majority.ts';
import { isSeen } from './heartbeats/seen-nodes.ts';
import { type HealthPorts, watchHealth } from './shut-out/health-watch.ts';

export type WatchPorts = Omit<HealthPorts, 'dialer' | 'hasHeartbeats' | 'warn'> & {
  readonly logger: Logger;
};

interface WatchOptions extends Pick<HealthPorts, 'dialer'> {
  readonly self: Ip;
  readonly settings: ClusterSettings;
  /** The cluster's current nodes, with this one. */
  readonly nodes: () => readonly Ip[];
  /** Called at every heartbeat that shows a majority. */
  readonly onMajority: () => void;
}

export type PeerWatch = ReturnType<typeof watchPeers>;

/** Starts the timers that watch the other nodes: their health, their heartbeats, and calls to their Krill. */
export function watchPeers(ports: WatchPorts, options: WatchOptions) {
  const { peerTable, logger } = ports;
  const { self, settings, nodes, dialer, onMajority } = options;
  const warn = (line: string) => logger.warn(line);
  const hasHeartbeats = (peer: Ip): boolean => isSeen(peerTable, peer, monotonicMs());
  const health = watchHealth({ ...ports, dialer, hasHeartbeats, warn }, self, settings);

  const recordMajority = (record: MajorityRecord): void => {
    try {
      writeMajority(majorityFileIn(paths.heartbeats), {
        ...record,
        ...(nodes().length === 1 && { alone: true }),
        ...(nodes().length > 3 && { isDispensable: true }),
        shutOutAt: health.nodeShutOutAt(),
      });
    } catch (error) {
      logger.warn({ error: String(error) }, 'majority not written');
    }
  };

  const heartbeats = startHeartbeats({
    peerTable,
    dialer,
    monotonicMs,
    layout: () => ({ self, bricks: health.bricks() }),
    majority: (record) => {
      recordMajority(record);
      onMajority();
    },
    log: (line) => logger.info(line),
  });

  const isShutOut = (peer: Ip): boolean => {
    const shutOut = health.shutOut();
    return !!shutOut && shutOut.kind !== 'brick' && rejectedPeer(shutOut, self) === peer;
  };
  const checkKrillCalls = krillCallsWatch({
    sockets: krillSockets(self, krillPortOf(settings)),
    readPhase: readKrillPhase,
    suspects: () => nodes().filter((ip) => ip !== self && (!hasHeartbeats(ip) || isShutOut(ip))),
    record: ports.actions.record,
    warn,
  });
  const krillCallsTimer = setInterval(checkKrillCalls, krillCallsEveryMs);

  return {
    heartbeats,
    health,
    /** All timers stop at once. The promise waits for the firewall and the disks. */
    close: (): Promise<void> => {
      clearInterval(krillCallsTimer);
      heartbeats.close();
      return health.close();
    },
  };
}
