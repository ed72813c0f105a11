import { messageOf, oneAtATime } from '@krillmanager/core';
import { closureExpiresSeconds } from '@krillmanager/host';

const renewEveryMs = (closureExpiresSeconds * 1000) / 3;

/** Keeps one firewall table in the desired state. The periodic renewal also restores it after a flush of all rules. */
export function keepRules(apply: (rules: string) => Promise<void>, monotonicMs: () => number) {
  const enqueue = oneAtATime();
  let lastApplied = { rules: '', atMs: 0 };
  let failure: string | null = null;
  return {
    /** Never rejects. @param closesAny false if these rules only delete the table */
    set: (rules: string, closesAny: boolean): Promise<void> =>
      enqueue(async () => {
        const isDue =
          (closesAny || failure !== null) && monotonicMs() - lastApplied.atMs >= renewEveryMs;
        if (rules === lastApplied.rules && !isDue) return;
        lastApplied = { rules, atMs: monotonicMs() };
        failure = await apply(rules).then(() => null, messageOf);
      }),
    failure: () => failure,
  };
}
