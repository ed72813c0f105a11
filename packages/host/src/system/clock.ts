import { setTimeout as sleep } from 'node:timers/promises';
import type { Clock } from '@krillmanager/core';
import { runCommand } from '../run.ts';

export const systemClock: Clock = {
  now: () => Date.now(),
  sleep: async (ms) => void (await sleep(ms)),
};

/** Milliseconds of CLOCK_MONOTONIC, which all processes and containers of a machine share. */
export const monotonicMs = (): number => Number(process.hrtime.bigint()) / 1e6;

/** Whether a time service runs, and whether the kernel's clock is synchronised. Both false if unknown. */
export async function readTimeSync(): Promise<{ hasService: boolean; isSynchronised: boolean }> {
  const argv = ['timedatectl', 'show', '--property=NTP', '--property=NTPSynchronized'] as const;
  // It needs D-Bus, which a small server may lack.
  const { stdout } = await runCommand(argv, { deadlineMs: 20_000 }).catch(() => ({ stdout: '' }));
  return {
    hasService: /^NTP=yes$/m.test(stdout),
    isSynchronised: /^NTPSynchronized=yes$/m.test(stdout),
  };
}
