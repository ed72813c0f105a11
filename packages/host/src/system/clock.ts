import { setTimeout as sleep } from 'node:timers/promises';
import type { Clock } from '@krillmanager/core';

export const systemClock: Clock = {
  now: () => Date.now(),
  sleep: async (ms) => void (await sleep(ms)),
};

/** Milliseconds of CLOCK_MONOTONIC, which all processes and containers of a machine share. */
export const monotonicMs = (): number => Number(process.hrtime.bigint()) / 1e6;
