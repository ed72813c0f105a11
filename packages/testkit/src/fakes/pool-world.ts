import {
  type Brick,
  formatBrick,
  type Ip,
  ipOfHost,
  type PoolRecord,
  UserError,
} from '@krillmanager/core';
import type { FakeHost } from './fake-host.ts';
import { healMs, peerJoinMs } from './fake-policy.ts';

export interface FakeVolume {
  readonly name: string;
  status: 'created' | 'started' | 'stopped';
  replica: number;
  arbiter?: boolean;
  bricks: readonly Brick[];
  options: Readonly<Record<string, string>>;
  /** Entries that a new brick lacks until it is healed. */
  pending: { readonly entries: number; readonly untilMs: number };
  /** Bricks whose process has ended, by {@link formatBrick}. */
  readonly ended: Map<string, 'used' | 'absent'>;
}

export interface FakePool {
  /** Each member, with the time when it joined. */
  readonly members: Map<Ip, number>;
  readonly volumes: Map<string, FakeVolume>;
  /** Machines that have forgotten this pool while it still lists them. */
  readonly forgetful: Set<Ip>;
}

/** All pools of some machines. A machine that was never probed has its own pool. */
export class PoolWorld {
  readonly hosts: ReadonlyMap<Ip, FakeHost>;
  /** How long a new brick is filled. */
  healsMs = healMs;
  readonly #pools: FakePool[];
  readonly #addresses = new Map<string, Ip | null>();

  constructor(hosts: ReadonlyMap<Ip, FakeHost>) {
    this.hosts = hosts;
    this.#pools = [...hosts.keys()].map(alone);
  }

  poolOf(ip: Ip): FakePool {
    const pool = this.#pools.find(({ members }) => members.has(ip));
    if (!pool) throw new Error(`${ip} is no machine of this fake`);
    return pool;
  }

  /** The machine with a name or address. It must be on and reachable from the other one. */
  reach(from: Ip, host: string, what: string): Ip {
    const ip = ipOfHost(host);
    if (ip !== null && this.sees(from, ip)) return ip;
    throw new UserError(`${what}: Transport endpoint is not connected`);
  }

  /** Whether one glusterd has a connection to the other, which it reaches by name. */
  sees(from: Ip, to: Ip): boolean {
    const [one, other] = [this.hosts.get(from), this.hosts.get(to)];
    if (one === undefined || other === undefined) return false;
    return one.up && other.up && one.knows(to) && one.tls.talksTo(other.tls);
  }

  isMember(pool: FakePool, ip: Ip): boolean {
    const since = pool.members.get(ip);
    return since !== undefined && since <= this.#now(ip);
  }

  #now(ip: Ip): number {
    return this.hosts.get(ip)?.clock.now() ?? 0;
  }

  adopt(pool: FakePool, ip: Ip): void {
    this.#pools.splice(this.#pools.indexOf(this.poolOf(ip)), 1);
    pool.members.set(ip, this.#now(ip) + peerJoinMs);
  }

  release(pool: FakePool, ip: Ip): void {
    pool.members.delete(ip);
    this.#pools.push(alone(ip));
  }

  /** Makes a machine new. The others see an unknown server in its place. */
  forget(ip: Ip): void {
    const pool = this.poolOf(ip);
    this.release(pool, ip);
    pool.forgetful.add(ip);
  }

  /** A new machine gets the place of a lost member with its address. */
  assumeIdentity(self: Ip, { members }: PoolRecord): void {
    const pool = this.#pools.find((each) =>
      members.some(({ ip }) => each.members.has(ip) && ip !== self),
    );
    if (pool?.forgetful.delete(self)) this.adopt(pool, self);
  }

  heal(volume: FakeVolume, ip: Ip): void {
    volume.pending = { entries: 3, untilMs: this.#now(ip) + this.healsMs };
  }

  /** Ends the brick's process. If its disk is lost, its directory is gone too. */
  endBrick(brick: Brick, { lost }: { readonly lost: boolean }): void {
    for (const { volumes } of this.#pools) {
      for (const volume of volumes.values()) {
        if (holds(volume, brick)) volume.ended.set(formatBrick(brick), lost ? 'absent' : 'used');
      }
    }
  }

  runs({ ended }: FakeVolume, brick: Brick): boolean {
    return this.hostOf(brick)?.up === true && !ended.has(formatBrick(brick));
  }

  hostOf(brick: Brick): FakeHost | undefined {
    const ip = this.#addressOf(brick.host);
    return ip === null ? undefined : this.hosts.get(ip);
  }

  /** Kept, because each access to a file on a volume asks for all of its bricks. */
  #addressOf(host: string): Ip | null {
    const known = this.#addresses.get(host);
    if (known !== undefined) return known;
    const ip = ipOfHost(host);
    this.#addresses.set(host, ip);
    return ip;
  }

  /** A brick's glusterd must be a connected member, and every member must reach it. */
  requirePlaces(pool: FakePool, bricks: readonly Brick[], what: string): void {
    const astray = bricks.find(({ host }) => {
      const ip = ipOfHost(host);
      return ip === null || !this.isMember(pool, ip) || !this.hosts.get(ip)?.up;
    });
    if (astray) {
      throw new UserError(`${what}: Host ${astray.host} is not in 'Peer in Cluster' state`);
    }
    const members = [...pool.members.keys()].filter((ip) => this.hosts.get(ip)?.up);
    const places = bricks.map(({ host }) => ipOfHost(host)).filter((ip) => ip !== null);
    const blind = members.find((ip) => places.some((to) => to !== ip && !this.sees(ip, to)));
    if (blind) throw new UserError(`${what}: Staging failed on ${blind}`);
  }
}

const alone = (ip: Ip): FakePool => ({
  members: new Map([[ip, 0]]),
  volumes: new Map(),
  forgetful: new Set(),
});

/** The identity of the glusterd at this IPv4 address. */
export const uuidOf = (ip: Ip): string =>
  `00000000-0000-0000-0000-${ip
    .split('.')
    .map((part) => part.padStart(3, '0'))
    .join('')}`;

export const holds = (volume: FakeVolume, brick: Brick): boolean =>
  volume.bricks.some((each) => formatBrick(each) === formatBrick(brick));
