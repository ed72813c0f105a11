import { beforeEach, describe, expect, test } from '@jest/globals';
import { type HostFiles, type Ip, type PoolRecord, parseIp } from '@krillmanager/core';
import { storedSettings } from '@krillmanager/testkit/stored-settings';
import { learnNames, rejoinPool } from './recruitment.ts';

const [a, b, c] = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map(parseIp) as [Ip, Ip, Ip];
const many = Array.from({ length: 101 }, (_, at) => `10.0.1.${at}`).join();

describe('a server whose master tells it the nodes', () => {
  let named: readonly Ip[];
  beforeEach(() => {
    named = [a];
  });

  /** The agent's memory, by file name. */
  const learn = async (nodes: string | null, remembered: Readonly<Record<string, object>> = {}) => {
    const read = async (path: string) => {
      const text = remembered[path.split('/').at(-1) ?? ''];
      return text === undefined ? null : JSON.stringify(text);
    };
    const assign = async (ips: readonly Ip[]) => {
      named = ips;
    };
    const names = { named: async () => named, assign };
    await learnNames(nodes, { names, local: { read } as unknown as HostFiles });
    return named;
  };

  test('names them, besides those that it names', async () => {
    expect(await learn(`${b},${c}`)).toEqual([a, b, c]);
  });

  test.each([null, '', 'localhost', many])('names nothing for %j', async (nodes) => {
    expect(await learn(nodes)).toEqual([a]);
  });

  test('adds no more names than a cluster can have, after any number of requests', async () => {
    for (let call = 0; call < 5; call += 1) {
      await learn(Array.from({ length: 40 }, (_, at) => `10.1.${call}.${at}`).join());
    }
    expect(named).toHaveLength(81);
  });

  test.each<[string, Readonly<Record<string, object>>]>([
    ['is in a cluster', { 'settings.json': storedSettings({ nodes: [a] }) }],
    ['was removed from one', { 'left.json': { cluster: 'c1' } }],
  ])('names nothing when it %s', async (_what, remembered) => {
    expect(await learn(`${b}`, remembered)).toEqual([a]);
  });
});

describe('a new server that has the address of a lost one', () => {
  const uuid = (end: string) => `2f7a1f0c-5d6e-4a53-9a43-0a4f1f6c8b1${end}`;
  const members = [
    { ip: a, uuid: uuid('a') },
    { ip: b, uuid: uuid('b') },
  ];
  const pool = { opVersion: 100_000, members };

  /** @returns the address whose place the server takes; null if it takes none */
  const rejoin = async (
    told: unknown,
    { isPooled = false, master = null }: { isPooled?: boolean; master?: Ip | null } = {},
  ) => {
    let taken: Ip | null = null;
    const glusterd = {
      isPooled: async () => isPooled,
      volumes: async () => [],
      takePlace: async (self: Ip, _pool: PoolRecord) => {
        taken = self;
      },
    };
    const local = { read: async () => JSON.stringify({ master, secret: null }) };
    const peers = { peers: async () => [], peersOf: async () => null };
    const ports = { local, glusterd, pool: peers, addresses: () => [b] };
    await rejoinPool(JSON.stringify(told) ?? null, ports);
    return taken;
  };

  test('takes its place in the pool', async () => {
    expect(await rejoin(pool)).toBe(b);
    expect(await rejoin(pool, { master: a })).toBe(b);
  });

  test.each<readonly [string, unknown, Parameters<typeof rejoin>[1]]>([
    ['it is in a pool', pool, { isPooled: true }],
    ['it expects another master', pool, { master: c }],
    ['the pool never had its address', { ...pool, members: members.slice(0, 1) }, {}],
    ['the caller names no pool', undefined, {}],
    ['an identity is a path', { ...pool, members: [{ ip: b, uuid: '../../x' }] }, {}],
    ['the answer has another form', { members: 'all' }, {}],
  ])('stays alone if %s', async (_why, told, terms) => {
    expect(await rejoin(told, terms)).toBeNull();
  });
});
