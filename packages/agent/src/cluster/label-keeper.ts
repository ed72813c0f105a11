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

const lookEveryMs = 10_000;
/** Longer than the restart of an agent, and shorter than an election. */
const goneAfterMs = 8000;

export type LabelKeeper = ReturnType<typeof labelKeeper>;

/**
 * Changes the label `krill=ok` of a node that cannot run Krill, and restores it later. Otherwise
 * Swarm could start Krill where it just failed. The same applies to the Swarm's leader while other
 * nodes can run Krill. `init` manages nodes without the label: they are not admitted yet, or are
 * leaving.
 * @param drained gets the nodes on which the Swarm starts nothing
 * @returns a function for every look of the leader's agent. It asks the Swarm only if needed.
 */
export function labelKeeper(
  { swarm, volume }: LabelPorts,
  say: (line: string, action: 'krill-evict' | 'krill-admit' | null) => void,
  drained: (nodes: readonly Ip[]) => void = () => undefined,
) {
  const lastingFitness = steadyFitness();
  const sparedLeader = leaderSparer();
  const ids = new Map<Ip, string>();
  let told = '';
  let dueAt = 0;
  /** Then the Swarm is asked at each look, so that `status` is right as soon as `init` has ended. */
  let isAnyDrained = false;

  /** The id that the node itself recorded on the volume. */
  const idOf = async (ip: Ip, known: readonly SwarmNode[]): Promise<string | null> => {
    const cached = ids.get(ip);
    if (cached !== undefined && known.some(({ id }) => id === cached)) return cached;
    const member = await readRecord(volume, onVolume.member(ip), memberSchema);
    if (member === null) return null;
    ids.set(ip, member.swarmNodeId);
    return member.swarmNodeId;
  };

  /**
   * A new leader waits up to 30 s for a node before it starts Krill elsewhere. If neither it nor the
   * agents hear of that node, its label goes at once, and with it Krill's task.
   */
  const lostToSwarm = async (unseen: readonly SeenNode[], known: readonly SwarmNode[]) => {
    const silent = known.filter(({ ready }) => !ready).map(({ id }) => id);
    const found = await Promise.all(unseen.map(({ ip }) => idOf(ip, known)));
    return unseen.filter((_, at) => silent.includes(found[at] ?? '')).map(({ ip }) => ip);
  };

  return async (nodes: readonly SeenNode[], nowMs: number): Promise<void> => {
    const lasting = new Map(lastingFitness(fitnessNow(nodes), nowMs));
    // At once, because no Krill runs there that this could end.
    for (const { ip, krillPortTaken } of nodes) if (krillPortTaken) lasting.set(ip, 'port-taken');
    const degraded = nodes.filter(({ isDegraded }) => isDegraded);
    for (const { ip } of degraded) lasting.set(ip, 'degraded');
    const justLost = nodes.filter(
      ({ ip, silentMs = 0 }) => silentMs > goneAfterMs && !lasting.has(ip),
    );
    const damaged = nodes.filter(({ krillImageDamaged }) => krillImageDamaged).map(({ ip }) => ip);
    const text = JSON.stringify([[...lasting], damaged]);
    if (text === told && nowMs < dueAt && !isAnyDrained && justLost.length === 0) return;
    const known = await swarm.nodes();
    for (const ip of await lostToSwarm(justLost, known)) lasting.set(ip, 'lost-quorum');
    const unavailable = known
      .filter(({ availability }) => availability !== 'active')
      .map(({ id }) => id);
    isAnyDrained = unavailable.length > 0;
    const all = await Promise.all(nodes.map(async ({ ip }) => ({ ip, id: await idOf(ip, known) })));
    drained(all.filter(({ id }) => id !== null && unavailable.includes(id)).map(({ ip }) => ip));
    const krill = (await swarm.services()).find(({ name }) => name === 'krill');
    const members = all.flatMap(({ ip, id }) =>
      known
        .filter((node) => node.id === id)
        .map((node) => ({
          ...node,
          ip,
          fitness: lasting.get(ip),
          isDamaged: damaged.includes(ip),
        })),
    );
    for (const { ip } of damagedToAvoid(members, krill)) lasting.set(ip, 'image-damaged');
    const leader = sparedLeader(
      members.filter(({ isDamaged }) => !isDamaged),
      krill,
      nowMs,
    );
    // The leader may be the only node that reaches all others.
    const spared = degraded.length > 0 ? null : leader;
    const after = new Map(known.map(({ id, labels }) => [id, labels[krillLabel]]));
    const changes: (() => Promise<void>)[] = [];
    for (const [ip, fitness] of lasting) {
      const id = await idOf(ip, known);
      const before = id === null ? undefined : after.get(id);
      const value = fitness === 'ok' && id === spared ? krillLabelValues.leads : fitness;
      const hasKrill = id === krill?.nodeId;
      // Swarm evicts a task only when its node changes. It misses one that it was just placing there.
      const isMissed = hasKrill && value === 'degraded';
      if (id === null || before === undefined || (before === value && !isMissed)) continue;
      after.set(id, value);
      // Krill's node comes last, so that Swarm chooses the next one by the new labels.
      changes[hasKrill ? 'push' : 'unshift'](async () => {
        // `init` may have removed the label meanwhile, because the node leaves.
        if (!(await swarm.changeLabel(id, krillLabel, before, value))) return;
        say(
          value === 'ok' ? `Krill may run on ${ip}` : `Krill may not run on ${ip}: ${value}`,
          actionOf(before, value),
        );
      });
    }
    // A Krill on a faulty node is better than a Krill that no node may run.
    if ([...after.values()].includes('ok')) for (const change of changes) await change();
    told = text;
    dueAt = nowMs + lookEveryMs;
  };
}

