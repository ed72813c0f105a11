import { settingsHashOf } from '@krillmanager/core';
import { planFastHeal } from '../plans/plan-fast-heal.ts';
import type { Desired } from '../state/desired.ts';
import { isVolumeUnreadable, type Observed } from '../state/observed.ts';
import type { Step } from '../steps/step.ts';
import type { CommandScope } from './command-scope.ts';

/**
 * Appends the last steps of `init` to a command's plan. They run when the services work, and each only if it is needed:
 * - `recovery.end` removes the marker of an interrupted `recover`.
 * - `configuration.keep` stores the applied configuration file on the shared volume, for `edit`.
 * - `acme.order` orders the TLS certificate.
 * - The heal options of a grown volume come last, because they may wait for a heal.
 *
 * Nothing is appended while the volume exists but cannot be read.
 */
export const withFinish = (scope: CommandScope): CommandScope => ({
  ...scope,
  // Asks for `observed.finish`: the stored configuration file, the history of replaced settings,
  // and whether a recovery is unfinished or an ACME order is due.
  observesFinish: true,
  plan: (observed, desired) => {
    const { version, steps } = scope.plan(observed, desired);
    const finalSteps = isVolumeUnreadable(observed)
      ? []
      : [...planFinish(steps, observed, desired), ...planFastHeal(observed, desired)];
    return { version, steps: [...steps, ...finalSteps] };
  },
});

function planFinish(
  earlierSteps: readonly Step[],
  { finish }: Observed,
  desired: Desired,
): readonly Step[] {
  const { settings } = desired;
  const isAcmeDue =
    finish?.isAcmeDue ||
    earlierSteps.some(({ kind }) => kind === 'acme.prepare' || kind === 'certificate.issue');
  const shouldOrder = isAcmeDue && settings.tls.mode === 'acme' && !settings.stopped;
  return [
    ...(finish?.isRecovering ? [{ kind: 'recovery.end' } as const] : []),
    ...(isConfigurationStored(earlierSteps, finish, desired)
      ? []
      : [{ kind: 'configuration.keep' } as const]),
    ...(shouldOrder ? [{ kind: 'acme.order' } as const] : []),
  ];
}

/** The volume has the applied configuration file, and the time of the last change, by which `init` recognises an outdated file. */
function isConfigurationStored(
  earlierSteps: readonly Step[],
  stored: Observed['finish'],
  { configuration, settings }: Desired,
): boolean {
  const isFileCurrent =
    configuration === undefined || configuration.reveal() === stored?.configuration?.reveal();
  // A cluster from 2.0.0 has no time until its next change.
  const isTimeCurrent = stored?.lastChange
    ? stored.lastChange.settingsHash === settingsHashOf(settings)
    : !earlierSteps.some(({ kind }) => kind === 'settings.publish');
  return isFileCurrent && isTimeCurrent;
}
