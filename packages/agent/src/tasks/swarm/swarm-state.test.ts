import { expect, test } from '@jest/globals';
import { tryTasks } from '../testing/try-tasks.ts';
import { repairSwarmState } from './swarm-state.ts';

const localState = { settings: { nodes: ['a', 'b', 'c'] } };
const manager = { manager: true, volume: true, majority: true, seenMs: 100, skewMs: 0 };

test.each([
  ['both others have a leader', true, manager, [true]],
  ['another one has no leader', true, { ...manager, manager: false }, [false]],
  ['another one is silent', true, { ...manager, seenMs: 60_000 }, [false]],
  ['dockerd is down for another reason', false, manager, []],
])(
  "the Swarm's state is discarded only with a quorum: %s",
  async (_, hasCrashed, other, expected) => {
    const discarded: boolean[] = [];
    const { after } = tryTasks(repairSwarmState, {
      link: { seen: () => ({ majority: true, nodes: { manager, other } }) },
      docker: {
        raftState: {
          hasCrashed: async () => hasCrashed,
          restart: async (is) => void discarded.push(is),
        },
      },
    });
    await after(0, { containers: null, localState });
    const { faults } = await after(3000, { containers: null, localState });
    expect(discarded).toEqual(expected);
    expect(faults).toHaveLength(Number(discarded[0] === false));
  },
);

/** The manager `a` has no leader. `degraded` has the nodes of each degraded part. */
function withoutLeader(
  other = manager,
  degraded: readonly (readonly string[])[] = [],
  status: object | null = {},
) {
  let hasLeft = false;
  let runsKrill = true;
  const { after } = tryTasks(repairSwarmState, {
    docker: {},
    agents: { status: async () => (status && { faults: [], ...status }) as never },
    containers: { singletons: async () => [{ name: 'krill', running: runsKrill }] as never },
    swarm: {
      leave: async () => {
        hasLeft = true;
      },
    },
    link: {
      seen: () => ({ majority: true, nodes: { b: manager, c: other } }),
      health: () => ({ faults: () => degraded.map((about) => ({ about })) }) as never,
    },
    krill: {
      stop: async () => {
        runsKrill = false;
      },
    },
  });
  const swarm = { state: 'active', manager: true, problem: 'no leader' };
  return async (...steps: readonly number[]) => {
    for (const ms of steps) await after(ms, { localState, addresses: ['a'], swarm });
    // Leaving would kill a Krill that runs, and staying is no reason to stop it.
    expect(runsKrill).toBe(!hasLeft);
    return hasLeft;
  };
}

test.each([true, false])(
  'a manager without a leader leaves only if the others have one: %s',
  async (haveLeader) => {
    const hasLeftAfter = withoutLeader({ ...manager, manager: haveLeader });
    expect(await hasLeftAfter(0, 60_000)).toBe(false);
    expect(await hasLeftAfter(30_000)).toBe(haveLeader);
  },
);

test('a manager stays while its link to the leader fails, and then has time to find it', async () => {
  const degraded = [['a', 'b']];
  const hasLeftAfter = withoutLeader(manager, degraded);
  expect(await hasLeftAfter(0, 90_000, 600_000)).toBe(false);
  degraded.pop();
  expect(await hasLeftAfter(0, 60_000)).toBe(false);
  expect(await hasLeftAfter(30_000)).toBe(true);
});

test('an agent that has restarted during its shut-out learns of it from the others, and stays', async () => {
  const shutOut = { kind: 'node', nodes: ['a'] };
  const hasLeftAfter = withoutLeader(manager, [], { shutOut });
  expect(await hasLeftAfter(0, 90_000, 600_000)).toBe(false);
  shutOut.nodes = ['b'];
  expect([await hasLeftAfter(0, 60_000), await hasLeftAfter(30_000)]).toEqual([false, true]);
});

test('a manager stays if no other node says whether it is shut out', async () => {
  expect(await withoutLeader(manager, [], null)(0, 90_000)).toBe(false);
});

test('another degraded node does not keep a manager from rejoining', async () => {
  expect(await withoutLeader(manager, [['b']])(0, 90_000)).toBe(true);
});

test("dockerd's data root is remembered while dockerd can be asked", async () => {
  const roots: string[] = [];
  const { after } = tryTasks(repairSwarmState, {
    containers: { info: async () => ({ rootDir: '/data/docker' }) as never },
    docker: { raftState: { saveRoot: async (root) => void roots.push(root) } },
  });
  await after(0);
  expect(roots).toEqual(['/data/docker']);
});
