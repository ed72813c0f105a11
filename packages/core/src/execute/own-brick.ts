import type { ClusterSettings } from '../model/cluster.ts';
import { statusOfAll } from '../model/cluster-status.ts';
import { copyState } from '../model/copy-state.ts';
import { type Ip, ownAddress } from '../model/ip.ts';
import type { Agents } from '../ports/ports.ts';

/** Whether this server's brick has all data of the volume. Reading it is far quicker than the volume. */
export async function hasGoodBrick(
  { nodes, storage }: ClusterSettings,
  { agents, addresses }: { readonly agents: Agents; readonly addresses: () => readonly Ip[] },
): Promise<boolean> {
  const self = ownAddress(nodes, addresses());
  if (self === null || self === storage.arbiter) return false;
  return copyState(self, await statusOfAll(nodes, agents)) === 'good';
}
