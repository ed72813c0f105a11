import { beforeEach, expect, test } from '@jest/globals';
import { type Ip, parseIp, usualSettings } from '@krillmanager/core';
import { type FirewallScope, writeFirewallRecord } from '@krillmanager/host';
import type { NodeView } from '@krillmanager/tasks';
import { tryTasks } from '../testing/try-tasks.ts';
import { keepFirewall } from './firewall.ts';

const [a, b, other] = ['10.0.0.1', '10.0.0.2', '10.0.0.9'].map(parseIp) as [Ip, Ip, Ip];
const member = {
  memory: { settings: { ...usualSettings, nodes: [a, b] } },
  volume: { admitted: [] },
  addresses: [a],
  pool: null,
} as unknown as NodeView;

let written: Map<string, string>;
/** The scope that the machine admits, and the addresses that its firewall must forget. */
let open: FirewallScope;
let forgotten: readonly Ip[];
let keeper: ReturnType<typeof tryTasks>;

const files = {
  read: async (path: string) => written.get(path) ?? null,
  write: async (path: string, text: string) => void written.set(path, text),
};
const filter = {
  apply: async (scope: FirewallScope, { gone }: { readonly gone: readonly Ip[] }) => {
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
  keeper = tryTasks(keepFirewall, { local: files, firewall: filter });
});

test.each<[string, FirewallScope]>([
  ['to the world', 'world'],
  ['to others only', [other]],
])(
  'a member whose ports are opened %s opens them to its nodes again, each time',
  async (_to, scope) => {
    await openClusterPorts(scope);
    await keeper.look(member);
    expect(open).toEqual([a, b]);
    await openClusterPorts(scope);
    await keeper.look(member);
    expect(open).toEqual([a, b]);
    expect(forgotten).toEqual(scope === 'world' ? [] : scope);
  },
);

test('a member that has lost its own address for a moment opens nothing', async () => {
  await openClusterPorts('world');
  await keeper.look(member);
  await keeper.look({ ...member, addresses: [] });
  expect(open).toEqual([a, b]);
});
