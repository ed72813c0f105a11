import { minuteMs } from '@krillmanager/core';
import { readDumpFetch } from '@krillmanager/krill-data';
import { krillCapabilities } from '../krill/krill-capabilities.ts';

/** How long a failure is reported. Krill retries every 10 minutes, and logs nothing after a success. */
const reportForMs = 15 * minuteMs;
const maxMessageLength = 300;

const remedy = 'Let it reach that server, or set krill.bgp: false';

/** Tells from Krill's log and tasks whether it gets the BGP dump. Krill's API does not say that. */
export function dumpWatch(data: string, now: () => number = Date.now) {
  let failure = { why: '', atMs: Number.NEGATIVE_INFINITY };
  return {
    read: (line: string): void => {
      const [, why] = /\[ERROR\].* Failed to update BGP announcements: (.*)/.exec(line) ?? [];
      if (why !== undefined) failure = { why: why.slice(0, maxMessageLength), atMs: now() };
    },
    notes: async (): Promise<readonly string[]> => {
      // Krill has no time limit for a server that says nothing.
      if (now() - ((await readDumpFetch(data)) ?? now()) > minuteMs) {
        const effect = krillCapabilities().worksWhileWaiting
          ? ''
          : ', and publishes nothing meanwhile';
        const what = `Krill still waits for the dump of BGP${effect}`;
        return [`${what}. ${remedy}. "krillmanager restart krill" ends the wait`];
      }
      if (now() - failure.atMs > reportForMs) return [];
      const what =
        'Krill does not get the dump of BGP, so it compares ROAs with an old one or none';
      return [`${what}: ${failure.why}. ${remedy}`];
    },
  };
}
