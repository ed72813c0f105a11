import { hostName, type Ip, type IpFamily, ipOfHost } from '../base/ip.ts';
import { field, type RecordOf, recordOf } from '../base/record-schema.ts';
import type { PoolRecord } from '../status/enrolment.ts';
import type { StorageTrust } from '../status/storage-trust.ts';

/** A directory on a node that holds one replica of the volume. */
export type Brick = RecordOf<typeof brickSchema>;
export const brickSchema = recordOf(() => ({ host: field.text, path: field.text }));

export const formatBrick = ({ host, path }: Brick): string => `${host}:${path}`;

export type VolumeSpec = Omit<VolumeState, 'status'>;

export type VolumeState = RecordOf<typeof volumeStateSchema>;
export const volumeStateSchema = recordOf(() => ({
  name: field.text,
  bricks: field.record(brickSchema).array(),
  /** The number of bricks, because all volumes are replicated. */
  replica: field.number,
  /** The last brick keeps names and attributes only. */
  arbiter: field.flag.optional(),
  status: field.word<'created' | 'started' | 'stopped'>(),
  /** Options that differ from GlusterFS's defaults, as its --xml prints them. */
  options: field.map(field.text),
}));

export interface PoolPeer {
  readonly uuid: string;
  /** Every name and address by which glusterd knows the peer; the first is the preferred one. */
  readonly hosts: readonly string[];
  /** "Peer in Cluster" is `member`. Any state before it is `joining`, any other is `rejected`. */
  readonly state: 'joining' | 'member' | 'rejected';
  readonly connected: boolean;
}

/** The peer is a member, by its address or its km- host name. It may be down. */
export const isPooled = (peers: readonly PoolPeer[], ip: Ip): boolean =>
  peers.some((peer) => isPeer(peer, ip) && peer.state === 'member');

/** Like `isPooled`, and the peer is connected now. */
export const isMember = (peers: readonly PoolPeer[], ip: Ip): boolean =>
  peers.some((peer) => isPeer(peer, ip) && peer.state === 'member' && peer.connected);

export const isPeer = (peer: PoolPeer, ip: Ip): boolean =>
  peer.hosts.some((host) => host === ip || host === hostName(ip));

/** The address in the peer's km- host name. A peer without such a name is not a node. */
export const nodeOf = ({ hosts }: PoolPeer): Ip | null =>
  hosts.map(ipOfHost).find((ip) => ip !== null && hosts.includes(hostName(ip))) ?? null;

/** The trusted storage pool as the local glusterd sees it. */
export interface StoragePool {
  /** e.g. "10.3" */
  version(): Promise<string>;
  /** The other servers, without this one. */
  peers(): Promise<readonly PoolPeer[]>;
  /** The pool as another server's glusterd sees it; null if that does not answer. */
  peersOf(ip: Ip): Promise<readonly PoolPeer[] | null>;
  /** Adds a peer. It is usable once it is a connected member. No-op for a member. */
  probe(host: string): Promise<void>;
  /**
   * Removes a peer, even if this or another peer is down. No-op if the server is not a peer.
   * @throws UserError if the peer still holds bricks
   */
  detach(host: string): Promise<void>;
  volume(name: string): Promise<VolumeState | null>;
  createVolume(spec: VolumeSpec): Promise<void>;
  setOptions(name: string, options: Readonly<Record<string, string>>): Promise<void>;
  /**
   * `setOptions` cannot set this option on a started volume.
   * @throws UserError while a brick is down, or entries wait for a heal
   */
  enableGranularHeal(name: string): Promise<void>;
  startVolume(name: string): Promise<void>;
  addBricks(name: string, replica: number, bricks: readonly Brick[]): Promise<void>;
  removeBricks(name: string, replica: number, bricks: readonly Brick[]): Promise<void>;
  /** Replaces a brick, whose server may be lost, by a new and empty one. The other bricks fill it. */
  replaceBrick(name: string, lost: Brick, brick: Brick): Promise<void>;
  /** Starts the stopped bricks of a started volume, with the data in their directories. */
  restartBricks(name: string): Promise<void>;
  /**
   * Starts a stopped brick on an empty directory, which is created if it is missing. The other bricks fill it.
   * @throws UserError if the brick runs, or does not belong to the volume
   */
  resetBrick(name: string, brick: Brick): Promise<void>;
  /** The bricks of the volume whose process runs. */
  onlineBricks(name: string): Promise<readonly Brick[]>;
  /** Entries that wait for healing, as a sum over the bricks. Null: none is known, but a brick is silent. */
  healPending(name: string): Promise<number | null>;
  /**
   * Starts the self-heal daemons that have exited. It does nothing while a brick is down.
   * @returns whether it has started one
   */
  startHealing(name: string): Promise<boolean>;
}

