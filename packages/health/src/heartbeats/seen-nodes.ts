import type { Ip } from '@krillmanager/core';
import type { Echo } from '@krillmanager/peers/cluster-port/heartbeat-frame';
import { heartbeatTimeoutMs, type SeenByHeartbeats } from '@krillmanager/tasks';
import type { SeenNode } from '../failover/fitness.ts';
import type { PeerTable } from '../peer-table.ts';

/** The heartbeats of 15 seconds. */
const roundTripSamples = 30;

export function noteEcho({ heartbeats }: PeerTable, ip: Ip, echo: Echo, nowMs: number): void {
  const { askedAt, clockMs, state } = echo;
  const formerTripsMs = heartbeats.of(ip)?.value.roundTripsMs ?? [];
  const roundTripsMs = [...formerTripsMs, nowMs - askedAt].slice(-roundTripSamples);
  heartbeats.note(ip, { skewMs: clockMs - Date.now(), state, roundTripsMs }, askedAt);
}

export const isSeen = ({ heartbeats }: PeerTable, ip: Ip, nowMs: number): boolean =>
  nowMs - (heartbeats.of(ip)?.atMs ?? Number.NEGATIVE_INFINITY) <= heartbeatTimeoutMs;

/** Another node, by its last heartbeat. */
export function seenPeer(table: PeerTable, ip: Ip, nowMs: number): SeenNode {
  const heartbeat = table.heartbeats.of(ip);
  if (!heartbeat) return { ip, seen: false, volume: false, majority: false, skewMs: 0 };
  const { skewMs, state } = heartbeat.value;
  return { ip, seen: isSeen(table, ip, nowMs), silentMs: nowMs - heartbeat.atMs, skewMs, ...state };
}

/** The last heartbeat of each other node, for tasks and for the route `/heartbeats`. */
export function lastHeartbeats(
  { heartbeats }: PeerTable,
  nowMs: number,
): SeenByHeartbeats['nodes'] {
  const others = heartbeats.nodes.map((ip) => {
    const heartbeat = heartbeats.of(ip);
    if (!heartbeat) return [ip, null] as const;
    const { skewMs, state } = heartbeat.value;
    const seenMs = Math.round(nowMs - heartbeat.atMs);
    return [ip, { seenMs, skewMs: Math.round(skewMs), ...state }] as const;
  });
  return Object.fromEntries(others);
}

/** The latency to each node: the shortest recent round trip, because load adds to the others. */
export function shortestRoundTrips({ heartbeats }: PeerTable): ReadonlyMap<Ip, number> {
  const shortestTrips = heartbeats.nodes.flatMap((ip) => {
    const samples = heartbeats.of(ip)?.value.roundTripsMs ?? [];
    return samples.length < roundTripSamples ? [] : [[ip, Math.min(...samples)] as const];
  });
  return new Map(shortestTrips);
}
