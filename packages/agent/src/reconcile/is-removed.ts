import type { Agents, Clock, ClusterRecord, Ip, NodeStatus } from '@krillmanager/core';
import type { Memory } from '@krillmanager/host';

/** How often a node that cannot see the volume asks whether it is still a member. */
const askEveryMs = 10_000;

interface Belonging {
  readonly cluster: ClusterRecord;
  readonly self: Ip;
  /** The nodes that this one remembers. */
  readonly nodes: readonly Ip[];
  /** How long it has not seen the volume. */
  readonly blindMs: number;
}

/**
 * Whether the cluster removed this node while it was away. A majority of the current nodes must say
 * so, and none may still list it. One answer is never enough, because the node then stops serving.
 * An answer does not count if its list of nodes is older than this node's last look at the volume.
 * This node may have been added since.
 */
export async function isRemoved(
  { cluster, self, nodes, blindMs }: Belonging,
  { status }: Pick<Agents, 'status'>,
): Promise<boolean> {
  const heard = new Map<Ip, NodeStatus | null>();
  const hear = (ips: readonly Ip[]) =>
    Promise.all(
      ips
        .filter((ip) => ip !== self && !heard.has(ip))
        .map(async (ip) => heard.set(ip, await status(ip))),
    );
  const ours = () => {
    const all = [...heard.values()]
      .filter((said) => said !== null)
      .filter((said) => said.cluster?.id === cluster.id);
    // After a recovery, nodes of an older epoch are out of date themselves.
    const newest = Math.max(cluster.epoch, ...all.map(epochOf));
    return all.filter((said) => epochOf(said) === newest);
  };
  await hear(nodes);
  // New nodes may have joined since, and may be the majority now.
  await hear(ours().flatMap((said) => said.nodes));
  const voices = ours();
  if (voices.some((said) => said.nodes.includes(self))) return false;
  const present = voices.filter((said) => said.ip !== null && said.nodes.includes(said.ip));
  const named = new Set(present.flatMap((said) => said.nodes));
  const knowing = present.filter(
    (said) => epochOf(said) > cluster.epoch || (said.nodesReadAgoMs ?? blindMs) < blindMs,
  );
  return knowing.length > named.size / 2;
}

const epochOf = ({ cluster }: NodeStatus): number => cluster?.epoch ?? 0;

interface Look {
  readonly memory: Pick<Memory, 'cluster' | 'settings'>;
  readonly self: Ip | null;
  readonly seesVolume: boolean;
}

export type RemovalWatch = ReturnType<typeof removalWatch>;

/**
 * Asks at most every 10 s, and only while the volume cannot be read, or if the cluster was
 * recovered. Servers that it lost may see their old volume when they come back together.
 * @param clock that is never set back
 * @param isOutdated whether another node reports a newer epoch of this cluster
 */
export function removalWatch(
  agents: Pick<Agents, 'status'>,
  clock: Pick<Clock, 'now'>,
  isOutdated: () => boolean = () => false,
) {
  let blindSinceMs: number | null = null;
  let askedAtMs = Number.NEGATIVE_INFINITY;
  let removed = false;
  /** Call it at every look at the node. The first question only makes others read the volume. */
  const look = async ({ memory, self, seesVolume }: Look): Promise<boolean> => {
    const { cluster, settings } = memory;
    const isCurrent = seesVolume && !isOutdated();
    if (isCurrent || cluster === null || settings === null || self === null) {
      blindSinceMs = null;
      removed = false;
      return false;
    }
    const now = clock.now();
    blindSinceMs ??= now;
    if (now - askedAtMs < askEveryMs) return removed;
    askedAtMs = now;
    const belonging = { cluster, self, nodes: settings.nodes, blindMs: now - blindSinceMs };
    removed = await isRemoved(belonging, agents);
    return removed;
  };
  return { look };
}