/** Whether all peers that answer count this server as a connected member. */
export async function isAccepted(
  pool: Pick<StoragePool, 'peers' | 'peersOf'>,
  self: Ip,
): Promise<boolean> {
  const others = (await pool.peers()).flatMap((peer) => nodeOf(peer) ?? []);
  const seen = await Promise.all(others.map((ip) => pool.peersOf(ip)));
  return seen.every((peers) => peers === null || isMember(peers, self));
}

/** GlusterFS's daemon on this machine, and its address family. */
export interface Glusterd {
  family(): Promise<IpFamily>;
  /** Restarts glusterd, and with it this machine's bricks, if the family changes. */
  setAddressFamily(family: IpFamily): Promise<void>;
  /** Whether it speaks only TLS. `foreign`: the operator has given it certificates of their own. */
  tls(): Promise<'on' | 'off' | 'foreign'>;
  /** Restarts glusterd, and with it this machine's bricks, if that is a change. */
  setTls(isOn: boolean): Promise<void>;
  /** Lets GlusterFS find its key with its certificate, and the certificates that it trusts. */
  useTlsFiles(identity: string, trusted: string): Promise<void>;
  /** Identifies this server among its peers; null before it has one. */
  uuid(): Promise<string | null>;
  /** The GlusterFS version whose protocol its pool uses, e.g. 100000 for 10; null if not recorded. */
  opVersion(): Promise<number | null>;
  /** Reads glusterd's files, so that it also works while glusterd is down. */
  isPooled(): Promise<boolean>;
  /** The names of all volumes in its pool. */
  volumes(): Promise<readonly string[]>;
  /**
   * Assumes the identity of a lost member of this pool that had the address `self`. The other members
   * accept this server by that identity, and tell it their volumes.
   * @param isAccepted whether all of them have done so
   */
  assumeIdentity(self: Ip, pool: PoolRecord, isAccepted: () => Promise<boolean>): Promise<void>;
  /** It has crashed, or could not start. False if it was stopped. */
  hasFailed(): Promise<boolean>;
  /** Starts it anew, and with it this server's bricks. */
  restart(): Promise<void>;
  /** One of its records of the peers is empty. It does not start then. */
  hasDamagedPeers(): Promise<boolean>;
  /** Replaces glusterd's records of its peers. Call it only while glusterd does not run. */
  writePeers(peers: PoolRecord['members']): Promise<void>;
  /** Leaves the pool without informing the peers, which still list this server. Its brick processes exit. */
  forgetPool(): Promise<void>;
}

/** This server's part in the TLS of GlusterFS. */
export interface StorageTls {
  /** Makes the key, unless there is one. @returns its certificate */
  prepare(): Promise<string>;
  trust(): Promise<StorageTrust | null>;
  /** Stores the list of trusted certificates. It applies to each new connection at once. */
  adopt(trust: StorageTrust): Promise<void>;
  /** Restarts glusterd, and with it this server's brick, if that is a change. */
  turn(isOn: boolean): Promise<void>;
}
