import type { Ip } from '@krillmanager/core';
import type { Echo, NodeState } from '@krillmanager/peers/cluster-port/heartbeat-frame';
import { heartbeatTimeoutMs } from '@krillmanager/tasks';

interface Heartbeat {
  /** When the answered question was sent, in monotonic milliseconds. The node was alive then. */
  readonly at: number;
  /** How far its clock is ahead of this one. The error is at most the time that the echo took. */
  readonly skewMs: number;
  readonly state: NodeState;
}

export interface Layout {
  readonly self: Ip;
  /** The nodes with a brick; null if they are not known. */
  readonly bricks: readonly Ip[] | null;
}

/** A Swarm elects its next leader this long after it has lost one. */
const electionMs = { from: 9000, to: 30_000 };

/** Those of 15 seconds. */
const roundTripSamples = 30;

/** When each node of the cluster was last seen. This node always counts as seen. */
export class PeerTable {
  #heartbeats = new Map<Ip, Heartbeat | null>();
  readonly #roundTrips = new Map<Ip, readonly number[]>();

  get others(): readonly Ip[] {
    return [...this.#heartbeats.keys()];
  }

  /** The other nodes of the cluster. Heartbeats of any others are deleted. */
  set others(others: readonly Ip[]) {
    this.#heartbeats = new Map(others.map((ip) => [ip, this.of(ip)]));
  }

  note(ip: Ip, { askedAt, clockMs, state }: Echo, nowMs: number): void {
    if (!this.#heartbeats.has(ip) || askedAt <= (this.of(ip)?.at ?? 0)) return;
    this.#heartbeats.set(ip, { at: askedAt, skewMs: clockMs - nowMs, state });
  }

  noteRoundTrip(ip: Ip, ms: number): void {
    this.#roundTrips.set(ip, [...(this.#roundTrips.get(ip) ?? []), ms].slice(-roundTripSamples));
  }

  /** The shortest of the last ones, because a busy server adds to the others. */
  get roundTrips(): ReadonlyMap<Ip, number> {
    const shortestTrips = this.others.flatMap((ip) => {
      const samples = this.#roundTrips.get(ip) ?? [];
      return samples.length < roundTripSamples ? [] : [[ip, Math.min(...samples)] as const];
    });
    return new Map(shortestTrips);
  }

  of(ip: Ip): Heartbeat | null {
    return this.#heartbeats.get(ip) ?? null;
  }

  isSeen(ip: Ip, nowMs: number): boolean {
    return nowMs - (this.of(ip)?.at ?? Number.NEGATIVE_INFINITY) <= heartbeatTimeoutMs;
  }

  /** Whether a manager was lost so long ago that the Swarm may have a new leader any moment. */
  expectsElection(nowMs: number): boolean {
    const isElectionDue = (ageMs: number) => ageMs > electionMs.from && ageMs < electionMs.to;
    return [...this.#heartbeats.values()].some(
      (beat) => beat?.state.manager && isElectionDue(nowMs - beat.at),
    );
  }

  /**
   * The latest time at which a majority lived, with this node alive at `at`; null if never.
   *
   * The bricks keep Krill's locks. So of more than three nodes, only those with a brick count. Hearing
   * all nodes is enough, too: the bricks may be unknown, or on nodes that `init` is removing.
   */
  majorityAt(at: number, { self, bricks }: Layout): number | null {
    const newestFirst = (ips: readonly Ip[]) =>
      ips.flatMap((ip) => (ip === self ? at : (this.of(ip)?.at ?? []))).sort((a, b) => b - a);
    const mostSeenAt = (ips: readonly Ip[]) => newestFirst(ips)[Math.floor(ips.length / 2)];
    const nodes = [self, ...this.others];
    if (nodes.length <= 3) return mostSeenAt(nodes) ?? null;
    // A shorter list may be one that glusterd is just writing.
    const bricksSeenAt = bricks !== null && bricks.length >= 3 ? mostSeenAt(bricks) : undefined;
    return bricksSeenAt ?? newestFirst(nodes)[nodes.length - 1] ?? null;
  }
}
