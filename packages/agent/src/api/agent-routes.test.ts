import { expect, test } from '@jest/globals';
import { UserError } from '@krillmanager/core';
import type { DrainSafety } from '@krillmanager/plan';
import { type AgentAnswers, agentRoutes } from './agent-routes.ts';

const nothing = async () => null;
const none = async () => [];

/** An agent that counts the questions to its Docker. */
function scene(spare: DrainSafety | null = null) {
  const asked = { facts: 0, status: 0 };
  const machine = {
    clock: { now: () => 0, sleep: nothing },
    network: { listening: none },
    containers: {
      list: none,
      singletons: none,
      info: async () => {
        asked.facts += 1;
        return null;
      },
    },
    swarm: { membership: nothing },
    pool: { peers: none, version: nothing },
    glusterd: { family: nothing, uuid: nothing, hasFailed: nothing },
    storageTls: { facts: nothing },
    local: { read: nothing },
    names: { named: none },
  };
  const status = async () => {
    asked.status += 1;
    return null;
  };
  const rest = {
    spare: async () => spare,
    release: 'r1',
    wakeUp: { request: () => undefined },
    doing: () => 'starting',
  };
  return {
    asked,
    routes: agentRoutes({ machine, status, ...rest } as unknown as AgentAnswers),
  };
}

test.each([
  ['/facts', 'facts'],
  ['/status', 'status'],
] as const)('many requests to %s cause only one observation of the node', async (path, what) => {
  const { asked, routes } = scene();
  const flood = Array.from({ length: 100 }, () => routes[path]?.(new URLSearchParams()));
  await Promise.all(flood);
  expect(asked[what]).toBe(1);
});

const waits = new UserError('7 files are not on all bricks yet', { hint: 'wait' });

test.each<readonly [DrainSafety | null, number, readonly string[]]>([
  [{ problems: [], losses: [] }, 200, []],
  [{ problems: [waits], losses: [] }, 412, ['7 files are not on all bricks yet; wait']],
  [
    { problems: [], losses: ['clients get no answers'] },
    412,
    ['clients get no answers while this server is off'],
  ],
  [null, 412, ['starting']],
])('/cluster says whether this node can be spared', async (spare, status, problems) => {
  const { routes } = scene(spare);
  expect(await routes['/cluster']?.(new URLSearchParams())).toEqual({
    status,
    body: { canSpare: status === 200, problems },
  });
});
