import { messageOf, oneAtATime } from '@krillmanager/core';
import { closureExpiresSeconds } from '@krillmanager/host';

const renewEveryMs = (closureExpiresSeconds * 1000) / 3;

/** Keeps one table of the firewall as wanted. Its renewal also undoes a flush of all rules. */
export function keepRules(apply: (rules: string) => Promise<void>, monotonicMs: () => number) {
  const enqueue = oneAtATime();
  let last = { rules: '', atMs: 0 };
  let failure: string | null = null;
  return {
    /** Never rejects. @param closesAny false if these rules only delete the table */
    set: (rules: string, closesAny: boolean): Promise<void> =>
      enqueue(async () => {
        const isDue = (closesAny || failure !== null) && monotonicMs() - last.atMs >= renewEveryMs;
        if (rules === last.rules && !isDue) return;
        last = { rules, atMs: monotonicMs() };
        failure = await apply(rules).then(() => null, messageOf);
      }),
    failure: () => failure,
  };
}
