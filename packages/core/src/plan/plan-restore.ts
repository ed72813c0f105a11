import type { Desired, Observed } from '../model/cluster.ts';
import { mebibyte } from '../model/units.ts';
import { finding, type UserError } from '../model/user-error.ts';
import { onVolume, paths } from '../paths.ts';
import type { UnpackedData } from '../ports/krill-data.ts';
import { type CommandScope, checkServiceChange, planServices } from './command-scope.ts';
import { planKrillTrials } from './plan-custom-settings.ts';
import type { Plan, Step } from './step.ts';

export interface WantedRestore {
  /** Of this run. So a backup can be restored twice. */
  readonly id: string;
  readonly from: UnpackedData;
  /** What its files take on a disk. */
  readonly bytes: number;
  /** Its CAs with a parent elsewhere. */
  readonly cas: readonly string[];
  /** It brings settings for Krill. They are published while Krill is stopped. */
  readonly hasSettings: boolean;
}

/** `restore`: other data for Krill, and all services run. */
export const restoreOnly = (wanted: WantedRestore): CommandScope => ({
  plan: (observed, desired) => planRestore(observed, desired, wanted),
  check: (observed, desired) => [
    ...checkServiceChange(observed, desired, { krill: true }),
    ...checkRoom(observed, wanted),
  ],
  asks: ['docker'],
});

function planRestore(
  observed: Observed,
  desired: Desired,
  { id, from, cas, hasSettings }: WantedRestore,
): Plan {
  const record = observed.contents?.restore;
  const done = record?.id === id ? record.done : null;
  const isReplaced = done !== null && done !== 'data.stage';
  const isServed = done === 'session.await' || desired.settings.krill.mode === 'third-party';
  const start = planServices(isReplaced ? observed : replaced(observed), desired, { krill: true });
  const steps: Step[] = [];
  if (done === null && hasSettings) steps.push(...planKrillTrials(observed, desired).early);
  if (done === null)
    steps.push({ kind: 'roas.save', restored: from.data }, { kind: 'data.stage', id, from });
  if (!isReplaced) steps.push({ kind: 'data.replace', id, from, destructive: true });
  // If the command is killed after this, `init` knows that its file is outdated.
  if (!isReplaced && hasSettings) steps.push({ kind: 'configuration.keep' });
  steps.push(...start.steps);
  // Only now it is clear that the settings stay.
  if (hasSettings && (!isReplaced || done === 'data.replace'))
    steps.push({ kind: 'configuration.save', id });
  // Soon after its start, Krill revokes a key that it does not know. So this comes first.
  if (cas.length > 0 && done !== 'parents.rejoin' && done !== 'session.await') {
    steps.push({ kind: 'parents.rejoin', id, cas, destructive: true });
  }
  if (!isServed) steps.push({ kind: 'session.await', id });
  return { version: 1, steps };
}

/** After a restore whose Krill does not start: the data that it has replaced. */
export const formerDataOnly = (id: string, hadSettings: boolean): CommandScope => ({
  plan: (observed, desired) => {
    if (observed.contents?.restore?.done === 'data.return')
      return planServices(observed, desired, { krill: true });
    const { steps } = planServices(replaced(observed), desired, { krill: true });
    const keep: readonly Step[] = hadSettings ? [{ kind: 'configuration.keep' }] : [];
    return { version: 1, steps: [{ kind: 'data.return', id }, ...keep, ...steps] };
  },
  check: () => [],
  asks: ['docker'],
});

/** The cluster as `data.replace` leaves it. */
const replaced = ({ services, contents, ...others }: Observed): Observed => ({
  ...others,
  services: services.filter(({ name }) => name !== 'krill'),
  contents: contents && {
    ...contents,
    krill: { ...contents.krill, state: 'initialised', prepared: false },
  },
});

/** A full volume would also stop the Krill that still runs. */
function checkRoom({ facts }: Observed, { bytes }: WantedRestore): readonly UserError[] {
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
