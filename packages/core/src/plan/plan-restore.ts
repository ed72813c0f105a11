/**
 * The plan and the preflight check of `restore`, which replaces Krill's data by that of a backup.
 *
 * The data is staged (copied to the shared volume) while Krill still runs. Then Krill is stopped,
 * the directories are swapped, and Krill starts again. Its CAs rejoin their parents if necessary,
 * and the command waits until all nodes serve the new RRDP session.
 *
 * The caller plans repeatedly until the plan is empty, but the data does not show whether it was
 * restored. So the steps record the run's id and the last completed step on the volume, in this
 * order: data.stage, data.replace, configuration.save, parents.rejoin, session.await.
 *
 * Invariant: a run replaces the data only once, and the former data stays on the volume.
 */

import type { Desired, Observed } from '../model/cluster.ts';
import { mebibyte } from '../model/units.ts';
import { finding, type UserError } from '../model/user-error.ts';
import { onVolume, paths } from '../paths.ts';
import type { UnpackedData } from '../ports/krill-data.ts';
import { type CommandScope, checkServiceChange, planServices } from './command-scope.ts';
import { planKrillTrials } from './plan-custom-settings.ts';
import type { Plan, Step } from './step.ts';

export interface WantedRestore {
  /** Identifies this run. Another run starts from the beginning, even with the same backup. */
  readonly id: string;
  readonly from: UnpackedData;
  /** The disk space that the restored files take. */
  readonly bytes: number;
  /** The restored CAs whose parent is outside this Krill. */
  readonly cas: readonly string[];
  /**
   * Whether the data comes with settings from a krill.conf. They are applied while Krill is
   * stopped.
   */
  readonly hasSettings: boolean;
}

export const restoreOnly = (request: WantedRestore): CommandScope => ({
  plan: (observed, desired) => planRestore(observed, desired, request),
  check: (observed, desired) => [
    ...checkServiceChange(observed, desired, { krill: true }),
    ...checkFreeSpace(observed, request),
  ],
  asks: ['docker'],
});

function planRestore(
  observed: Observed,
  desired: Desired,
  { id, from, cas, hasSettings }: WantedRestore,
): Plan {
  const record = observed.contents?.restore;
  const lastStep = record?.id === id ? record.done : null;
  const isReplaced = lastStep !== null && lastStep !== 'data.stage';
  // In mode `third-party`, Krill publishes elsewhere, so there is no session to wait for.
  const isServed = lastStep === 'session.await' || desired.settings.krill.mode === 'third-party';
  const startPlan = planServices(isReplaced ? observed : stateAfterDataSwap(observed), desired, {
    krill: true,
  });
  const steps: Step[] = [];
  if (lastStep === null && hasSettings) steps.push(...planKrillTrials(observed, desired).early);
  if (lastStep === null)
    steps.push({ kind: 'roas.save', restored: from.data }, { kind: 'data.stage', id, from });
  if (!isReplaced) steps.push({ kind: 'data.replace', id, from, destructive: true });
  // Record the new settings at once. If the command is killed later, `init` can then tell that this
  // server's configuration file is outdated.
  if (!isReplaced && hasSettings) steps.push({ kind: 'configuration.keep' });
  steps.push(...startPlan.steps);
  // That file is rewritten only after Krill has started with the new settings.
  if (hasSettings && (!isReplaced || lastStep === 'data.replace'))
    steps.push({ kind: 'configuration.save', id });
  // Rejoin before the long wait: soon after its start, Krill revokes keys that it does not know.
  if (cas.length > 0 && lastStep !== 'parents.rejoin' && lastStep !== 'session.await') {
    steps.push({ kind: 'parents.rejoin', id, cas, destructive: true });
  }
  if (!isServed) steps.push({ kind: 'session.await', id });
  return { version: 1, steps };
}

/** Rolls a restore back to the former data, if Krill does not start with the restored data. */
export const formerDataOnly = (id: string, hadSettings: boolean): CommandScope => ({
  plan: (observed, desired) => {
    if (observed.contents?.restore?.done === 'data.return')
      return planServices(observed, desired, { krill: true });
    const { steps } = planServices(stateAfterDataSwap(observed), desired, { krill: true });
    const configurationSteps: readonly Step[] = hadSettings ? [{ kind: 'configuration.keep' }] : [];
    return { version: 1, steps: [{ kind: 'data.return', id }, ...configurationSteps, ...steps] };
  },
  check: () => [],
  asks: ['docker'],
});

/**
 * Predicts the state after the swap: Krill is stopped, and its directory must be prepared again.
 */
const stateAfterDataSwap = ({ services, contents, ...rest }: Observed): Observed => ({
  ...rest,
  services: services.filter(({ name }) => name !== 'krill'),
  contents: contents && {
    ...contents,
    krill: { ...contents.krill, state: 'initialised', prepared: false },
  },
});

/** Checks each server with a brick (replica). A full volume would also stop the running Krill. */
function checkFreeSpace({ facts }: Observed, { bytes }: WantedRestore): readonly UserError[] {
  // Krill writes its objects again when it publishes them.
  const neededMiB = Math.ceil((2 * bytes) / mebibyte);
  return [...facts].flatMap(([ip, { brick, disks }]) => {
    // The last disk is that of the brick.
    const disk = disks.at(-1);
    const freeMiB = Math.floor((disk?.freeBytes ?? Number.POSITIVE_INFINITY) / mebibyte);
    if (brick !== 'used' || freeMiB >= neededMiB) return [];
    return finding(`the restored data needs ${neededMiB} MiB, and ${ip} has ${freeMiB} MiB free`, {
      hint: `free disk space for ${paths.brick} there, or remove former data: ${paths.volume}/${onVolume.krillData}-*`,
    });
  });
}
