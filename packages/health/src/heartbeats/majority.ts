import { renameSync, writeFileSync } from 'node:fs';
import type { Ip } from '@krillmanager/core';
import type { MajorityRecord } from '@krillmanager/krill-locks/majority';
import { heartbeatTimeoutMs } from '@krillmanager/tasks';
import type { PeerTable } from '../peer-table.ts';

export interface Layout {
  readonly self: Ip;
  /** The nodes with a brick; null if they are not known. */
  readonly bricks: readonly Ip[] | null;
}

/**
 * The latest time at which a majority was alive, including this node at `nowMs`; null if never.
 *
 * The bricks keep Krill's locks. So of more than three nodes, only those with a brick count. Heartbeats
 * from all nodes are enough, too: the bricks may be unknown, or on nodes that `init` is removing.
 */
export function majorityAt({ heartbeats }: PeerTable, nowMs: number, { self, bricks }: Layout) {
  const seenAt = (ip: Ip) => (ip === self ? nowMs : (heartbeats.of(ip)?.atMs ?? []));
  const newestFirst = (ips: readonly Ip[]) => ips.flatMap(seenAt).sort((a, b) => b - a);
  const majoritySeenAt = (ips: readonly Ip[]) => newestFirst(ips)[Math.floor(ips.length / 2)];
  const nodes = [self, ...heartbeats.nodes];
  if (nodes.length <= 3) return majoritySeenAt(nodes) ?? null;
  // A shorter list may be one that glusterd is just writing.
  const bricksSeenAt = bricks !== null && bricks.length >= 3 ? majoritySeenAt(bricks) : undefined;
  return bricksSeenAt ?? newestFirst(nodes)[nodes.length - 1] ?? null;
}

/** A gap starts a new period, because the node may have been cut off or frozen during it. */
export function extendMajority(record: MajorityRecord | null, seenAt: number): MajorityRecord {
  const hasGap = record === null || seenAt - record.seenAt > heartbeatTimeoutMs;
  return { seenAt, since: hasGap ? seenAt : record.since };
}

/** The file is replaced atomically. It is on a tmpfs, so that the write never waits for a disk. */
export function writeMajority(path: string, record: MajorityRecord): void {
  writeFileSync(`${path}.new`, JSON.stringify(record), { mode: 0o644 });
  renameSync(`${path}.new`, path);
}
