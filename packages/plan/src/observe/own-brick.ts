import {
  type Agents,
  type ClusterSettings,
  type Ip,
  ownAddress,
  replicaState,
  statusOfAll,
} from '@krillmanager/core';

/**
 * Whether this server's GlusterFS brick is complete and up to date. If so, the caller can read the
 * brick directly, which is far quicker than the mounted volume. An arbiter has no file contents.
 */
export async function hasGoodBrick(
  { nodes, storage }: ClusterSettings,
  { agents, addresses }: { readonly agents: Agents; readonly addresses: () => readonly Ip[] },
): Promise<boolean> {
  const self = ownAddress(nodes, addresses());
  if (self === null || self === storage.arbiter) return false;
  return replicaState(self, await statusOfAll(nodes, agents)) === 'good';
}
