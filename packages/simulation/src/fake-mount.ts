import {
  type Brick,
  formatBrick,
  hasTlsOptions,
  type MountState,
  UserError,
  type VolumeMount,
} from '@krillmanager/core';
import type { FakeHost } from '@krillmanager/testkit/fakes/fake-host';
import type { FakeVolume, PoolWorld } from '@krillmanager/testkit/fakes/pool-world';
import { VolumeTree } from './volume-tree.ts';

/** The trees of all volumes. All nodes share them. */
export class VolumeTrees {
  readonly #trees = new WeakMap<FakeVolume, VolumeTree>();
  /** The bricks whose glusterd has lost its records, by their host. A new volume keeps their files. */
  readonly orphans = new Map<string, VolumeTree>();

  of(volume: FakeVolume): VolumeTree {
    const tree =
      this.#trees.get(volume) ?? this.orphans.get(volume.bricks[0]?.host ?? '') ?? new VolumeTree();
    this.#trees.set(volume, tree);
    return tree;
  }
}

/** One machine's mount of its pool's volume. It does not survive a power loss. */
export class FakeMount implements VolumeMount {
  readonly #host: FakeHost;
  readonly #pools: PoolWorld;
  readonly #trees: VolumeTrees;
  #mounted: { readonly volume: FakeVolume; readonly sinceMs: number } | null = null;

  constructor(host: FakeHost, pools: PoolWorld, trees: VolumeTrees) {
    this.#host = host;
    this.#pools = pools;
    this.#trees = trees;
  }

  async state(): Promise<MountState> {
    const { volume, sinceMs = 0 } = this.#current ?? {};
    // Without its quorum, a volume still tells its free space.
    const answering = volume?.status === 'started' && this.#serving(volume).length > 0;
    return { mounted: sinceMs > 0, answering, sinceMs };
  }

  async mount(name: string): Promise<void> {
    const what = `mounting ${name}`;
    this.#host.answer(what);
    const volume = this.#pools.poolOf(this.#host.ip).volumes.get(name);
    if (volume?.status !== 'started') throw new UserError(`${what}: failed to fetch volume file`);
    if (hasTlsOptions(volume.options) && !this.#host.tls.isOn)
      throw new UserError(`${what}: no TLS`);
    this.#mounted = { volume, sinceMs: this.#host.clock.now() };
  }

  /** A property, because commands copy this port into their own. */
  readonly unmount = async (): Promise<void> => {
    this.#mounted = null;
  };

  async endSilent(): Promise<boolean> {
    return false;
  }

  async connectedBricks(): Promise<readonly string[]> {
    const volume = this.#current?.volume;
    return volume === undefined ? [] : this.#serving(volume).map(formatBrick);
  }

  /** The volume's content. Null if it is not mounted or has no quorum of bricks. */
  get tree(): VolumeTree | null {
    const volume = this.#current?.volume;
    if (volume?.status !== 'started') return null;
    const [first, ...others] = volume.bricks.map((brick) => this.#reaches(volume, brick));
    // With an even number of bricks, the first one decides a tie.
    const votes = others.filter((up) => up).length + (first ? 1.5 : 0);
    return votes * 2 > volume.bricks.length ? this.#trees.of(volume) : null;
  }

  get #current() {
    const mounted = this.#mounted;
    return this.#host.up && mounted && mounted.sinceMs >= this.#host.upSinceMs ? mounted : null;
  }

  #serving(volume: FakeVolume): readonly Brick[] {
    return volume.bricks.filter((brick) => this.#reaches(volume, brick));
  }

  #reaches(volume: FakeVolume, brick: Brick): boolean {
    const other = this.#pools.hostOf(brick);
    return (
      other !== undefined && this.#pools.runs(volume, brick) && this.#host.tls.talksTo(other.tls)
    );
  }
}
