import { type HostFiles, type Ip, usualSettings } from '@krillmanager/core';
import { localStore } from '../local-store.ts';
import {
  addLetIn,
  defaultFirewallRecord,
  peersOf,
  readFirewallCall,
  writeFirewallRecord,
} from './firewall-record.ts';
import { applyClusterPorts, planClusterPorts } from './open-cluster-ports.ts';

/**
 * Opens the internal ports of a server that is about to join to its future nodes, and closes them to
 * strangers. It does not wait for the agent, which then keeps the same rules.
 */
export async function admitNodes(files: HostFiles, nodes: readonly Ip[]): Promise<void> {
  const storedRecord = (await readFirewallCall(files)).record;
  const record = storedRecord ?? defaultFirewallRecord;
  if (storedRecord === null) await writeFirewallRecord(files, record);
  await localStore(files).enrol(nodes);
  if (record.keepOpen) return;
  const scope = [...new Set([...peersOf(record), ...nodes])].sort();
  await addLetIn(files, scope);
  const request = {
    ports: usualSettings.ports,
    gone: [],
    isOwnTableOnly: record.isDefault === true,
  };
  await applyClusterPorts(await planClusterPorts(scope, request));
}
