import type { Ip } from '@krillmanager/core';
import { monotonicMs } from '@krillmanager/host';
import type { SeenByHeartbeats } from '@krillmanager/tasks';
import type { SeenNode } from '../failover/fitness.ts';
import type { PeerTable } from '../peer-table.ts';

/** Another node, by its last heartbeat. @param table undefined before the heartbeats start */
export function seenPeer(ip: Ip, table: PeerTable | undefined): SeenNode {
  const heartbeat = table?.of(ip);
  if (!table || !heartbeat) return { ip, seen: false, volume: false, majority: false, skewMs: 0 };
  const { at, skewMs, state } = heartbeat;
  const nowMs = monotonicMs();
  return { ip, seen: table.isSeen(ip, nowMs), silentMs: nowMs - at, skewMs, ...state };
}

/** The last heartbeat of each other node, for diagnosis. Ages are in milliseconds. */
export function lastHeartbeats(table: PeerTable | undefined): SeenByHeartbeats['nodes'] {
  const others = (table?.others ?? []).map((ip) => {
    const heartbeat = table?.of(ip);
    if (!heartbeat) return [ip, null] as const;
    const seenMs = Math.round(monotonicMs() - heartbeat.at);
    return [ip, { seenMs, skewMs: Math.round(heartbeat.skewMs), ...heartbeat.state }] as const;
  });
  return Object.fromEntries(others);
}
