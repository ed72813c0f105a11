import { type Ip, parseIp } from '@krillmanager/core';
import { runCommand } from '../run.ts';

export interface TcpCounters {
  /** The packets that the kernel has repeated, because they were lost. */
  readonly lost: number;
  /** In both directions. */
  readonly bytes: number;
}

/** For each server, of the open connections from or to this port. /proc has only the packets that still wait. */
export async function countRetransmissions(port: number): Promise<ReadonlyMap<Ip, TcpCounters>> {
  const filter = `sport = :${port} or dport = :${port}`;
  const options = ['--tcp', '--info', '--numeric', '--no-header', '--oneline'];
  return retransmissionsIn((await runCommand(['ss', ...options, filter])).stdout);
}

export function retransmissionsIn(listing: string): ReadonlyMap<Ip, TcpCounters> {
  const counts = new Map<Ip, TcpCounters>();
  for (const line of listing.split('\n')) {
    // The fifth column of `ss` is the peer, such as "10.0.0.2:24007" or "[::ffff:10.0.0.2]:24007".
    const [, address] = /^(?:\S+\s+){4}\[?(?:::ffff:)?([\da-f.:]+)\]?:\d+\s/.exec(line) ?? [];
    if (address === undefined) continue;
    const peer = parseIp(address);
    const numberOf = (field: RegExp): number => Number(field.exec(line)?.[1] ?? 0);
    // Subtract needless retransmissions: a busy peer acknowledges late, and reports the duplicates (RFC 2883).
    const lost = numberOf(/ retrans:\d+\/(\d+)/) - numberOf(/ dsack_dups:(\d+)/);
    const bytes = numberOf(/ bytes_sent:(\d+)/) + numberOf(/ bytes_received:(\d+)/);
    const sum = counts.get(peer) ?? { lost: 0, bytes: 0 };
    counts.set(peer, { lost: sum.lost + Math.max(0, lost), bytes: sum.bytes + bytes });
  }
  return counts;
}
