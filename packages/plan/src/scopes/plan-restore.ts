/**
 * The plan and the preflight check of `restore`, which replaces Krill's data by that of a backup.
 *
 * The data is staged (copied to the shared volume) while Krill still runs. Then Krill is stopped,
 * the directories are swapped, and Krill starts again. Its CAs rejoin their parents if necessary,
 * and the command waits until all nodes serve the new RRDP session.
 *
 * The caller plans repeatedly until the plan is empty, but the data does not show whether it was
 * restored. So the steps record the run's id and the last completed step on the volume.
 *
 * Invariant: a run replaces the data only once, and the former data stays on the volume.
 */

import {
  finding,
  mebibyte,
  onVolume,
  paths,
  type RestoreRecord,
  type UnpackedData,
  type UserError,
} from '@krillmanager/core';
import { planKrillTrials } from '../plans/plan-custom-settings.ts';
import type { Desired } from '../state/desired.ts';
import type { Observed } from '../state/observed.ts';
import type { Plan, Step } from '../steps/step.ts';
import { type CommandScope, checkServiceChange, planServices } from './command-scope.ts';

export interface WantedRestore {
  /** Identifies this run. Another run starts from the beginning, even with the same backup. */
  readonly id: string;
  readonly from: UnpackedData;
  /** The disk space that the restored files take. */
  readonly bytes: number;
  /** The restored CAs whose parent is outside this Krill. */
  readonly cas: readonly string[];
  /** Whether the data comes with settings from a krill.conf. They are applied while Krill is stopped. */
  readonly hasSettings: boolean;
}

/** `asks` lists the local daemons that must answer, because the plan depends on their state. */
export const restoreOnly = (request: WantedRestore): CommandScope => ({
  plan: (observed, desired) => planRestore(observed, desired, request),
  check: (observed, desired) => [
    ...checkServiceChange(observed, desired, { krill: true }),
    ...checkFreeSpace(observed, desired, request),
  ],
  asks: ['docker'],
});

type RecordedStep = RestoreRecord['done'];

/** The steps that remain, by the last one that this run has completed. */
const remainingAfter: Record<RecordedStep | 'nothing', readonly RecordedStep[]> = {
  nothing: ['data.stage', 'data.replace', 'configuration.save', 'parents.rejoin', 'session.await'],
  'data.stage': ['data.replace', 'configuration.save', 'parents.rejoin', 'session.await'],
  'data.replace': ['configuration.save', 'parents.rejoin', 'session.await'],
  'configuration.save': ['parents.rejoin', 'session.await'],
  'parents.rejoin': ['session.await'],
  'session.await': [],
  // The rollback: the data is not replaced again.
  'data.return': ['parents.rejoin', 'session.await'],
};

const storeConfigurationOnVolume: Step = { kind: 'configuration.keep' };
const rewriteLocalConfiguration = (id: string): Step => ({ kind: 'configuration.save', id });

function planRestore(
  observed: Observed,
  desired: Desired,
  { id, from, cas, hasSettings }: WantedRestore,
): Plan {
  const record = observed.contents?.restore;
  const lastStep = record?.id === id ? record.done : 'nothing';
  const isPending = (kind: RecordedStep): boolean => remainingAfter[lastStep].includes(kind);
  const steps: Step[] = [];

  if (isPending('data.stage')) {
    // A throw-away Krill tries the new settings before anything changes.
    if (hasSettings) steps.push(...planKrillTrials(observed, desired).onMembers);
    // `roas.save` exports the current ROAs to a file, before the restored ones replace them.
    steps.push({ kind: 'roas.save', restored: from.data }, { kind: 'data.stage', id, from });
  }
  if (isPending('data.replace')) {
    steps.push({ kind: 'data.replace', id, from, destructive: true });
    // This server's configuration file is rewritten only after Krill has started. If the command is
    // killed before that, the copy on the volume tells `init` that the file is outdated.
    if (hasSettings) steps.push(storeConfigurationOnVolume);
  }

  const stateBeforeStart = isPending('data.replace') ? stateAfterDataSwap(observed) : observed;
  const startSteps = planServices(stateBeforeStart, desired, { krill: true }).steps;
  steps.push(...startSteps);

  // From here on, Krill runs with the restored data and settings.
  if (isPending('configuration.save') && hasSettings) steps.push(rewriteLocalConfiguration(id));
  // Rejoin before the long wait: soon after its start, Krill revokes keys that it does not know.
  if (isPending('parents.rejoin') && cas.length > 0) {
    steps.push({ kind: 'parents.rejoin', id, cas, destructive: true });
  }
  const hasOwnRepository = desired.settings.krill.mode !== 'third-party';
  if (isPending('session.await') && hasOwnRepository) steps.push({ kind: 'session.await', id });
  return { version: 1, steps };
}

/** Rolls a restore back to the former data, if Krill does not start with the restored data. */
export const formerDataOnly = (id: string, hadSettings: boolean): CommandScope => ({
  plan: (observed, desired) => {
    const isFormerDataBack = observed.contents?.restore?.done === 'data.return';
    if (isFormerDataBack) return planServices(observed, desired, { krill: true });
    const { steps } = planServices(stateAfterDataSwap(observed), desired, { krill: true });
    const configurationSteps: readonly Step[] = hadSettings ? [storeConfigurationOnVolume] : [];
    return { version: 1, steps: [{ kind: 'data.return', id }, ...configurationSteps, ...steps] };
  },
  check: () => [],
  asks: ['docker'],
});

/** Predicts the state after the swap: Krill is stopped, and its directory must be prepared again. */
const stateAfterDataSwap = ({ services, contents, ...rest }: Observed): Observed => ({
  ...rest,
  services: services.filter(({ name }) => name !== 'krill'),
  contents: contents && {
    ...contents,
    krill: { ...contents.krill, state: 'initialised', prepared: false },
  },
});

/** Checks each server with a brick (replica). A full volume would also stop the running Krill. */
function checkFreeSpace(
  { facts }: Observed,
  { settings }: Desired,
  { bytes }: WantedRestore,
): readonly UserError[] {
  // Krill writes its objects again when it publishes them.
  const neededMiB = Math.ceil((2 * bytes) / mebibyte);
  return [...facts].flatMap(([ip, { brick, disks }]) => {
    // The last disk is that of the brick.
    const disk = disks.at(-1);
    const hasData = brick === 'used' && ip !== settings.storage.arbiter;
    if (!hasData || disk === undefined) return [];
    const freeMiB = Math.floor(disk.freeBytes / mebibyte);
    if (freeMiB >= neededMiB) return [];
    return finding(`the restored data needs ${neededMiB} MiB, and ${ip} has ${freeMiB} MiB free`, {
      hint: `free disk space for ${paths.brick} there, or remove former data: ${paths.volume}/${onVolume.krillData}-*`,
    });
  });
}
