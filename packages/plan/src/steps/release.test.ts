import { describe as about, expect, test } from '@jest/globals';
import { type NodeStatus, onVolume, type ReleaseChange } from '@krillmanager/core';
import { h2, statusOf } from '@krillmanager/core/testing/three-nodes';
import { desired } from '../testing/observations.ts';
import type { StepPorts } from './handler.ts';
import { handlerOf } from './handlers.ts';

const order = { id: 'o1', from: '1', to: '2', sha256: 'abc' };
const change = (state: ReleaseChange['state'], problem = 'x'): Partial<NodeStatus> => ({
  installation: {
    by: 'archive',
    previous: null,
    change: { ...order, state, ...(state === 'returned' && { problem }) },
  },
});

const healedAfter = 20;

/** What the agents say at a time; null: they are silent. */
type Says = (ip: string, seconds: number) => Partial<NodeStatus> | null;

async function apply(says: Says) {
  let ms = 0;
  const stored = new Map<string, string>();
  const ports = {
    pool: {
      volume: async () => desired.volume,
      onlineBricks: async () => desired.volume.bricks,
      healPending: async () => (ms / 1000 < healedAfter ? 3 : 0),
    },
    files: {
      write: async (path: string, text: string) => void stored.set(path, text),
      remove: async (path: string) => void stored.delete(path),
    },
    agents: {
      status: async (ip: typeof h2) => {
        const output = says(ip, ms / 1000);
        return output && statusOf(ip, output);
      },
    },
    clock: {
      now: () => ms,
      sleep: async (passed: number) => {
        ms += passed;
      },
    },
  } as unknown as StepPorts;
  const step = { kind: 'release.change', node: h2, order } as const;
  const context = { ports, desired, progress: () => undefined };
  const error = await handlerOf(step)
    .apply(step, context)
    .then(() => null, String);
  return { error, seconds: Math.round(ms / 1000), stored };
}

about('a server that gets another release', () => {
  test('is upgraded once no brick heals, and is awaited until it has tested the release', async () => {
    const says: Says = (ip, seconds) => {
      if (ip !== h2 || seconds < healedAfter + 5) return { release: '1' };
      if (seconds < healedAfter + 7) return null;
      return { release: '2', ...change(seconds < 40 ? 'trying' : 'done') };
    };
    expect(await apply(says)).toEqual({ error: null, seconds: 40, stored: new Map() });
  });

  test('fails the upgrade with the reason if it rolls back', async () => {
    const says: Says = (_ip, seconds) => ({
      release: '1',
      ...(seconds > 25 && change('returned', 'no agent')),
    });
    const { error, stored } = await apply(says);
    expect(error).toMatch(/10.55.0.2 has release 1 again: no agent/);
    expect(JSON.parse(stored.get(onVolume.releaseOrder(h2)) ?? '')).toEqual(order);
  });
});
