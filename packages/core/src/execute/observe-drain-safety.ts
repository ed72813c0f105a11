import { answersOf } from '../model/answers-of.ts';
import type { ClusterSettings, Desired } from '../model/cluster.ts';
import { volumeName } from '../paths.ts';
import type { DrainView } from '../plan/check-drain-safety.ts';
import type { Ports } from '../ports/ports.ts';

export interface DrainCluster extends Pick<Desired, 'nodes' | 'managers'> {
  readonly settings: Pick<ClusterSettings, 'drained'>;
}

/** Asks all agents and this server's glusterd what {@link DrainView} needs; changes nothing. */
export async function observeDrainSafety(
  { agents, pool }: Pick<Ports, 'agents' | 'pool'>,
  { nodes, managers, settings }: DrainCluster,
): Promise<DrainView> {
  const [status, storage] = await Promise.all([
    answersOf(nodes, agents.status),
    seeStorage(pool).catch(() => null),
  ]);
  return { nodes, managers, drained: settings.drained ?? [], status, storage };
}

/** Asked anew, because the agents' own report may be 30 s old and not show a short absence. */
async function seeStorage(pool: Ports['pool']): Promise<DrainView['storage']> {
  const volume = await pool.volume(volumeName);
  if (volume === null) return null;
  const online = await pool.onlineBricks(volumeName);
  return { volume, online, healPending: await pool.healPending(volumeName) };
}
