import type { RequestOptions } from 'node:https';
import { type ClusterSettings, type Ip, krillPortOf, paths } from '@krillmanager/core';
import { krillSockets, monotonicMs, rejectedPeer } from '@krillmanager/host';
import type { MajorityRecord } from '@krillmanager/supervisor/majority';
import type { Logger } from 'pino';
import { krillCallsEveryMs, krillCallsWatch, readKrillPhase } from './failover/krill-calls.ts';
import { startHeartbeats } from './heartbeats/heartbeats.ts';
import { writeMajority } from './heartbeats/majority.ts';
import { PeerTable } from './peer-table.ts';
import { type HealthPorts, watchHealth } from './shut-out/health-watch.ts';

interface PeerOptions {
  readonly self: Ip;
  readonly settings: ClusterSettings;
  /** The cluster's present nodes, with this one. */
  readonly nodes: () => readonly Ip[];
  readonly way: (peer: Ip) => RequestOptions;
  /** Called at every heartbeat that shows a majority. */
  readonly onMajority: () => void;
  /** Ends the pause of the agent's loop. */
  readonly lookSoon: () => void;
  readonly log: Logger;
}

export type PeerWatch = ReturnType<typeof watchPeers>;

/** Starts the timers that watch the other nodes: their health, their heartbeats, and calls to their Krill. */
export function watchPeers(ports: HealthPorts, options: PeerOptions) {
  const { self, settings, nodes, way, onMajority, lookSoon, log } = options;
  const warn = (line: string) => log.warn(line);
  const table = new PeerTable();
  const hears = (peer: Ip): boolean => table.isSeen(peer, monotonicMs());
  const health = watchHealth(ports, { self, settings, way, hears, lookSoon, warn });

  const tellSupervisor = (record: MajorityRecord): void => {
    try {
      writeMajority(`${paths.heartbeats}/majority.json`, {
        ...record,
        ...(nodes().length === 1 && { alone: true }),
        ...(nodes().length > 3 && { isDispensable: true }),
        shutOutAt: health.nodeShutOutAt(),
      });
    } catch (error) {
      log.warn({ error: String(error) }, 'majority not written');
    }
  };

  const heartbeats = startHeartbeats(
    {
      way,
      monotonicMs,
      layout: () => ({ self, bricks: health.bricks() }),
      majority: (record) => {
        tellSupervisor(record);
        // A failover may wait for the new leader's agent.
        if (table.expectsElection(monotonicMs())) lookSoon();
        onMajority();
      },
      say: (line) => log.info(line),
    },
    table,
  );

  const isShutOut = (peer: Ip): boolean => {
    const shutOut = health.shutOut();
    return !!shutOut && shutOut.kind !== 'brick' && rejectedPeer(shutOut, self) === peer;
  };
  const checkKrillCalls = krillCallsWatch({
    sockets: krillSockets(self, krillPortOf(settings)),
    readPhase: readKrillPhase,
    suspects: () => nodes().filter((ip) => ip !== self && (!hears(ip) || isShutOut(ip))),
    record: ports.actions.record,
    warn,
  });
  const krillCallsTimer = setInterval(checkKrillCalls, krillCallsEveryMs);

  return {
    table,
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
