import { beforeEach, expect, test } from '@jest/globals';
import { type Ip, parseIp, usualSettings } from '@krillmanager/core';
import {
  type FirewallRequest,
  type FirewallScope,
  readFirewallCall,
  writeFirewallRecord,
} from '@krillmanager/host';
import type { NodeView } from '@krillmanager/tasks';
import { tryTasks } from '../testing/try-tasks.ts';
import { keepFirewall } from './firewall.ts';

const [a, b, other] = ['10.0.0.1', '10.0.0.2', '10.0.0.9'].map(parseIp) as [Ip, Ip, Ip];
const member = {
  localState: { settings: { ...usualSettings, nodes: [a, b] }, left: null },
  role: 'member',
  volume: { admitted: [] },
  addresses: [a],
  pool: null,
} as unknown as NodeView;

let written: Map<string, string>;
/** The scope that the machine admits, and the addresses that its firewall must forget. */
let open: FirewallScope;
let forgotten: readonly Ip[];
let changesUfw: boolean;
let keeper: ReturnType<typeof tryTasks>;

const files = {
  read: async (path: string) => written.get(path) ?? null,
  write: async (path: string, text: string) => void written.set(path, text),
};
const filter = {
  apply: async (scope: FirewallScope, { gone, isOwnTableOnly }: FirewallRequest) => {
    changesUfw = !isOwnTableOnly;
    open = scope;
    forgotten = gone;
  },
  isLoaded: async () => true,
};

/** Opens the ports as the command does. */
async function openClusterPorts(scope: FirewallScope): Promise<void> {
  open = scope;
  await writeFirewallRecord(files, { scope, keepOpen: false });
}

beforeEach(() => {
  written = new Map();
  open = 'world';
  keeper = tryTasks(keepFirewall, { local: files, firewall: filter });
});

test.each<[string, FirewallScope]>([
  ['to the world', 'world'],
  ['to others only', [other]],
])(
  'a member whose ports are opened %s opens them to its nodes again, each time',
  async (_to, scope) => {
    await openClusterPorts(scope);
    await keeper.poll(member);
    expect(open).toEqual([a, b]);
    await openClusterPorts(scope);
    await keeper.poll(member);
    expect(open).toEqual([a, b]);
    expect(forgotten).toEqual(scope === 'world' ? [] : scope);
  },
);

test('a member that has lost its own address for a moment opens nothing', async () => {
  await openClusterPorts('world');
  await keeper.poll(member);
  await keeper.poll({ ...member, addresses: [] });
  expect(open).toEqual([a, b]);
});

test('without the command, a member restricts its ports in its own table, and stores a record', async () => {
  for (const _ of ['without a record', 'with its own']) {
    await keeper.poll(member);
    expect([open, changesUfw]).toEqual([[a, b], false]);
  }
  expect((await readFirewallCall(files)).record).toMatchObject({ scope: [], keepOpen: false });
  await openClusterPorts([]);
  await keeper.poll(member);
  expect([open, changesUfw]).toEqual([[a, b], true]);
});

test('without the command, a mirror changes no firewall', async () => {
  await keeper.poll({ ...member, role: 'mirror' });
  expect([open, written.size]).toEqual(['world', 0]);
});

test('a removed server admits its pool until it is detached, and then nobody', async () => {
  await openClusterPorts([]);
  const pool = { peers: [{ hosts: ['km-10-0-0-2'] }] };
  const leaving = { ...member, volume: null, pool, localState: { settings: null, left: 'c1' } };
  await keeper.poll(leaving as unknown as NodeView);
  expect(open).toEqual([b]);
  await keeper.poll({
    ...leaving,
    localState: { settings: null, left: null },
  } as unknown as NodeView);
  expect(open).toEqual([]);
});
