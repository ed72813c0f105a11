import {
  addressesSchema,
  allRoles,
  type HostFiles,
  type Ip,
  ipOfHost,
  knownNetworks,
  minuteMs,
  type PoolPeer,
  paths,
  recallRecord,
  rootOnly,
  servedPorts,
  usualSettings,
} from '@krillmanager/core';
import {
  type FirewallRecord,
  type FirewallScope,
  readFirewallCall,
  readLetIn,
  writeLetIn,
} from '@krillmanager/host';
import type { Task } from '@krillmanager/tasks';
import { failsAs } from '@krillmanager/tasks';
import type { View } from '../../reconcile/view.ts';
import type { TaskPorts } from '../task-ports.ts';

const addressesOf = ({ hosts }: PoolPeer): readonly Ip[] =>
  hosts.map(ipOfHost).filter((ip) => ip !== null);

/** Keeps the firewall as configured: after a boot or a flush, and when nodes join or leave. */
export function keepFirewall({
  local,
  firewall,
  say,
}: Pick<TaskPorts, 'local' | 'firewall' | 'say'>): Task<View> {
  let appliedRules: string | null = null;
  let admitted: readonly Ip[] = [];
  let pool: readonly Ip[] = [];

  const findWantedRules = async ({ memory: { settings }, volume, pool: poolView }: View) => {
    pool = poolView?.peers.flatMap(addressesOf) ?? pool;
    admitted = volume?.admitted ?? admitted;
    const { record, call } = await readFirewallCall(local);
    // The nodes count even while the node's own address is missing, e.g. because a link is down.
    // A member's ports are open to no other addresses.
    const scope = wantedScope(record, { nodes: settings?.nodes ?? null, admitted, pool });
    const effectiveSettings = settings ?? usualSettings;
    return {
      scope,
      call,
      nodes: settings?.nodes,
      ports: servedPorts(effectiveSettings),
      networks: knownNetworks(effectiveSettings.access),
    };
  };

  return {
    name: 'firewall',
    roles: allRoles,
    everyMs: minuteMs,
    timeoutMs: 5 * minuteMs,
    dependsOn: async (view) => JSON.stringify(await findWantedRules(view)),
    retryMs: minuteMs,
    run: async (view) => {
      const wantedRules = await findWantedRules(view);
      const { scope, ports, networks } = wantedRules;
      if (scope === null) return;
      if (JSON.stringify(wantedRules) === appliedRules && (await firewall.isLoaded())) return;
      appliedRules = null;
      const addressesToRevoke = (await readLetIn(local)).filter(
        (ip) => scope === 'world' || !scope.includes(ip),
      );
      const allNodes = await rememberNodes(local, view.memory.settings?.nodes ?? []);
      const formerNodes = scope === 'world' ? [] : allNodes.filter((ip) => !scope.includes(ip));
      await firewall.apply(scope, {
        ports,
        networks,
        gone: addressesToRevoke,
        former: formerNodes,
      });
      await writeLetIn(local, scope);
      appliedRules = JSON.stringify(wantedRules);
      say(`cluster ports are open to ${scope === 'world' ? 'the world' : scope.join(', ')}`);
    },
    explain: failsAs(
      'firewall-fails',
      'firewall: ',
      'run "open-cluster-ports" on this server, and see what it says',
    ),
  };
}

const knownNodesFile = `${paths.local}/known-nodes.json`;

/** @returns all nodes that this one has shared its cluster with */
async function rememberNodes(local: HostFiles, nodes: readonly Ip[]): Promise<readonly Ip[]> {
  const storedNodes = (await recallRecord(local, knownNodesFile, addressesSchema)) ?? [];
  const allNodes = [...new Set([...storedNodes, ...nodes])];
  if (allNodes.length > storedNodes.length)
    await local.write(knownNodesFile, JSON.stringify(allNodes), rootOnly);
  return allNodes;
}

interface ClusterAddresses {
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
  { nodes, admitted, pool }: ClusterAddresses,
): FirewallScope | null {
  if (record === null || record.keepOpen) return record?.scope ?? null;
  const { scope } = record;
  if (nodes === null) {
    // GlusterFS accepts a server's brick only if all servers are connected to each other.
    const isPoolTrusted = scope !== 'world' && pool.some((ip) => scope.includes(ip));
    return isPoolTrusted ? [...new Set([...scope, ...pool])].sort() : scope;
  }
  return [...new Set([...nodes, ...admitted])].sort();
}
