import {
  type ClusterSettings,
  type ContainerState,
  type Ip,
  type MemberRecord,
  type MountState,
  ownAddress,
  type Role,
  type SwarmMembership,
} from '@krillmanager/core';
import type { LocalState } from '@krillmanager/host';

/** What the agent has last seen of its node. Null means that a part did not answer. */
export interface NodeView {
  readonly localState: LocalState;
  /** On a mirror, `volume` is a local directory. */
  readonly role: Role;
  readonly addresses: readonly Ip[];
  readonly mount: MountState;
  readonly volume: VolumeRecords | null;
  readonly swarm: SwarmMembership | null;
  readonly containers: readonly ContainerState[] | null;
}

export interface VolumeRecords {
  readonly settings: ClusterSettings | null;
  readonly member: MemberRecord | null;
  /** The addresses that may reach the volume: nodes, and servers that are joining. */
  readonly admitted: readonly Ip[];
}

/** `krillmanager drain` was given for this node. It holds without the volume, too. */
export const isDrained = ({
  localState,
  addresses,
}: Pick<NodeView, 'localState' | 'addresses'>): boolean =>
  localState.settings?.drained?.some((ip) => addresses.includes(ip)) === true;

/** The settings on the volume; null unless the server is a member with its record, or a mirror. */
export const publishedSettings = ({ volume, role }: NodeView): ClusterSettings | null =>
  role === 'mirror' || volume?.member ? (volume?.settings ?? null) : null;

/** Whether this node's agent has the leader's duties. */
export const leads = ({ swarm, role }: Pick<NodeView, 'swarm' | 'role'>): boolean =>
  role === 'mirror' || swarm?.leader === true;

/** The node has its services, and `krillmanager stop` has not stopped them. */
export const isRunning = ({ localState }: Pick<NodeView, 'localState'>): boolean =>
  localState.serving !== null && localState.settings?.stopped !== true;

/** For a task that is needed only in a cluster. @throws Error if the node has no settings */
export function settingsOf({
  localState: { settings },
}: Pick<NodeView, 'localState'>): ClusterSettings {
  if (settings === null) throw new Error('this server has no settings');
  return settings;
}

export const hasSettings = ({ localState }: Pick<NodeView, 'localState'>): boolean =>
  localState.settings !== null;

/** This node's address in its stored list of nodes; null if it has none there. */
export const selfOf = ({
  localState,
  addresses,
}: Pick<NodeView, 'localState' | 'addresses'>): Ip | null =>
  ownAddress(localState.settings?.nodes ?? [], addresses);
