import {
  type Actions,
  type Decision,
  degradedFaults,
  type Fault,
  fault,
  isSameShutOut,
  messageOf,
  type ShutOut,
  subjectOf,
} from '@krillmanager/core';
import { shutOutExpiresSeconds } from '@krillmanager/host';

const renewEveryMs = (shutOutExpiresSeconds * 1000) / 3;

interface EnforcePorts {
  /** Sets this node's rules; null removes them. */
  readonly apply: (shutOut: ShutOut | null) => Promise<void>;
  readonly monotonicMs: () => number;
  readonly record: Actions['record'];
}

/** Keeps this node's firewall as decided. The rules expire unless they are renewed. */
export function enforceShutOut({ apply, monotonicMs, record }: EnforcePorts) {
  let applied: ShutOut | null = null;
  let appliedAtMs = 0;
  let running: Promise<void> | null = null;
  let failure: string | null = null;

  const recordChange = (decision: Decision): void => {
    const [reason] = degradedFaults(decision);
    if (applied !== null) {
      const why = reason?.what ?? 'no fault of it is known';
      record('readmit', `${subjectOf(applied)} is not shut out any more: ${why}`);
    }
    if (decision.shutOut !== null && reason !== undefined) record('shut-out', reason.what);
  };

  const change = async (wanted: ShutOut | null): Promise<void> => {
    applied = wanted;
    appliedAtMs = monotonicMs();
    failure = await apply(wanted).then(() => null, messageOf);
    running = null;
  };

  return {
    follow: (decision: Decision): void => {
      if (running !== null) return;
      const isNew = !isSameShutOut(decision.shutOut, applied);
      const isDue = applied !== null && monotonicMs() - appliedAtMs >= renewEveryMs;
      if (isNew) recordChange(decision);
      if (isNew || isDue) running = change(decision.shutOut);
    },
    faults: (): readonly Fault[] =>
      failure === null || applied === null
        ? []
        : [
            fault(
              'firewall-fails',
              `the firewall here does not shut out ${subjectOf(applied)}: ${failure}`,
              'see whether "nft list ruleset" works on this server, or switch the degraded server off',
            ),
          ],
    /** Renews the rules once more, for the next agent. */
    close: async (): Promise<void> => {
      await running;
      if (applied !== null) await change(applied);
    },
  };
}
