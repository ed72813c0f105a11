import { servicesOf } from '../config/service-settings.ts';
import type { Desired, Observed } from '../model/cluster.ts';
import { isVolumeUnreadable } from '../model/cluster.ts';
import { nextReplaced } from '../records/applied-configuration.ts';
import type { CommandScope } from './command-scope.ts';
import type { Step } from './step.ts';

/** The scope with the last steps of `init`, which come when the services work. */
export const withFinish = (scope: CommandScope): CommandScope => ({
  ...scope,
  finishes: true,
  plan: (observed, desired) => {
    const { version, steps } = scope.plan(observed, desired);
    const last = isVolumeUnreadable(observed) ? [] : planFinish(steps, observed, desired);
    return { version, steps: [...steps, ...last] };
  },
});

function planFinish(
  before: readonly Step[],
  { finish }: Observed,
  { settings, configuration, replaces }: Desired,
): readonly Step[] {
  const isKept =
    (configuration === undefined || configuration.reveal() === finish?.configuration?.reveal()) &&
    nextReplaced(finish?.replaced ?? [], replaces ?? null, servicesOf(settings)) === null;
  const isDue =
    finish?.isAcmeDue ||
    before.some(({ kind }) => kind === 'acme.prepare' || kind === 'certificate.issue');
  const orders = isDue && settings.tls.mode === 'acme' && !settings.stopped;
  return [
    ...(finish?.isRecovering ? [{ kind: 'recovery.end' } as const] : []),
    ...(isKept ? [] : [{ kind: 'configuration.keep' } as const]),
    ...(orders ? [{ kind: 'acme.order' } as const] : []),
  ];
}
