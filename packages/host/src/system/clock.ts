import { setTimeout as sleep } from 'node:timers/promises';
import type { Clock } from '@krillmanager/core';

export const systemClock: Clock = {
  now: () => Date.now(),
  sleep: async (ms) => void (await sleep(ms)),
};
