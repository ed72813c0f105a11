import { answersOf, type ClusterSettings, type Ports, volumeName } from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import type { DrainView } from './drain-view.ts';

export interface DrainCluster extends Pick<Desired, 'nodes' | 'managers'> {
  readonly settings: Pick<ClusterSettings, 'drained'>;
}

/**
 * Collects what is needed to decide whether a node can be switched off safely: the status of each
 * agent, and the state of the GlusterFS bricks. `storage` is null if that state is unknown.
 */
export async function observeDrainSafety(
  { agents, pool }: Pick<Ports, 'agents' | 'pool'>,
  { nodes, managers, settings }: DrainCluster,
): Promise<DrainView> {
  const [status, storage] = await Promise.all([
    answersOf(nodes, agents.status),
    fetchBrickState(pool).catch(() => null),
  ]);
  return { nodes, managers, drained: settings.drained ?? [], status, storage };
}

/** Asks glusterd directly. The agents' reports may be 30 s old, and miss a brick's short outage. */
async function fetchBrickState(pool: Ports['pool']): Promise<DrainView['storage']> {
  const volume = await pool.volume(volumeName);
  if (volume === null) return null;
  const online = await pool.onlineBricks(volumeName);
  return { volume, online, healPending: await pool.healPending(volumeName) };
}
