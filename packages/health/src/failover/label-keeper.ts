/**
 * Swarm starts Krill only on a node with the label `krill=ok`. The leader's agent replaces `ok` by
 * the reason why Krill should not run there: a fault such as `lost-volume`, or that the node leads the Swarm.
 *
 * Invariant: labels change only if some node has `ok` afterwards, because a Krill on a faulty node is
 * better than none. A node without the label gets none: `init` is adding or removing it.
 */
import {
  type Ip,
  krillLabel,
  krillLabelValues,
  memberSchema,
  onVolume,
  readRecord,
  type ServiceState,
  type Swarm,
  type SwarmNode,
  type VolumeFiles,
} from '@krillmanager/core';
import { type Fitness, fitnessNow, type SeenNode, steadyFitness } from './fitness.ts';

export interface LabelPorts {
  readonly swarm: Pick<Swarm, 'nodes' | 'services' | 'changeLabel'>;
  readonly volume: Pick<VolumeFiles, 'read'>;
}

interface Member extends SwarmNode {
  readonly ip: Ip;
  /** Undefined until the node's state has been stable for long enough. */
  readonly fitness: Fitness | undefined;
  readonly isImageDamaged: boolean;
}

const checkEveryMs = 10_000;
/** Longer than the restart of an agent, and shorter than an election. */
const silentAfterMs = 8000;
/** How long Krill may run nowhere before the leader may run it, too. */
const failoverTimeoutMs = 20_000;

export type LabelKeeper = ReturnType<typeof labelKeeper>;

/**
 * @param reportDrained gets the nodes on which the Swarm starts nothing
 * @returns a function for every check of the leader's agent. It asks the Swarm only if needed.
 */
export function labelKeeper(
  { swarm, volume }: LabelPorts,
  log: (line: string, action: 'krill-evict' | 'krill-admit' | null) => void,
  reportDrained: (nodes: readonly Ip[]) => void = () => undefined,
) {
  const steadyFitnessOf = steadyFitness();
  const swarmIds = new Map<Ip, string | undefined>();
  let lastInput = '';
  let dueAtMs = 0;
  let krillSeenAtMs = Number.NEGATIVE_INFINITY;

  /** Finds the node's Swarm entry by the id that the node itself recorded on the volume. */
  const findEntry = async (ip: Ip, entries: readonly SwarmNode[]) => {
    const isItsEntry = ({ id }: SwarmNode): boolean => id === swarmIds.get(ip);
    if (!entries.some(isItsEntry))
      swarmIds.set(ip, (await readRecord(volume, onVolume.member(ip), memberSchema))?.swarmNodeId);
    return entries.find(isItsEntry);
  };

  return async (nodes: readonly SeenNode[], nowMs: number): Promise<void> => {
    const fitnessByNode = new Map(steadyFitnessOf(fitnessNow(nodes), nowMs));
    for (const { ip, krillPortTaken, isDegraded } of nodes) {
      // At once, because no Krill runs there that this could stop.
      if (krillPortTaken) fitnessByNode.set(ip, 'port-taken');
      if (isDegraded) fitnessByNode.set(ip, 'degraded');
    }
    // Silent, but not yet for the 30 s after which its fitness changes.
    const isNewlySilent = ({ ip, silentMs = 0 }: SeenNode): boolean =>
      silentMs > silentAfterMs && !fitnessByNode.has(ip);
    const input = JSON.stringify([[...fitnessByNode], nodes.map((node) => node.krillImageDamaged)]);
    if (input === lastInput && nowMs < dueAtMs && !nodes.some(isNewlySilent)) return;

    const entries = await swarm.nodes();
    const asMember = async (node: SeenNode): Promise<Member[]> => {
      const entry = await findEntry(node.ip, entries);
      if (entry === undefined) return [];
      // A new leader would wait 30 s for a node that neither Swarm nor the agents reach.
      const isLost = isNewlySilent(node) && !entry.ready;
      const fitness = isLost ? 'lost-quorum' : fitnessByNode.get(node.ip);
      return [{ ...entry, ip: node.ip, fitness, isImageDamaged: node.krillImageDamaged === true }];
    };
    const members = (await Promise.all(nodes.map(asMember))).flat();
    reportDrained(members.filter(isDrained).map(({ ip }) => ip));
    const krill = (await swarm.services()).find(({ name }) => name === 'krill');
    if (!isStarting(krill)) krillSeenAtMs = nowMs;
    // Beside a degraded node, the leader may be the only one that reaches all others.
    const maySpareLeader =
      nowMs - krillSeenAtMs <= failoverTimeoutMs && !nodes.some(({ isDegraded }) => isDegraded);

    const changes = planLabels(members, krill, maySpareLeader);
    const isOkAfterwards = ({ id, labels }: SwarmNode): boolean =>
      (changes.find((change) => change.id === id)?.to ?? labels[krillLabel]) === 'ok';
    for (const { id, ip, from, to } of entries.some(isOkAfterwards) ? changes : []) {
      // `init` may have removed the label meanwhile, because the node leaves.
      if (!(await swarm.changeLabel(id, krillLabel, from, to))) continue;
      const line = to === 'ok' ? `Krill may run on ${ip}` : `Krill may not run on ${ip}: ${to}`;
      const action = isFit(to) ? 'krill-admit' : 'krill-evict';
      log(line, isFit(from) === isFit(to) ? null : action);
    }
    lastInput = input;
    // `status` has to be right as soon as a drain ends.
    dueAtMs = entries.some(isDrained) ? 0 : nowMs + checkEveryMs;
  };
}

