import { beforeAll, describe, expect, test } from '@jest/globals';
import {
  type Brick,
  type Clock,
  hostName,
  type Ip,
  ipOfHost,
  type PoolRecord,
  type StoragePool,
  UserError,
} from '@krillmanager/core';
import { eventually } from './eventually.ts';

export interface StoragePoolSubject {
  /** Three machines, each alone in its pool, that can reach each other by {@link hostName}. */
  readonly nodes: readonly { readonly ip: Ip; readonly pool: StoragePool }[];
  readonly clock: Clock;
  /** Starts or stops a machine's glusterd. */
  readonly run: (ip: Ip, runs: boolean) => Promise<void>;
  /** The same path on each machine. It does not exist yet, but its parent does. */
  readonly brickPath: string;
  /** Ends the brick's process on this machine. `lost` also removes its directory. */
  readonly endBrick: (ip: Ip, damage: { readonly lost: boolean }) => Promise<void>;
  /** Puts a new machine with the same address in the place of this one, and of its pool's member. */
  readonly replaceMachine: (ip: Ip, pool: PoolRecord) => Promise<void>;
}

/** The contract of the port StoragePool. The tests depend on one another. */
export function storagePoolContract(make: () => Promise<StoragePoolSubject>): void {
  let subject: StoragePoolSubject;
  beforeAll(async () => {
    subject = await make();
  });
  const node = (at: number) => {
    const found = subject.nodes[at];
    if (!found) throw new Error(`three nodes are needed, there is none at ${at}`);
    return found;
  };
  const pool = (at: number): StoragePool => node(at).pool;
  const host = (at: number): string => hostName(node(at).ip);
  const brick = (at: number): Brick => ({ host: host(at), path: subject.brickPath });
  const volume = () => ({
    name: 'contract',
    bricks: [brick(0), brick(1)],
    replica: 2,
    options: { 'network.ping-timeout': '5' },
  });
  const peer = async (from: number, of: number) =>
    (await pool(from).peers()).find(({ hosts }) => hosts.includes(host(of)));
  const soon = (holds: () => Promise<boolean>) => eventually(subject.clock, holds);
  const joined = (at: number) =>
    soon(async () => {
      const seen = await peer(0, at);
      return seen?.state === 'member' && seen.connected;
    });

  describe('a machine that was never asked in', () => {
    test('has a version, no peers and no volume', async () => {
      expect(Number.parseInt(await pool(0).version(), 10)).toBeGreaterThanOrEqual(10);
      expect(await pool(0).peers()).toEqual([]);
      expect(await pool(0).volume('contract')).toBeNull();
      expect(await pool(0).onlineBricks('contract')).toEqual([]);
    });

    test('can hold no brick of a volume', async () => {
      await expect(pool(0).createVolume(volume())).rejects.toThrow(UserError);
      expect(await pool(0).volume('contract')).toBeNull();
    });
  });

  describe('a peer', () => {
    test('is a member some time after it was asked in', async () => {
      await pool(0).probe(host(1));
      expect((await peer(0, 1))?.state).toMatch(/joining|member/);
      await joined(1);
    });

    test('sees its peers, too', async () => {
      expect(await pool(1).peers()).toEqual([
        expect.objectContaining({ state: 'member', connected: true }),
      ]);
    });

    test('tells how it sees the pool', async () => {
      expect(await pool(0).peersOf(node(1).ip)).toEqual(await pool(1).peers());
    });

    test('may be asked in again', async () => {
      const before = await pool(0).peers();
      await pool(0).probe(host(1));
      expect(await pool(0).peers()).toEqual(before);
    });

    test('that is not there is an error', async () => {
      await expect(pool(0).probe('km-203-0-113-1')).rejects.toThrow(UserError);
    });

    test('of one pool is not asked into another', async () => {
      await expect(pool(2).probe(host(1))).rejects.toThrow(UserError);
      expect(await pool(2).peers()).toEqual([]);
    });
  });

  describe('a volume', () => {
    test('is created with its options, and not started', async () => {
      await pool(0).createVolume(volume());
      const { name, bricks, options } = volume();
      expect(await pool(0).volume(name)).toMatchObject({
        name,
        status: 'created',
        replica: 2,
        bricks,
        options,
      });
      expect(await pool(0).onlineBricks(name)).toEqual([]);
    });

    test('is created once', async () => {
      await expect(pool(0).createVolume(volume())).rejects.toThrow(UserError);
    });

    test('is seen by every member of the pool and by nobody else', async () => {
      await soon(async () => (await pool(1).volume('contract')) !== null);
      expect(await pool(2).volume('contract')).toBeNull();
    });

    test('has its bricks online once it is started, and may be started again', async () => {
      await pool(0).startVolume('contract');
      await pool(0).startVolume('contract');
      expect((await pool(0).volume('contract'))?.status).toBe('started');
      await soon(async () => (await pool(0).onlineBricks('contract')).length === 2);
      expect(await pool(0).onlineBricks('contract')).toEqual(volume().bricks);
    });

    test('takes other options beside those that it has', async () => {
      // Lists the names, because add-brick adds missing ones itself. If add-brick then fails, as
      // below, only one glusterd has them, in its memory. A peer that joins later is rejected
      // because of the difference.
      const allowed = { 'auth.allow': [0, 1, 2].map(host).join(',') };
      await pool(0).setOptions('contract', allowed);
      expect((await pool(0).volume('contract'))?.options).toMatchObject({
        'network.ping-timeout': '5',
        ...allowed,
      });
      await pool(0).setOptions('contract', {});
    });

    test('that is not there is an error to change', async () => {
      await expect(pool(0).startVolume('none')).rejects.toThrow(UserError);
      await expect(pool(0).setOptions('none', { 'auth.allow': '*' })).rejects.toThrow(UserError);
    });
  });

  describe('a brick', () => {
    test('is not added before its machine is a member', async () => {
      const adding = pool(0).addBricks('contract', 3, [brick(2)]);
      await expect(adding).rejects.toThrow(UserError);
    });

    test('is added and healed', async () => {
      await pool(0).probe(host(2));
      await joined(2);
      await pool(0).addBricks('contract', 3, [brick(2)]);
      expect(await pool(0).volume('contract')).toMatchObject({
        replica: 3,
        bricks: [brick(0), brick(1), brick(2)],
      });
      await soon(async () => (await pool(0).onlineBricks('contract')).length === 3);
      await soon(async () => (await pool(0).healPending('contract')) === 0);
    });

    test('is added once', async () => {
      const again = pool(0).addBricks('contract', 4, [brick(2)]);
      await expect(again).rejects.toThrow(UserError);
    });

    const running = (bricks: number) =>
      soon(async () => (await pool(0).onlineBricks('contract')).length === bricks);

    test('whose process has ended is started again', async () => {
      await subject.endBrick(node(2).ip, { lost: false });
      await running(2);
      await expect(pool(0).enableGranularHeal('contract')).rejects.toThrow(UserError);
      expect(await pool(0).startHealing('contract')).toBe(false);
      expect(await pool(0).onlineBricks('contract')).toEqual([brick(0), brick(1)]);
      await pool(0).restartBricks('contract');
      await running(3);
    });

    test('whose directory is gone is made anew in its place, and healed', async () => {
      await subject.endBrick(node(2).ip, { lost: true });
      await running(2);
      await pool(0).resetBrick('contract', brick(2));
      await running(3);
      expect((await pool(0).volume('contract'))?.bricks).toEqual([brick(0), brick(1), brick(2)]);
      await soon(async () => (await pool(0).healPending('contract')) === 0);
    });

    test('that runs, or is none, is not made anew', async () => {
      await expect(pool(0).resetBrick('contract', brick(2))).rejects.toThrow(UserError);
      const none = { ...brick(2), path: `${subject.brickPath}-none` };
      await expect(pool(0).resetBrick('contract', none)).rejects.toThrow(UserError);
    });

    test('keeps its machine in the pool', async () => {
      await expect(pool(0).detach(host(2))).rejects.toThrow(UserError);
    });

    test('is removed', async () => {
      await pool(0).removeBricks('contract', 2, [brick(2)]);
      expect(await pool(0).volume('contract')).toMatchObject({
        replica: 2,
        bricks: [brick(0), brick(1)],
      });
      await expect(pool(0).removeBricks('contract', 1, [brick(2)])).rejects.toThrow(UserError);
    });
  });

  describe('a lost machine with a brick', () => {
    const runs = (...bricks: readonly Brick[]) =>
      soon(async () => {
        const online = await pool(0).onlineBricks('contract');
        return JSON.stringify(online) === JSON.stringify(bricks);
      });
    const healed = () => soon(async () => (await pool(0).healPending('contract')) === 0);

    test('is replaced by a new one with its address', async () => {
      const members = (await Promise.all([pool(0).peers(), pool(1).peers()])).flat();
      const record = members.map(({ uuid, hosts }) => ({
        uuid,
        ip: hosts.map(ipOfHost).find((ip) => ip !== null) ?? node(0).ip,
      }));
      const unique = [...new Map(record.map((member) => [member.uuid, member])).values()];
      await subject.replaceMachine(node(1).ip, { opVersion: null, members: unique });
      await joined(1);
      await soon(async () => (await pool(1).volume('contract')) !== null);
      await runs(brick(0));
      await pool(0).resetBrick('contract', brick(1));
      await runs(brick(0), brick(1));
      await healed();
    });

    test('loses its place to a brick on another machine', async () => {
      const [other, back] = [2, 1].map((at) => ({ ...brick(at), path: `${subject.brickPath}-b` }));
      if (!other || !back) throw new Error('two bricks are needed');
      await subject.run(node(1).ip, false);
      await soon(async () => (await peer(0, 1))?.connected === false);
      await pool(0).setOptions('contract', { 'auth.allow': [host(0), host(2)].join(',') });
      await pool(0).replaceBrick('contract', brick(1), other);
      // GlusterFS lets the old server mount the volume again.
      const { options } = (await pool(0).volume('contract')) ?? {};
      expect(options?.['auth.allow']).toBe([0, 2, 1].map(host).join(','));
      expect(await pool(0).volume('contract')).toMatchObject({
        replica: 2,
        bricks: [brick(0), other],
      });
      await runs(brick(0), other);
      await healed();
      await subject.run(node(1).ip, true);
      await joined(1);
      await pool(0).replaceBrick('contract', other, back);
      await runs(brick(0), back);
      await healed();
    });
  });

  describe('a peer without bricks', () => {
    test('is taken out of the pool while another is down, and may be taken out again', async () => {
      await subject.run(node(1).ip, false);
      await soon(async () => (await peer(0, 1))?.connected === false);
      expect(await pool(0).peersOf(node(1).ip)).toBeNull();
      await pool(0).detach(host(2));
      expect(await peer(0, 2)).toBeUndefined();
      await pool(0).detach(host(2));
      await subject.run(node(1).ip, true);
      await joined(1);
    });

    test('is alone then and knows of no volume', async () => {
      await soon(async () => (await pool(2).peers()).length === 0);
      expect(await pool(2).volume('contract')).toBeNull();
    });
  });
}
