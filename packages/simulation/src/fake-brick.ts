import type { NodePorts } from '@krillmanager/agent/logic';
import type { Listing } from '@krillmanager/core';
import {
  formatBrick,
  hostName,
  type Ip,
  type NodeFacts,
  paths,
  volumeName,
} from '@krillmanager/core';
import type { PoolWorld } from '@krillmanager/testkit/fakes/pool-world';
import type { VolumeTrees } from './fake-mount.ts';
import type { VolumeTree } from './volume-tree.ts';

/** The brick of one simulated server. */
export class FakeBrick {
  /** The files that have wrong bytes in this server's brick. */
  readonly corruptFiles = new Set<string>();
  #isComplete = false;
  readonly #trees: VolumeTrees;
  readonly #pools: PoolWorld;
  readonly #ip: Ip;

  constructor(ip: Ip, pools: PoolWorld, trees: VolumeTrees) {
    this.#ip = ip;
    this.#pools = pools;
    this.#trees = trees;
  }

  state(): NodeFacts['brick'] {
    const volume = this.#pools.poolOf(this.#ip).volumes.get(volumeName);
    const brick = volume?.bricks.find((each) => each.host === hostName(this.#ip));
    if (volume === undefined || volume.status === 'created' || brick === undefined)
      return this.#trees.orphans.has(hostName(this.#ip)) ? 'used' : 'absent';
    return volume.ended.get(formatBrick(brick)) ?? 'used';
  }

  /** All simulated bricks share one tree, so none is ever ahead. */
  get port(): NodePorts['brick'] {
    return {
      report: async () => {
        this.#isComplete &&= this.state() === 'used';
        return this.state() === 'used' ? { complete: this.#isComplete, aheadOf: [] } : null;
      },
      lookUpUnhealed: async () => undefined,
      renewFullHeals: async () => undefined,
      removeWithoutGfid: async () => [],
      findSplitBrains: async () => [],
      markComplete: async () => {
        this.#isComplete = true;
      },
    };
  }

  /** Its content, also without a quorum. */
  get tree(): VolumeTree | null {
    const volume = this.#pools.poolOf(this.#ip).volumes.get(volumeName);
    return volume === undefined ? null : this.#trees.of(volume);
  }

  /** Hashes would cost time, and only equality counts. */
  list(): Listing {
    const names = [...(this.tree?.files.keys() ?? [])];
    return new Map(names.map((path) => [path, `id ${this.corruptFiles.has(path)}`]));
  }

  /** As if glusterd had lost its records, while the brick keeps its files. */
  orphan(): void {
    const { tree } = this;
    if (tree !== null) this.#trees.orphans.set(hostName(this.#ip), tree);
    this.#pools.endBrick({ host: hostName(this.#ip), path: paths.brick }, { lost: true });
    this.#pools.forget(this.#ip);
  }

  /** As if its disk was replaced. */
  lose(): void {
    this.#trees.orphans.delete(hostName(this.#ip));
    this.#pools.endBrick({ host: hostName(this.#ip), path: paths.brick }, { lost: true });
    this.#isComplete = false;
  }
}
