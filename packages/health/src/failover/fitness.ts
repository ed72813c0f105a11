import { type Fault, fault, type Ip } from '@krillmanager/core';

/** Whether Krill may run on a node, or what the node has lost: the value of its label. */
export type Fitness =
  | 'ok'
  | 'lost-volume'
  | 'lost-quorum'
  | 'wrong-clock'
  | 'degraded'
  | 'image-damaged'
  | 'port-taken';

export interface SeenNode {
  readonly ip: Ip;
  readonly seen: boolean;
  /** Since its last heartbeat. Absent if there was none, and for this node. */
  readonly silentMs?: number;
  readonly volume: boolean;
  readonly majority: boolean;
  /** How far its clock is ahead of this one. */
  readonly skewMs: number;
  /** It is shut out, or has a failing link. This counts at once, because the shut-out vote has its own delay. */
  readonly isDegraded?: boolean;
  readonly krillPortTaken?: true;
  readonly krillImageDamaged?: true;
}

/** Certificates and manifests depend on the time. With a larger difference, a node may not sign. */
const maxSkewMs = 30_000;
/** Removing the label stops a running Krill, so a short loss or a busy machine must not cause it. */
const lostAfterMs = 30_000;
const recoveredAfterMs = 5000;

/** Each node's fitness at this moment. A clock is wrong if it is far from the median, on which a majority agrees. */
export function fitnessNow(nodes: readonly SeenNode[]): ReadonlyMap<Ip, Fitness> {
  const skewsMs = nodes.filter(({ seen }) => seen).map(({ skewMs }) => skewMs);
  const medianMs = skewsMs.sort((a, b) => a - b)[Math.floor(skewsMs.length / 2)] ?? 0;
  // If two clocks differ, neither is known to be right.
  const isTimeKnown = isMajorityTime(medianMs, nodes);
  const fitnessOf = ({ seen, volume, majority, skewMs }: SeenNode): Fitness => {
    if (!seen || !majority) return 'lost-quorum';
    if (!volume) return 'lost-volume';
    return isTimeKnown && Math.abs(skewMs - medianMs) > maxSkewMs ? 'wrong-clock' : 'ok';
  };
  return new Map(nodes.map((node) => [node.ip, fitnessOf(node)]));
}

const isMajorityTime = (time: number, nodes: readonly SeenNode[]): boolean =>
  nodes.filter(({ seen, skewMs }) => seen && Math.abs(skewMs - time) <= maxSkewMs).length >
  nodes.length / 2;

/** Whether a majority of the nodes is seen, and their clocks agree with this one. */
export const sharesTime = (nodes: readonly SeenNode[]): boolean => isMajorityTime(0, nodes);

/** Debounces the fitness. It returns the nodes whose state has lasted: a loss for 30 s, a recovery for 5 s. */
export function steadyFitness() {
  const periods = new Map<Ip, { readonly isOk: boolean; readonly sinceMs: number }>();
  return (fitnessByNode: ReadonlyMap<Ip, Fitness>, nowMs: number): ReadonlyMap<Ip, Fitness> => {
    for (const ip of periods.keys()) if (!fitnessByNode.has(ip)) periods.delete(ip);
    const steadyNodes = new Map<Ip, Fitness>();
    for (const [ip, fitness] of fitnessByNode) {
      const [isOk, period] = [fitness === 'ok', periods.get(ip)];
      const sinceMs = period?.isOk === isOk ? period.sinceMs : nowMs;
      periods.set(ip, { isOk, sinceMs });
      if (nowMs - sinceMs >= (isOk ? recoveredAfterMs : lostAfterMs)) steadyNodes.set(ip, fitness);
    }
    return steadyNodes;
  };
}

/** Why Krill cannot run on this node. A lost volume is reported elsewhere, with its reasons. */
const faultByFitness: Partial<Record<Fitness, Fault>> = {
  'wrong-clock': fault(
    'clock-wrong',
    'the clock here differs by more than 30 s from that of other servers: Krill cannot fail over to this node',
    'see whether the time is synchronised, with "timedatectl"',
  ),
  'lost-quorum': fault(
    'node-cut-off',
    'too few nodes with a brick answer here: Krill cannot fail over to this node',
    'see whether those servers are up, and let this one reach their port 9654',
  ),
};

/** Reports why Krill may not run on this node, by the rule by which the leader sets the labels. */
export function ownFitness() {
  const steadyFitnessOf = steadyFitness();
  let fitness: Fitness = 'ok';
  /** @param nowMs monotonic milliseconds */
  return (nodes: readonly SeenNode[], self: Ip, nowMs: number): Fault | null => {
    fitness = steadyFitnessOf(fitnessNow(nodes), nowMs).get(self) ?? fitness;
    return faultByFitness[fitness] ?? null;
  };
}
