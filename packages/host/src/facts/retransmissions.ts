import { type Ip, parseIp } from '@krillmanager/core';
import { runCommand } from '../run.ts';

/**
 * For each server, how many packets the kernel has repeated on the open connections from or to this
 * port, because they were lost. /proc has only those that still wait.
 */
export async function countRetransmissions(port: number): Promise<ReadonlyMap<Ip, number>> {
  const filter = `sport = :${port} or dport = :${port}`;
  const options = ['--tcp', '--info', '--numeric', '--no-header', '--oneline'];
  return retransmissionsIn((await runCommand(['ss', ...options, filter])).stdout);
}

export function retransmissionsIn(listing: string): ReadonlyMap<Ip, number> {
  const counts = new Map<Ip, number>();
  for (const line of listing.split('\n')) {
    const [, address] = /^(?:\S+\s+){4}\[?(?:::ffff:)?([\da-f.:]+)\]?:\d+\s/.exec(line) ?? [];
    if (address === undefined) continue;
    const peer = parseIp(address);
    const numberOf = (field: RegExp): number => Number(field.exec(line)?.[1] ?? 0);
    // A busy server is late to acknowledge. It then gets a packet twice, and says so (RFC 2883).
    const lost = numberOf(/ retrans:\d+\/(\d+)/) - numberOf(/ dsack_dups:(\d+)/);
    counts.set(peer, (counts.get(peer) ?? 0) + Math.max(0, lost));
  }
  return counts;
}