interface Member extends SwarmNode {
  readonly ip: Ip;
  /** Undefined until it has lasted. */
  readonly fitness: Fitness | undefined;
  /** Krill's image does not run there. */
  readonly isDamaged: boolean;
}

/**
 * The check of an image may be wrong. So a node loses its label for it only if that stops no Krill,
 * and if Krill can fail over to another node.
 */
function damagedToAvoid(members: readonly Member[], krill: ServiceState | undefined) {
  const spares = members.filter(({ id }) => id !== krill?.nodeId);
  const canTakeOver = ({ ready, availability, labels, fitness, isDamaged }: Member): boolean => {
    const label = labels[krillLabel];
    const isAvailable = ready && availability === 'active' && label !== undefined;
    return isAvailable && !isDamaged && isFit(fitness ?? label);
  };
  if (!spares.some(canTakeOver)) return [];
  return spares.filter(
    (node) => node.isDamaged && node.fitness === 'ok' && !mayBeStarting(krill, node),
  );
}

/** Swarm names Krill's node only once it runs. */
const mayBeStarting = (krill: ServiceState | undefined, node: SwarmNode): boolean =>
  krill?.nodeId === null && krill.desired > 0 && mayRunKrill(node);

const isFit = (label: string): boolean =>
  label === krillLabelValues.ok || label === krillLabelValues.leads;

/** To spare the leader is routine. */
function actionOf(before: string, after: string) {
  if (isFit(before) === isFit(after)) return null;
  return isFit(after) ? 'krill-admit' : 'krill-evict';
}

/** How long Krill may run nowhere, e.g. while it moves, before the leader may run it too. */
const failoverTimeoutMs = 20_000;

/**
 * Whether Krill is kept away from the Swarm's leader. If a Swarm loses its leader, it needs 10 to
 * 20 s to elect another before it can move Krill. So one failure should not hit both. If Krill
 * already runs on the leader, it stays. The leader is spared only if two other nodes may run Krill.
 * @returns a function that gives the leader's id in the Swarm if it is to be spared; else null
 */
function leaderSparer() {
  let lastRanMs = Number.NEGATIVE_INFINITY;
  return (nodes: readonly SwarmNode[], krill: ServiceState | undefined, nowMs: number) => {
    const on = krill?.nodeId ?? null;
    // A stopped Krill is not missing. When it starts again, it avoids the leader too.
    const wanted = (krill?.desired ?? 0) > 0;
    if (on !== null || !wanted) lastRanMs = nowMs;
    const leader = nodes.find((node) => node.leader);
    if (leader === undefined || on === leader.id) return null;
    if (nowMs - lastRanMs > failoverTimeoutMs) return null;
    if (mayBeStarting(krill, leader)) return null;
    const others = nodes.filter((node) => node !== leader && node.ready && mayRunKrill(node));
    return others.length >= 2 ? leader.id : null;
  };
}

const mayRunKrill = ({ labels, availability }: SwarmNode): boolean =>
  availability === 'active' && labels[krillLabel] === krillLabelValues.ok;
