import { describe, expect, test } from '@jest/globals';
import { UserError } from '@krillmanager/core';
import type Dockerode from 'dockerode';
import type { Engine } from './engine.ts';
import { ledEngine } from './led-engine.ts';

const leaderless = 'rpc error: The swarm does not have a leader.';

/**
 * A dockerd in a Swarm without a leader for the first `leaderlessFor` looks. Until then, it refuses
 * all other requests.
 */
function dockerd(leaderlessFor: number, { manager = true, status = 500 } = {}) {
  let polls = 0;
  let asked = 0;
  const led = () => polls >= leaderlessFor;
  const ask = async (what: string): Promise<unknown> => {
    if (what === 'asking Docker for its Swarm') {
      const problem = led() ? '' : leaderless;
      polls += 1;
      return { Swarm: { LocalNodeState: 'active', ControlAvailable: manager, Error: problem } };
    }
    asked += 1;
    if (led() && leaderlessFor > 0) return ['node'];
    throw new UserError(`${what}: ${leaderless}`, { cause: { statusCode: status } });
  };
  const engine = { ask, find: ask } as unknown as Engine;
  return { engine, asked: () => asked };
}

const list = (docker: Dockerode) => docker.listNodes();

describe('a question for the leader of the Swarm', () => {
  test.each([1, 2])('waits for an election and is put again (%i looks)', async (polls) => {
    const { engine, asked } = dockerd(polls);
    expect(await ledEngine(engine, 5000).ask('listing', list)).toEqual(['node']);
    expect(asked()).toBe(2);
  });

  test('is put again if it has timed out in an election that is over by now', async () => {
    const timeout = 'rpc error: code = DeadlineExceeded desc = context deadline exceeded';
    const refusals = [new UserError(`listing: ${timeout}`, { cause: { statusCode: 500 } })];
    const ask = async (what: string): Promise<unknown> => {
      if (what !== 'listing') return { Swarm: { ControlAvailable: true, Error: '' } };
      return refusals.length > 0 ? Promise.reject(refusals.pop()) : ['node'];
    };
    const engine = { ask } as unknown as Engine;
    expect(await ledEngine(engine, 5000).ask('listing', list)).toEqual(['node']);
  });

  test('fails in the words of dockerd when no leader is elected', async () => {
    const { engine, asked } = dockerd(Number.POSITIVE_INFINITY);
    await expect(ledEngine(engine, 50).find('listing', list)).rejects.toThrow(leaderless);
    expect(asked()).toBe(1);
  });

  test.each([
    ['there is a leader, and it is refused', dockerd(0)],
    ['this is no manager', dockerd(Number.POSITIVE_INFINITY, { manager: false })],
    ['it is the question that is wrong', dockerd(Number.POSITIVE_INFINITY, { status: 409 })],
  ])('fails at once when %s', async (_what, { engine, asked }) => {
    await expect(ledEngine(engine, 60_000).ask('listing', list)).rejects.toThrow('listing');
    expect(asked()).toBe(1);
  });
});
