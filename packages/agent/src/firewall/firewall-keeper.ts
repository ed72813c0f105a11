import {
  type Clock,
  type Fault,
  fault,
  type HostFiles,
  type Ip,
  ipOfHost,
  knownNetworks,
  messageOf,
  type PoolPeer,
  servedPorts,
  usualSettings,
} from '@krillmanager/core';
import {
  applyClusterPorts,
  type FirewallRecord,
  type FirewallScope,
  type FirewallWish,
  hasClusterTable,
  planClusterPorts,
  readFirewallCall,
  readLetIn,
  writeLetIn,
} from '@krillmanager/host';
import { isFresh, watch } from '../node/periodic.ts';
import type { View } from '../node/view.ts';

const addressesOf = ({ hosts }: PoolPeer): readonly Ip[] =>
  hosts.map(ipOfHost).filter((ip) => ip !== null);

/** How often the agent checks whether its table was flushed, and retries after a failure. */
const everyMs = 60_000;

interface PacketFilter {
  readonly apply: (scope: FirewallScope, wish: FirewallWish) => Promise<void>;
  readonly isLoaded: () => Promise<boolean>;
}

const ownFilter: PacketFilter = {
  apply: async (scope, wish) => applyClusterPorts(await planClusterPorts(scope, wish)),
  isLoaded: hasClusterTable,
};

/** Keeps the packet filter as configured: after a boot, and when nodes join or leave. */
export function firewallKeeper(
  files: Pick<HostFiles, 'read' | 'write'>,
  clock: Pick<Clock, 'now'>,
  say: (line: string) => void,
  filter: PacketFilter = ownFilter,
) {
  let applied: string | null = null;
  let lookedAtMs = 0;
  let faults: readonly Fault[] = [];
  let admitted: readonly Ip[] = [];
  let pool: readonly Ip[] = [];

  const apply = async (scope: FirewallScope, wish: Omit<FirewallWish, 'gone'>): Promise<void> => {
    const before = await readLetIn(files);
    const gone = before.filter((ip) => scope === 'world' || !scope.includes(ip));
    await filter.apply(scope, { ...wish, gone });
    await writeLetIn(files, scope);
    say(`cluster ports are open to ${scope === 'world' ? 'the world' : scope.join(', ')}`);
  };

  const keep = async ({ memory: { settings }, volume, pool: seen }: View): Promise<void> => {
    pool = seen?.peers.flatMap(addressesOf) ?? pool;
    admitted = volume?.admitted ?? admitted;
    const { record, call } = await readFirewallCall(files);
    // The nodes count even while the node's own address is missing, e.g. because a cable is
    // unplugged. A member's ports are open to no other addresses.
    const scope = wantedScope(record, { nodes: settings?.nodes ?? null, admitted, pool });
    if (scope === null) return;
    const ports = servedPorts(settings ?? usualSettings);
    const networks = knownNetworks((settings ?? usualSettings).access);
    const wanted = JSON.stringify({ scope, ports, networks, call });
    if (wanted === applied || faults.length > 0) {
      if (isFresh(clock.now() - lookedAtMs, everyMs)) return;
      lookedAtMs = clock.now();
      if (faults.length === 0 && (await filter.isLoaded())) return;
    }
    await apply(scope, { ports, networks });
    applied = wanted;
    lookedAtMs = clock.now();
    faults = [];
  };

  return watch(0, clock.now, async (view: View) => {
    try {
      await keep(view);
    } catch (error) {
      lookedAtMs = clock.now();
      const todo = 'run "open-cluster-ports" on this server, and see what it says';
      faults = [fault('firewall-fails', `firewall: ${messageOf(error)}`, todo)];
    }
    return faults;
  });
}

interface Neighbours {
  /** The nodes of this server's cluster; null if it is in none. */
  readonly nodes: readonly Ip[] | null;
  /** The pool that this server joined before it became a member. */
  readonly pool: readonly Ip[];
  /** Addresses that may reach the volume, including servers that are joining. */
  readonly admitted: readonly Ip[];
}

/**
 * The addresses that may reach the ports between servers. Before this server is a member, these are
 * the operator's choice and the servers that the master adds. Afterwards they are the cluster's
 * nodes. Null: the operator never configured it, so nothing changes.
 */
export function wantedScope(
  record: FirewallRecord | null,
  { nodes, admitted, pool }: Neighbours,
): FirewallScope | null {
  if (record === null || record.keepOpen) return record?.scope ?? null;
  const { scope } = record;
  if (nodes === null) {
    // GlusterFS accepts a server's brick only if all servers are connected to each other.
    const known = scope !== 'world' && pool.some((ip) => scope.includes(ip));
    return known ? [...new Set([...scope, ...pool])].sort() : scope;
  }
  return [...new Set([...nodes, ...admitted])].sort();
}
