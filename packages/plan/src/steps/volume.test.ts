import { expect, test } from '@jest/globals';
import type { Brick } from '@krillmanager/core';
import { desired } from '../testing/observations.ts';
import type { StepPorts } from './handler.ts';
import { handlerOf } from './handlers.ts';

const brick = { host: 'km-10-55-0-2', path: '/brick' };
const step = { kind: 'volume.resetBrick', volume: 'v', brick } as const;

function refusedReset(online: readonly Brick[]): Promise<unknown> {
  const pool = {
    resetBrick: () => Promise.reject(new Error('refused')),
    onlineBricks: async () => online,
  };
  const ports = {
    pool,
    agents: { facts: async () => ({}) },
    clock: { now: () => 0 },
  } as unknown as StepPorts;
  return handlerOf(step).apply(step, { ports, desired, progress: () => undefined });
}

test('an empty brick that has started since the plan needs no reset', async () => {
  await expect(refusedReset([brick])).resolves.toBeUndefined();
});

test('a refused reset fails if the brick does not run', async () => {
  await expect(refusedReset([])).rejects.toThrow('refused');
});
