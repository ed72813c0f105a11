import type { Ip, Ipv4Network } from '../base/ip.ts';
import type { Secret } from '../base/secret.ts';
import type { SingletonSpec } from '../services/container-spec.ts';

export interface SwarmMembership {
  /** The values of Docker's LocalNodeState. */
  readonly state: 'inactive' | 'pending' | 'active' | 'error' | 'locked';
  readonly nodeId: string | null;
  readonly clusterId: string | null;
  readonly manager: boolean;
  readonly leader: boolean;
  readonly address: Ip | null;
  /** Set if Docker reports a problem with the Swarm, e.g. that it has no leader. */
  readonly problem: string | null;
}

/** The membership of a machine outside any Swarm. */
export const inNoSwarm: SwarmMembership = {
  state: 'inactive',
  nodeId: null,
  clusterId: null,
  manager: false,
  leader: false,
  address: null,
  problem: null,
};

/**
 * - `replicated`: the leader has committed a change, and this manager has applied it.
 * - `missed`: the leader has committed it, but this manager has not applied it in time.
 * - `refused`: the leader has not committed it.
 */
export type Replication = 'replicated' | 'missed' | 'refused';

export interface SwarmNode {
  readonly id: string;
  readonly address: string;
  readonly hostname: string;
  readonly role: 'manager' | 'worker';
  readonly ready: boolean;
  readonly availability: 'active' | 'pause' | 'drain';
  readonly labels: Readonly<Record<string, string>>;
  readonly leader: boolean;
}

export interface ServiceState {
  readonly name: string;
  /** The value of the spec-hash label. */
  readonly specHash: string | null;
  readonly desired: number;
  readonly running: number;
  readonly nodeId: string | null;
  /** The last error of a task that did not start, in Docker's words. */
  readonly lastError: string | null;
}

/** The Swarm as the local dockerd sees it. Methods that need a manager fail elsewhere. */
export interface Swarm {
  /** @param timeoutMs how long to wait for dockerd's answer; the default deadline if absent */
  membership(timeoutMs?: number): Promise<SwarmMembership>;
  /**
   * No-op if this node already manages a Swarm. The advertise and data path addresses are fixed.
   * @param addressPool from which the Swarm's own networks get their addresses
   */
  init(advertise: Ip, addressPool: Ipv4Network): Promise<void>;
  /** No-op if this node already is an active member. */
  join(managers: readonly Ip[], token: Secret, advertise: Ip): Promise<void>;
  /** Also works for a manager, and if no other manager can be reached. No-op if inactive. */
  leave(): Promise<void>;
  /** Whether managers need a key after each start of dockerd. */
  hasAutolock(): Promise<boolean>;
  joinToken(): Promise<Secret>;
  /** Makes every earlier worker token invalid. */
  rotateToken(): Promise<void>;
  nodes(): Promise<readonly SwarmNode[]>;
  setRole(nodeId: string, role: 'manager' | 'worker'): Promise<void>;
  setAvailability(nodeId: string, availability: SwarmNode['availability']): Promise<void>;
  /** Null removes the label. */
  setLabel(nodeId: string, label: string, value: string | null): Promise<void>;
  /**
   * Changes a label, unless another process changed or removed it since it was read.
   * @returns whether it did
   */
  changeLabel(nodeId: string, label: string, from: string, to: string): Promise<boolean>;
  removeNode(nodeId: string): Promise<void>;
  /** Writes that node back unchanged, to see whether this manager's replica follows the leader. */
  tryReplication(nodeId: string): Promise<Replication>;
  services(): Promise<readonly ServiceState[]>;
  /** Creates or updates the service, stop-first, with one replica. No change if the hash agrees. */
  applyService(spec: SingletonSpec): Promise<void>;
  removeService(name: string): Promise<void>;
}
