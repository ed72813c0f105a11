import {
  type Installation,
  type Ip,
  onVolume,
  type Release,
  type ReleaseOrder,
} from '@krillmanager/core';
import type { VolumeTree } from './volume-tree.ts';

export interface FakeRelease extends Release {
  /** Why a server goes back to the release before. */
  readonly problem?: string;
  /** What its `config schema` prints; absent: the same as this checkout. */
  readonly schema?: object;
}

/** The releases of one server. It follows the orders of `upgrade`, as the agent and `install` do. */
export class FakeInstallation {
  present: FakeRelease;
  state: Installation = { by: 'archive', previous: null };

  constructor(release: FakeRelease) {
    this.present = release;
  }

  /** An order takes two looks: the server tries the release, and then keeps it or goes back. */
  follow(ip: Ip, tree: VolumeTree | null, releases: ReadonlyMap<string, FakeRelease>): void {
    const { change, previous } = this.state;
    if (change?.state === 'trying') {
      const { problem } = this.present;
      if (problem === undefined)
        this.state = { ...this.state, change: { ...change, state: 'done' } };
      else this.#install(change.from, releases, { ...change, state: 'returned', problem });
      return;
    }
    const order = tree?.json<ReleaseOrder>(onVolume.releaseOrder(ip));
    if (!order || order.id === change?.id || order.from !== this.present.release) return;
    const archive = `${onVolume.releases}/${order.sha256}.tar.gz`;
    const isThere = order.sha256 === null ? previous === order.to : tree?.files.has(archive);
    if (isThere) this.#install(order.to, releases, { ...order, state: 'trying' });
  }

  #install(
    name: string,
    releases: ReadonlyMap<string, FakeRelease>,
    change: NonNullable<Installation['change']>,
  ): void {
    this.state = { by: 'archive', previous: this.present.release, change };
    this.present = releases.get(name) ?? this.present;
  }
}
