/**
 * `compare-copies --from` may give up the changes of absent bricks. That begins a numbered generation, whose bars
 * keep those bricks offline. This file updates the node's record of the bars: from its own brick, from `init`, and
 * from the other nodes. The record is on the system disk, so nodes without a brick have it, too (docs/adr/0044).
 *
 * Invariant: the firewall has a bar before any other node hears of it from this one. A barred brick
 * never gets the current generation.
 */
import {
  field,
  type HostFiles,
  type Ip,
  isIp,
  type NodeFacts,
  oneAtATime,
  parseIp,
  parseOrNull,
  paths,
  recordOf,
  rootOnly,
} from '@krillmanager/core';
import { firstGeneration, generationFileOf, generationSchema } from '../brick/generation.ts';
import { activeBars, type Bars, barsFields, endBars, mergeBars, noBars } from './bars.ts';
import { brickIdentity } from './brick-identity.ts';

export interface ClusterPosition {
  readonly clusterId: string;
  readonly nodes: readonly Ip[];
  /** Null while this server lacks its address. */
  readonly self: Ip | null;
}

export interface BarredBricks {
  /** The nodes whose bricks `--from` has barred. It may include this one. */
  readonly nodes: readonly Ip[];
  /** This node has mounted an old disk that a newer one had replaced. */
  readonly hasFormerBrick: boolean;
}

export const noBarredBricks: BarredBricks = { nodes: [], hasFormerBrick: false };

interface KeeperPorts {
  readonly local: Pick<HostFiles, 'read' | 'write' | 'list' | 'remove'>;
  readonly brickState: () => Promise<NodeFacts['brick']>;
  readonly enforce: (barred: BarredBricks, position: ClusterPosition) => Promise<void>;
}

const storedSchema = recordOf(() => ({
  ...barsFields(),
  clusterId: field.text,
}));
const generationFile = generationFileOf(paths.brick);

const isBrickGone = (state: NodeFacts['brick'] | undefined): boolean =>
  state === 'absent' || state === 'empty';

export function barKeeper({ local, brickState, enforce }: KeeperPorts) {
  const identity = brickIdentity(local);
  const enqueue = oneAtATime();
  const hasBrick = async (): Promise<boolean> => (await brickState()) === 'used';

  const readBars = async ({ clusterId }: ClusterPosition): Promise<Bars> => {
    const storedBars = parseOrNull(await local.read(paths.bars), storedSchema);
    if (storedBars?.clusterId !== clusterId) return noBars;
    return {
      number: storedBars.number,
      barredNodes: storedBars.barredNodes,
      endedNodes: storedBars.endedNodes,
    };
  };

  const update = async (position: ClusterPosition, change: (bars: Bars) => Bars): Promise<Bars> => {
    const { self, clusterId } = position;
    // A failed disk must not keep this node from barring the others.
    const state = await brickState();
    const isUsed = state === 'used';
    const text = isUsed ? await local.read(generationFile).catch(() => null) : null;
    const brickGeneration = parseOrNull(text, generationSchema) ?? firstGeneration;
    const oldBars = await readBars(position);
    let bars = oldBars;
    if (self !== null) {
      // Adopt the generation that the brick stores. If that bars this node, the brick is a new one, so its bar ends.
      bars = mergeBars(bars, endBars({ ...brickGeneration, endedNodes: [] }, [self]), self, self);
    } else if (brickGeneration.number > bars.number) bars = { ...brickGeneration, endedNodes: [] };
    // `init` lists the addresses at which it has taken in new servers. Their bars end.
    const newServers = bars.number === 0 ? [] : await local.list(paths.newServers);
    bars = endBars(change(bars), newServers.filter(isIp).map(parseIp));
    const isOwnBarred = self !== null && activeBars(bars).includes(self);
    if (isOwnBarred && isBrickGone(state)) {
      // The disk may only be unmounted, so its id is retired.
      await identity.retire();
      bars = endBars(bars, [self]);
    }
    const hasFormerBrick =
      isUsed && (await identity.adopt(hasBrick).catch(() => null)) === 'former';
    const nodes = activeBars(bars).filter((node) => position.nodes.includes(node));
    await enforce({ nodes, hasFormerBrick }, position);
    if (JSON.stringify(bars) !== JSON.stringify(oldBars))
      await local.write(paths.bars, JSON.stringify({ ...bars, clusterId }), rootOnly);
    for (const name of newServers) await local.remove(`${paths.newServers}/${name}`);
    const isAdmitted = isUsed && self !== null && !isOwnBarred && !hasFormerBrick;
    if (isAdmitted && brickGeneration.number < bars.number) {
      const { number, barredNodes } = bars;
      await local.write(generationFile, JSON.stringify({ number, barredNodes }), rootOnly);
    }
    return bars;
  };

  return {
    /** @param change adds what another node has sent */
    update: (
      position: ClusterPosition,
      change: (bars: Bars) => Bars = (bars) => bars,
    ): Promise<Bars> => enqueue(() => update(position, change)),
  };
}
