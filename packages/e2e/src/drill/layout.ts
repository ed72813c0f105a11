import { minuteMs } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import type { Cluster } from '../harness/cluster.ts';

/** The hosts that a new cluster gives its bricks. A replacement keeps its brick. */
export const brickHosts: readonly LabHost[] = ['h1', 'h2', 'h3'];
export const arbiterHost: LabHost = 'h3';

/** What tells the hosts of a cluster apart, at the start of a round. */
export interface Layout {
  readonly hasArbiter: boolean;
  /** A replacement may change them. */
  readonly managers: readonly LabHost[];
  /** It is dead, and no fault may boot it. */
  readonly absent?: LabHost | undefined;
}

/** The hosts that a fault can strike. */
export type Targets = (layout: Layout) => readonly LabHost[];

export const withBrick: Targets = () => brickHosts;

export const withData: Targets = ({ hasArbiter }) =>
  brickHosts.filter((host) => !(hasArbiter && host === arbiterHost));

/** Each host once, in this order, but first those that the fault can strike. */
export function targetsFirst(
  { targets }: { readonly targets?: Targets },
  order: readonly LabHost[],
  layout: Layout,
): readonly LabHost[] {
  const candidates = targets?.(layout) ?? order;
  return [...new Set([...order.filter((host) => candidates.includes(host)), ...order])];
}

/** A worker refuses the commands that change the cluster. */
export const firstManager = (hosts: readonly LabHost[], { managers }: Layout): LabHost =>
  hosts.find((host) => managers.includes(host)) ?? 'h1';

/** Waits until a manager names a leader. */
export async function readSwarm({ lab }: Cluster, hosts: readonly LabHost[]) {
  const argv = ['docker', 'node', 'ls', '--format', '{{.ManagerStatus}} {{.Hostname}}'];
  const ask = async () => {
    const answers = await Promise.all(hosts.map((host) => lab.tryExec(host, argv)));
    const lines = answers.flatMap(({ stdout }) => stdout.split('\n'));
    const leader = hosts.find((host) => lines.includes(`Leader ${host}`));
    if (leader === undefined) throw new Error('the Swarm has no leader');
    // Docker lists the nodes only on a manager.
    return { leader, managers: hosts.filter((_host, at) => answers[at]?.code === 0) };
  };
  return eventually(ask, Boolean, minuteMs);
}
