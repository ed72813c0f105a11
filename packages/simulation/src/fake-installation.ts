import type { HostFiles, ReleaseChange } from '@krillmanager/core';
import { type Installation, onVolume, type Release, rootOnly } from '@krillmanager/core';
import { changeFile } from '@krillmanager/host';
import type { VolumeTree } from './volume-tree.ts';

export interface FakeRelease extends Release {
  /** Why a server goes back to the release before. */
  readonly problem?: string;
  /** What fails when its Krill is tried on a copy of the data. */
  readonly failsTrial?: string;
  /** What its `config schema` prints; absent: the same as this checkout. */
  readonly schema?: object;
}

/** The releases of one server. It stands in for the unit that the agent starts to change them. */
export class FakeInstallation {
  present: FakeRelease;
  state: Installation = { by: 'archive', previous: null };

  constructor(release: FakeRelease) {
    this.present = release;
  }

  /** A change takes two looks: the server tries the release, and then keeps it or rolls back. */
  async follow(
    local: HostFiles,
    tree: VolumeTree | null,
    releases: ReadonlyMap<string, FakeRelease>,
  ): Promise<void> {
    const change: ReleaseChange | null = JSON.parse((await local.read(changeFile)) ?? 'null');
    if (change?.state !== 'trying') return;
    const { release, problem } = this.present;
    if (release !== change.to) {
      const archive = `${onVolume.releases}/${change.sha256}.tar.gz`;
      const isThere =
        change.sha256 === null ? this.state.previous === change.to : tree?.files.has(archive);
      if (isThere) this.#install(change.to, releases, change);
      return;
    }
    if (problem === undefined) this.state = { ...this.state, change: { ...change, state: 'done' } };
    else this.#install(change.from, releases, { ...change, state: 'returned', problem });
    await local.write(changeFile, JSON.stringify(this.state.change), rootOnly);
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
