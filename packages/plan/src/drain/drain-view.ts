import type { Brick, Ip, NodeStatus, VolumeState } from '@krillmanager/core';

export interface DrainView {
  readonly nodes: readonly Ip[];
  /** Taken out of service by the operator, who may switch them off at any moment. */
  readonly drained: readonly Ip[];
  /** Only the nodes whose agent answers have an entry. */
  readonly status: ReadonlyMap<Ip, NodeStatus>;
  /** As glusterd reports it now; null if it does not answer. */
  readonly storage: {
    readonly volume: Pick<VolumeState, 'bricks'>;
    readonly online: readonly Brick[];
    /** The number of files that wait for a heal; null if a brick does not report it. */
    readonly healPending: number | null;
  } | null;
  /** How many Swarm managers the cluster should have. */
  readonly managers: number;
}
