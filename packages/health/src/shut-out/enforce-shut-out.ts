import {
  type Actions,
  type Fault,
  fault,
  isSameShutOut,
  messageOf,
  type ShutOut,
  subjectOf,
} from '@krillmanager/core';
import { shutOutExpiresSeconds } from '@krillmanager/host';
import type { Decision } from './decide/decide-shut-out.ts';
import { degradedFaults } from './decide/degraded-faults.ts';

const renewEveryMs = (shutOutExpiresSeconds * 1000) / 3;

interface EnforcePorts {
  /** Sets this node's rules; null removes them. */
  readonly apply: (shutOut: ShutOut | null) => Promise<void>;
  readonly monotonicMs: () => number;
  readonly record: Actions['record'];
}

/** Blocks the shut-out node, brick or link in this node's firewall. The rules expire unless they are renewed. */
export function enforceShutOut({ apply, monotonicMs, record }: EnforcePorts) {
  let activeShutOut: ShutOut | null = null;
  let appliedAtMs = 0;
  let pendingChange: Promise<void> | null = null;
  let failure: string | null = null;

  const recordChange = (decision: Decision): void => {
    const [reason] = degradedFaults(decision);
    if (activeShutOut !== null) {
      const why = reason?.what ?? 'no fault of it is known';
      record('readmit', `${subjectOf(activeShutOut)} is not shut out any more: ${why}`);
    }
    if (decision.shutOut !== null && reason !== undefined) record('shut-out', reason.what);
  };

  const change = async (shutOut: ShutOut | null): Promise<void> => {
    activeShutOut = shutOut;
    appliedAtMs = monotonicMs();
    failure = await apply(shutOut).then(() => null, messageOf);
    pendingChange = null;
  };

  return {
    follow: (decision: Decision): void => {
      if (pendingChange !== null) return;
      const hasChanged = !isSameShutOut(decision.shutOut, activeShutOut);
      const isRenewalDue = activeShutOut !== null && monotonicMs() - appliedAtMs >= renewEveryMs;
      if (hasChanged) recordChange(decision);
      if (hasChanged || isRenewalDue) pendingChange = change(decision.shutOut);
    },
    faults: (): readonly Fault[] =>
      failure === null || activeShutOut === null
        ? []
        : [
            fault(
              'firewall-fails',
              `the firewall here does not shut out ${subjectOf(activeShutOut)}: ${failure}`,
              'see whether "nft list ruleset" works on this server, or switch the degraded server off',
            ),
          ],
    /** Renews the rules once more, for the next agent. */
    close: async (): Promise<void> => {
      await pendingChange;
      if (activeShutOut !== null) await change(activeShutOut);
    },
  };
}
