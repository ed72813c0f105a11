import {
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
  readonly warn: (line: string) => void;
}

/** Keeps this node's firewall as decided. The rules expire unless they are renewed. */
export function enforceShutOut({ apply, monotonicMs, warn }: EnforcePorts) {
  let applied: ShutOut | null = null;
  let appliedAtMs = 0;
  let running: Promise<void> | null = null;
  let failure: string | null = null;

  const change = async (wanted: ShutOut | null): Promise<void> => {
    if (!isSameShutOut(wanted, applied)) {
      if (applied !== null) warn(`${subjectOf(applied)} is not shut out any more`);
      if (wanted !== null) warn(`${subjectOf(wanted)} is shut out`);
    }
    applied = wanted;
    appliedAtMs = monotonicMs();
    failure = await apply(wanted).then(() => null, messageOf);
    running = null;
  };

  return {
    follow: (wanted: ShutOut | null): void => {
      const isDue = wanted !== null && monotonicMs() - appliedAtMs >= renewEveryMs;
      if (isDue || !isSameShutOut(wanted, applied)) running ??= change(wanted);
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
    close: async (): Promise<void> => {
      await running;
      if (applied !== null) await change(null);
    },
  };
}
