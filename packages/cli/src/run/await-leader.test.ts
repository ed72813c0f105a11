import { expect, test } from '@jest/globals';
import { inNoSwarm, type SwarmMembership } from '@krillmanager/core';
import { awaitLeader } from './await-leader.ts';

const led: SwarmMembership = { ...inNoSwarm, state: 'active', manager: true };
const leaderless: SwarmMembership = { ...led, problem: 'no leader' };

/** Docker's answers in turn. The last one repeats. */
type Answer = SwarmMembership | 'silent' | 'refused';

async function wait(...answers: readonly Answer[]) {
  const left = [...answers];
  const output: string[] = [];
  let now = 0;
  const membership = async (timeoutMs = 0): Promise<SwarmMembership> => {
    const answer = left.length > 1 ? left.shift() : left[0];
    if (answer === 'silent') now += timeoutMs;
    if (answer === undefined || typeof answer === 'string') throw new Error(answer);
    return answer;
  };
  const clock = { now: () => now, sleep: async () => undefined };
  await awaitLeader(
    { swarm: { membership }, clock },
    (line) => void output.push(line),
    async () => undefined,
  );
  return { seconds: now / 1000, said: output.length };
}

test.each<readonly [string, readonly Answer[], number, number]>([
  ['there is one', [led], 0, 0],
  ['this server is in no Swarm', [inNoSwarm], 0, 0],
  ['Docker does not run', ['refused'], 0, 0],
  ['one is elected', ['silent', 'silent', led], 6, 1],
  ['Docker says that there is none', ['silent', leaderless], 3, 1],
  ['Docker stays silent', ['silent'], 60, 1],
])('a leader is awaited when %s: %j', async (_what, answers, seconds, output) => {
  expect(await wait(...answers)).toEqual({ seconds, said: output });
});
