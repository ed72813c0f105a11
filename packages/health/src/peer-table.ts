/**
 * What each other node has last answered. The table has one column for each question.
 * - An answer is *authenticated* if it came over mutual TLS.
 * - Any other answer is a *claim*. It may raise a fault or a doubt, but it proves nothing.
 *
 * Invariant: an answer has the time of its question, so a delayed one never looks newer than it is.
 * Times are monotonic milliseconds.
 */
import {
  answersOf,
  type HealthReport,
  type Ip,
  isUnverified,
  type Membership,
  type PeerReport,
  type RepositoryVersion,
  type Unverified,
} from '@krillmanager/core';
import type { NodeState } from '@krillmanager/peers/cluster-port/heartbeat-frame';

interface Answer<Value> {
  readonly value: Value;
  readonly atMs: number;
  readonly isAuthenticated: boolean;
}

class Column<Value extends object> {
  #nodes: readonly Ip[] = [];
  #answers = new Map<Ip, Answer<Value>>();

  get nodes(): readonly Ip[] {
    return this.#nodes;
  }

  /** The nodes that are asked. Answers of any others are deleted. */
  set nodes(nodes: readonly Ip[]) {
    this.#nodes = nodes;
    for (const ip of this.#answers.keys()) if (!nodes.includes(ip)) this.#answers.delete(ip);
  }

  /** Stores an authenticated answer, unless a newer one is known. */
  note(ip: Ip, value: Value, atMs: number): void {
    if (this.#nodes.includes(ip) && atMs > (this.of(ip)?.atMs ?? 0))
      this.#answers.set(ip, { value, atMs, isAuthenticated: true });
  }

  /** Asks all nodes, and replaces the column. A silent node has no answer afterwards. */
  async poll(ask: (ip: Ip) => Promise<Value | Unverified<Value> | null>, atMs: number) {
    const answerOf = (reply: Value | Unverified<Value>): Answer<Value> =>
      isUnverified(reply)
        ? { value: reply.unverified, atMs, isAuthenticated: false }
        : { value: reply, atMs, isAuthenticated: true };
    const replies = [...(await answersOf(this.#nodes, ask))];
    this.#answers = new Map(replies.map(([ip, reply]) => [ip, answerOf(reply)]));
  }

  /** Undefined if there is none, or only a claim. */
  of(ip: Ip): Answer<Value> | undefined {
    const answer = this.#answers.get(ip);
    return answer?.isAuthenticated ? answer : undefined;
  }

  /** @param isWanted usually limits the age */
  authenticated(isWanted = (_answer: Answer<Value>, _ip: Ip) => true): ReadonlyMap<Ip, Value> {
    return this.#select((answer, ip) => answer.isAuthenticated && isWanted(answer, ip));
  }

  claims(): ReadonlyMap<Ip, Value> {
    return this.#select(({ isAuthenticated }) => !isAuthenticated);
  }

  #select(isWanted: (answer: Answer<Value>, ip: Ip) => boolean): ReadonlyMap<Ip, Value> {
    const answers = [...this.#answers].filter(([ip, answer]) => isWanted(answer, ip));
    return new Map(answers.map(([ip, { value }]) => [ip, value]));
  }
}

interface Heartbeat {
  /** How far its clock is ahead of this one. The error is at most one round trip. */
  readonly skewMs: number;
  readonly state: NodeState;
  /** The latest round trips, oldest first. */
  readonly roundTripsMs: readonly number[];
}

export type PeerTable = Readonly<ReturnType<typeof newPeerTable>>;

/** One for each agent. The README says who asks each question, and how often. */
export const newPeerTable = () => ({
  heartbeats: new Column<Heartbeat>(),
  healthReports: new Column<HealthReport>(),
  peerReports: new Column<PeerReport>(),
  substituteVersions: new Column<RepositoryVersion>(),
  memberships: new Column<Membership>(),
});

/** One name of each node that has reported it, by address. */
export const reportedNames = (table: PeerTable, field: 'hostname' | 'barrierName') =>
  Object.fromEntries(
    [...table.peerReports.authenticated()].flatMap(([ip, { [field]: name }]) =>
      name === undefined ? [] : [[ip, name] as const],
    ),
  );
