/**
 * A plan is a list of steps. A step is plain data with a `kind`, and the handler of that kind
 * describes and executes it. `--json` prints steps, so their kinds and fields must not be renamed.
 * A step with `destructive: true` needs the operator's confirmation.
 */

import type { ClusterStep } from './cluster.ts';
import type { CustomSettingsStep } from './custom-settings.ts';
import type { DataStep } from './data.ts';
import type { JoinStep } from './join.ts';
import type { KrillStep } from './krill.ts';
import type { LeaveStep } from './leave.ts';
import type { NodeStep } from './node.ts';
import type { ReleaseStep } from './release.ts';
import type { ServingStep } from './serving.ts';
import type { StorageTlsStep } from './storage-tls.ts';
import type { VolumeStep } from './volume.ts';

export type Step =
  | ClusterStep
  | DataStep
  | JoinStep
  | KrillStep
  | LeaveStep
  | NodeStep
  | CustomSettingsStep
  | ReleaseStep
  | ServingStep
  | StorageTlsStep
  | VolumeStep;

/** A plan is data: it can be printed, compared and stored. */
export interface Plan {
  readonly version: 1;
  readonly steps: readonly Step[];
}