type Krill = ServiceState | undefined;

function planLabels(members: readonly Member[], krill: Krill, maySpareLeader: boolean) {
  const hasKrill = ({ id }: { readonly id: string }): boolean => id === krill?.nodeId;
  const intactNodes = members.filter(({ ready, isImageDamaged }) => ready && !isImageDamaged);
  const canTakeOver = (node: Member): boolean => {
    const label = node.labels[krillLabel];
    return label !== undefined && isFit(node.fitness ?? label) && !isDrained(node);
  };
  const labelOf = (node: Member) => {
    if (node.fitness !== 'ok') return node.fitness;
    // The reasons below are not worth stopping a Krill.
    if (hasKrill(node) || (isStarting(krill) && mayRunKrill(node))) return 'ok';
    // The check of an image may be wrong, so it never takes the last node for a failover.
    if (node.isImageDamaged)
      return intactNodes.some((each) => !hasKrill(each) && canTakeOver(each))
        ? 'image-damaged'
        : 'ok';
    // An election delays a failover by 10 to 20 s, so one failure should not hit the leader and Krill.
    const alternatives = intactNodes.filter((other) => other !== node && mayRunKrill(other));
    const isSpared = node.leader && maySpareLeader && alternatives.length >= 2;
    return isSpared ? krillLabelValues.leads : 'ok';
  };
  const changes = members.toReversed().flatMap((node) => {
    const [from, to] = [node.labels[krillLabel], labelOf(node)];
    // Swarm evicts a task only when its node changes. It misses one that it was just placing there.
    const isEvictionMissed = hasKrill(node) && to === 'degraded';
    if (from === undefined || to === undefined || (from === to && !isEvictionMissed)) return [];
    return [{ id: node.id, ip: node.ip, from, to }];
  });
  // Krill's node comes last, so that Swarm chooses the next one by the new labels.
  return changes.toSorted((a, b) => Number(hasKrill(a)) - Number(hasKrill(b)));
}

/** Swarm names Krill's node only once it runs. */
const isStarting = (krill: Krill): boolean => krill?.nodeId === null && krill.desired > 0;

const isDrained = ({ availability }: SwarmNode): boolean => availability !== 'active';

const isFit = (label: string): boolean => label === 'ok' || label === krillLabelValues.leads;

const mayRunKrill = (node: SwarmNode) => !isDrained(node) && node.labels[krillLabel] === 'ok';
