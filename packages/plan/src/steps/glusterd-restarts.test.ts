import { describe as about, expect, test } from '@jest/globals';
import { onChange } from '@krillmanager/core';
import { h2 } from '@krillmanager/core/testing/three-nodes';
import { desired, formed } from '../testing/observations.ts';
import type { StepPorts } from './handler.ts';
import { handlerOf } from './handlers.ts';
import type { Step } from './step.ts';

const silence = 'gluster has exited without an answer (exit 1)';

/** A glusterd that answers no question before the given time. */
async function wait(step: Step, fromMs: number, volume = formed.volume) {
  let ms = 0;
  const late = <T>(answer: T) => {
    if (ms < fromMs) throw new Error(silence);
    return answer;
  };
  const told: string[] = [];
  const ports = {
    pool: {
      probe: async () => undefined,
      startVolume: async () => undefined,
      volume: async () => late(volume),
      peers: async () => late(formed.peers),
      onlineBricks: async () => late(desired.volume.bricks),
      healPending: async () => late(0),
    },
    local: { read: async () => null },
    clock: {
      now: () => ms,
      sleep: async (passed: number) => {
        ms += passed;
      },
    },
  } as unknown as StepPorts;
  const progress = onChange((what) => void told.push(what));
  const applied = handlerOf(step).apply(step, { ports, desired, progress });
  return { told, error: await applied.catch((error: unknown) => error) };
}

about('a glusterd that starts again', () => {
  test.each<readonly [string, Step]>([
    ['peer', { kind: 'pool.probe', peer: h2 }],
    ['brick', { kind: 'volume.start', volume: 'v', bricks: 3 }],
    ['healed brick', { kind: 'volume.heal', volume: 'v', bricks: 3, nodes: [] }],
  ])(
    'does not end the wait for a %s, and is reported if it does not come back',
    async (_what, step) => {
      expect(await wait(step, 3000)).toEqual({ told: [silence], error: undefined });
      const { error } = await wait(step, Number.POSITIVE_INFINITY);
      expect(error).toMatchObject({
        message: expect.stringContaining(`without success: ${silence}`),
      });
    },
  );
});

test('a volume that glusterd does not list is not healed', async () => {
  const { error } = await wait({ kind: 'volume.heal', volume: 'v', bricks: 3, nodes: [] }, 0, null);
  expect(error).toMatchObject({ message: expect.stringContaining('lists no bricks') });
});
