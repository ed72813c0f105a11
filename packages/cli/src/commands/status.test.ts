import { expect, test } from '@jest/globals';
import { type Agents, type NodeStatus, parseIp } from '@krillmanager/core';
import { contextHere } from '../testing/this-machine.ts';
import { forPeople, forPrograms, type StatusFormat, statusEvery } from './status.ts';

const own = {
  ip: parseIp('10.0.0.1'),
  nodes: [parseIp('10.0.0.1')],
  parts: [],
  serving: { hash: null },
  problems: [],
  faults: [],
  domains: null,
  cluster: null,
};

/** The output of three refreshes. The agent does not answer the second one. */
async function watched(words: StatusFormat): Promise<readonly string[]> {
  const answers = [own, null, own];
  const agents = {
    status: async () => answers.shift() as unknown as NodeStatus,
    facts: async () => null,
  } as unknown as Agents;
  let rests = 0;
  const seen: string[] = [];
  const rest = async (): Promise<void> => {
    rests += 1;
  };
  const { machine } = contextHere(
    {},
    {
      agents,
      clock: { now: Date.now, sleep: rest },
      server: { explainUnit: async () => null } as never,
    },
  );
  for await (const text of statusEvery(machine, words)) {
    if (seen.push(text.split('\n')[0] ?? '') === 3) break;
  }
  expect(rests).toBe(2);
  return seen;
}

test('--watch repeats the status, and continues if the agent does not answer for a moment', async () => {
  const show: StatusFormat['show'] = ({ nodes }) => `${nodes.length} node`;
  expect(await watched({ ...forPeople, show })).toEqual([
    '1 node',
    '✗ the agent of this server does not answer',
    '1 node',
  ]);
});

test('--watch --json prints one object per line, also if the agent does not answer', async () => {
  const objects = (await watched(forPrograms)).map((line) => JSON.parse(line));
  expect(objects).toMatchObject([
    { nodes: [{ ip: '10.0.0.1' }] },
    { ok: false, exitCode: 1, message: 'the agent of this server does not answer' },
    { nodes: [{ ip: '10.0.0.1' }] },
  ]);
});
