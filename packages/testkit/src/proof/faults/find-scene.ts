import { minuteMs } from '@krillmanager/core';
import type { LabHost } from '../../lab.ts';
import type { Cluster } from '../cluster.ts';
import { eventually } from '../until.ts';
import type { Scene } from './faults.ts';

/** Waits until the cluster is well, and finds the hosts of Krill and of the Swarm's leader. */
export async function findScene(
  cluster: Cluster,
  hosts: readonly LabHost[],
  frozen: Scene['frozen'] = () => undefined,
): Promise<Scene> {
  const { lab } = cluster;
  const { krill } = await cluster.wellAgain('h1', 4 * minuteMs);
  // While a manager comes back, the others may not answer for a moment.
  const nodes = await eventually(
    () => lab.sh('h1', "docker node ls --format '{{.Hostname}} {{.ManagerStatus}}'"),
    (said) => / Leader$/m.test(said),
    minuteMs,
  );
  const leader = /^(h\d+) Leader$/m.exec(nodes)?.[1] as LabHost;
  return { lab, hosts, krill: cluster.hostOf(krill.node ?? ''), leader, frozen };
}
