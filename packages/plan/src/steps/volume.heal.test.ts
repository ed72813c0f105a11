import { describe as about, expect, test } from '@jest/globals';
import { formatBrick, type NodeStatus, onChange } from '@krillmanager/core';
import { h1, h2, nodes } from '@krillmanager/core/testing/three-nodes';
import { desired } from '../testing/observations.ts';
import type { StepPorts } from './handler.ts';
import { handlerOf } from './handlers.ts';

const all = desired.volume.bricks.map(formatBrick);

/** The copies that each client reports at a time. Null: the agent is silent. */
type Says = (ip: string, ms: number) => readonly string[] | undefined | null;

async function wait(says: Says, pending = 0) {
  let ms = 0;
  let healAsked = false;
  const told: string[] = [];
  const ports = {
    pool: {
      volume: async () => ({ bricks: desired.volume.bricks }),
      onlineBricks: async () => desired.volume.bricks,
      healPending: async () => {
        healAsked = true;
        return pending;
      },
    },
    // Each node has its record as a member.
    files: { read: async () => '{}' },
    agents: {
      status: async (ip: string) => {
        const copies = says(ip, ms);
        return copies === null ? null : ({ ...(copies && { copies }) } as NodeStatus);
      },
    },
    clock: {
      now: () => ms,
      sleep: async (passed: number) => {
        ms += passed;
      },
    },
  } as unknown as StepPorts;
  const step = { kind: 'volume.heal', volume: 'v', bricks: 3, nodes } as const;
  const progress = onChange((what) => void told.push(what));
  const applied = handlerOf(step).apply(step, { ports, desired, progress });
  return { error: await applied.catch((error: unknown) => error), told, healAsked };
}

const lacks = `${h2} has not connected to ${all[2]}`;

about('before an old brick goes', () => {
  test.each<readonly [string, Says, readonly string[]]>([
    ['every client uses all bricks', () => all, []],
    [
      'a client needs a moment',
      (ip, ms) => (ip === h2 && ms < 5000 ? all.slice(0, 2) : all),
      [lacks],
    ],
    [
      'a volume is silent for a moment',
      (ip, ms) => (ip === h1 && ms < 90_000 ? [] : all),
      [`the volume on ${h1} does not say which bricks it uses`],
    ],
    ['a client is not mounted', (ip) => (ip === h2 ? undefined : all), []],
    [
      'an agent is silent for a moment',
      (ip, ms) => (ip === h1 && ms < 5000 ? null : all),
      [`the agent on ${h1} does not answer`],
    ],
  ])('%s: the wait ends', async (_what, says, told) => {
    expect(await wait(says)).toEqual({ error: undefined, told, healAsked: true });
  });

  test.each<readonly [string, Says, string]>([
    ['a client never hears of one', (ip) => (ip === h2 ? all.slice(0, 2) : all), lacks],
    [
      'an agent stays silent',
      (ip) => (ip === h1 ? null : all),
      `the agent on ${h1} does not answer`,
    ],
  ])('%s: no brick is removed', async (_what, says, because) => {
    const { error, healAsked } = await wait(says);
    expect(error).toMatchObject({ exitCode: 5, message: expect.stringContaining(because) });
    expect(healAsked).toBe(false);
  });
});

test('a heal that stalls shows its count, and names the volume', async () => {
  const { error, told } = await wait(() => all, 7);
  expect(told).toEqual(['a brick is healing: 7 known files to go']);
  expect(String(error)).toContain('the bricks of volume v to heal');
});
