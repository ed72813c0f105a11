import { describe, expect, test } from '@jest/globals';
import type { NodeStatus } from '@krillmanager/core';
import { contextHere } from '../testing/this-machine.ts';
import { awaitMembership, initSlave } from './init-slave.ts';

/** The server is healthy from second `servesAfter` on. Returns how long the wait took. */
async function waitFor(seconds: number, servesAfter: number): Promise<number> {
  let now = 0;
  const clock = {
    now: () => now,
    sleep: async (ms: number) => {
      now += ms;
    },
  };
  const status = async () =>
    now === 0 ? null : ({ serving: { healthy: now >= servesAfter * 1000 } } as NodeStatus);
  await awaitMembership({ clock, agents: { status } }, seconds);
  return now / 1000;
}

// The machine that runs the tests has no release installed.
test('a server without a release cannot become a slave, also not with --dry-run', async () => {
  const asked = initSlave(contextHere({ slave: '1', master: '10.0.0.1', dryRun: true }));
  await expect(asked).rejects.toThrow('no complete release is installed');
});

describe('a slave that waits for its master', () => {
  test('ends when it serves', async () => {
    expect(await waitFor(600, 7)).toBe(7);
  });

  test('gives up at its deadline', async () => {
    await expect(waitFor(5, 7)).rejects.toMatchObject({
      exitCode: 5,
      hint: expect.stringContaining('krillmanager init'),
    });
  });
});
