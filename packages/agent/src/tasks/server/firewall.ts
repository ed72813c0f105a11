import {
  addressesSchema,
  allRoles,
  type HostFiles,
  type Ip,
  ipOfHost,
  knownNetworks,
  loadRecord,
  minuteMs,
  type PoolPeer,
  paths,
  rootOnly,
  servedPorts,
  usualSettings,
} from '@krillmanager/core';
import {
  defaultFirewallRecord,
  type FirewallRecord,
  type FirewallScope,
  localStore,
  peersOf,
  readFirewallCall,
  readLetIn,
  writeFirewallRecord,
  writeLetIn,
} from '@krillmanager/host';
import { failsAs, type Task } from '@krillmanager/tasks';
import type { View } from '../../reconcile/view.ts';
import type { TaskPorts } from '../task-ports.ts';

const addressesOf = ({ hosts }: PoolPeer): readonly Ip[] =>
  hosts.map(ipOfHost).filter((ip) => ip !== null);

/**
 * Keeps our firewall rules loaded and current: after a boot or a flush, and when nodes join or leave. The scope is who
 * may reach the cluster's internal ports. The record is the operator's choice with `open-cluster-ports`. `call` is the
 * id of that command's last run, so each run makes this task apply the rules again.
 */
export function keepFirewall({ local, firewall, log }: TaskPorts): Task<View> {
  let appliedRules: string | null = null;
  let admitted: readonly Ip[] = [];
  let pool: readonly Ip[] = [];

  const findWantedRules = async ({ localState, volume, role, pool: poolView }: View) => {
    const { settings, left } = localState;
    pool = poolView?.peers.flatMap(addressesOf) ?? pool;
    admitted = volume?.admitted ?? admitted;
    const { record, call } = await readFirewallCall(local);
    // The nodes count even while the node's own address is missing, e.g. because a link is down.
    const members = settings && role === 'member' ? [...settings.nodes, ...admitted] : null;
    // A leaving server keeps admitting its GlusterFS peers, because they must tell it that it is detached.
    const expected = left === null ? await localStore(local).enrolled() : pool;
    const scope = wantedScope(record, { members, expected });
    const effectiveSettings = settings ?? usualSettings;
    return {
      scope,
      record,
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
    dependsOn: async (view) => JSON.stringify(await findWantedRules(view)),
    retryMs: minuteMs,
    run: async (view) => {
      const wantedRules = await findWantedRules(view);
      const { scope, record, ports, networks } = wantedRules;
      if (scope === null) return;
      if (record === null) await writeFirewallRecord(local, defaultFirewallRecord);
      if (JSON.stringify(wantedRules) === appliedRules && (await firewall.isLoaded())) return;
      appliedRules = null;
      const addressesToRevoke = (await readLetIn(local)).filter(
        (ip) => scope === 'world' || !scope.includes(ip),
      );
      const allNodes = await saveNodes(local, view.localState.settings?.nodes ?? []);
      const formerNodes = scope === 'world' ? [] : allNodes.filter((ip) => !scope.includes(ip));
      await firewall.apply(scope, {
        ports,
        networks,
        gone: addressesToRevoke,
        former: formerNodes,
        isOwnTableOnly: record?.isDefault ?? record === null,
      });
      await writeLetIn(local, scope);
      appliedRules = JSON.stringify(wantedRules);
      const admittedText = scope === 'world' ? 'the world' : scope.join(', ') || 'nobody';
      log(`cluster ports are open to ${admittedText}`);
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
async function saveNodes(local: HostFiles, nodes: readonly Ip[]): Promise<readonly Ip[]> {
  const storedNodes = (await loadRecord(local, knownNodesFile, addressesSchema)) ?? [];
  const allNodes = [...new Set([...storedNodes, ...nodes])];
  if (allNodes.length > storedNodes.length)
    await local.write(knownNodesFile, JSON.stringify(allNodes), rootOnly);
  return allNodes;
}

interface ClusterAddresses {
  /** The nodes of this server's cluster, and the servers that are joining; null if it is in none. */
  readonly members: readonly Ip[] | null;
  /** The nodes of the cluster that it is about to join, or still leaving. */
  readonly expected: readonly Ip[];
}

/**
 * The addresses that may reach the ports between servers. Null leaves the firewall alone: this server
 * runs none of our internal services, and `open-cluster-ports` never ran.
 */
export function wantedScope(
  record: FirewallRecord | null,
  { members, expected }: ClusterAddresses,
): FirewallScope | null {
  if (record?.keepOpen) return 'world';
  const addresses = members ?? (record && [...peersOf(record), ...expected]);
  return addresses && [...new Set(addresses)].sort();
}
