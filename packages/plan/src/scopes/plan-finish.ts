import { nextReplaced, servicesOf } from '@krillmanager/core';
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
    ...(isConfigurationStored(finish, desired) ? [] : [{ kind: 'configuration.keep' } as const]),
    ...(shouldOrder ? [{ kind: 'acme.order' } as const] : []),
  ];
}

/**
 * The volume stores the applied configuration file, and a history of the settings that `edit` has
 * replaced. By that history, `init` recognises an outdated file on another server.
 */
function isConfigurationStored(stored: Observed['finish'], desired: Desired): boolean {
  const { configuration: fileToApply, replaces: settingsBeforeEdit = null, settings } = desired;
  const isFileCurrent =
    fileToApply === undefined || fileToApply.reveal() === stored?.configuration?.reveal();
  const history = stored?.replaced ?? [];
  const historyUpdate = nextReplaced(history, settingsBeforeEdit, servicesOf(settings));
  const isHistoryCurrent = historyUpdate === null;
  return isFileCurrent && isHistoryCurrent;
}
