import { expect, test } from '@jest/globals';
import type { Replication } from '@krillmanager/core';
import { minuteMs } from '@krillmanager/core';
import { tryTasks } from '../testing/try-tasks.ts';
import { checkSwarmReplication } from './swarm-replication.ts';

const peer = { manager: true, volume: true, majority: true, seenMs: 100, skewMs: 0 };
const led = { state: 'active', manager: true, nodeId: 'n1', problem: null };

/** The manager `a` of three. A test changes `world` between the looks of its agent. */
function manager(outcome: Replication, more = {}) {
  const world = {
    outcome,
    swarm: led,
    nodes: ['a', 'b', 'c'],
    peers: { b: peer, c: peer },
    statuses: { b: {}, c: {} } as Record<string, object>,
    degraded: [],
    tests: 0,
    leaves: 0,
    containers: [] as object[],
    stop: async (_id: string): Promise<unknown> => undefined,
    ...more,
  };
  const tried = tryTasks(checkSwarmReplication, {
    swarm: {
      leave: async () => void world.leaves++,
      tryReplication: async () => {
        world.tests += 1;
        return world.outcome;
      },
    },
    containers: { singletons: async () => world.containers as never },
    agents: {
      status: async (ip) =>
        (ip in world.statuses ? { faults: [], ...world.statuses[ip] } : null) as never,
    },
    link: {
      seen: () => ({ majority: true, nodes: world.peers }),
      health: () => ({ faults: () => world.degraded }) as never,
    },
    krill: { stop: async (id: string) => void (await world.stop(id)) },
  });
  /** @returns the codes of the faults after this many looks, 10 s apart */
  const poll = async (times = 1) => {
    const { swarm, nodes } = world;
    for (let done = 0; done < times; done++)
      await tried.after(10_000, { swarm, addresses: ['a'], localState: { settings: { nodes } } });
    return tried.faults.map(({ code }) => code);
  };
  return { world, poll, actions: tried.actions };
}

test('a healthy manager writes to the Swarm every ten minutes, and when a manager goes or comes', async () => {
  const { world, poll } = manager('replicated');
  expect(await poll((30 * minuteMs) / 10_000)).toEqual([]);
  expect(world.tests).toBe(3);
  world.peers = { b: peer, c: { ...peer, manager: false } };
  await poll();
  world.peers = { b: peer, c: peer };
  await poll(5);
  expect(world.tests).toBe(5);
});

test.each([
  ['a worker', { swarm: { ...led, manager: false } }],
  ['a manager without a leader', { swarm: { ...led, problem: 'no leader' } }],
  ['the only manager', { nodes: ['a', 'b'] }],
])('%s makes no test', async (_, more) => {
  const { world, poll } = manager('missed', more);
  expect([await poll(10), world.tests]).toEqual([[], 0]);
});

test('a manager that misses changes says so at once, and leaves after the fourth', async () => {
  const { world, poll } = manager('missed');
  expect(await poll()).toEqual(['swarm-not-replicated']);
  await poll(2);
  expect(world.leaves).toBe(0);
  await poll();
  expect(world.leaves).toBe(1);
});

const withKrill = {
  containers: [
    { name: 'krill', id: 'exited', running: false },
    { name: 'krill', id: 'running', running: true },
  ],
};

test('its Krill gets a planned stop before it leaves', async () => {
  const { world, poll } = manager('missed', withKrill);
  const stops: object[] = [];
  world.stop = async (id) => stops.push({ id, leaves: world.leaves });
  await poll(4);
  expect([stops, world.leaves]).toEqual([[{ id: 'running', leaves: 0 }], 1]);
});

test('a Krill that cannot be stopped does not keep it in the Swarm', async () => {
  const { world, poll } = manager('missed', withKrill);
  world.stop = () => Promise.reject(new Error('docker stop has timed out'));
  await poll(4);
  expect(world.leaves).toBe(1);
});

test('it stays if another manager is lost while Krill stops', async () => {
  const { world, poll } = manager('missed', withKrill);
  world.stop = async () => (world.peers = { b: peer, c: { ...peer, seenMs: 60_000 } });
  expect([await poll(4), world.leaves]).toEqual([['swarm-not-replicated'], 0]);
});

test('a manager that was only slow stays', async () => {
  const { world, poll } = manager('missed');
  await poll(3);
  world.outcome = 'replicated';
  expect(await poll()).toEqual([]);
  world.outcome = 'missed';
  world.peers = { c: peer, b: peer };
  await poll(3);
  expect(world.leaves).toBe(0);
});

test('misses before an election do not count after it', async () => {
  const { world, poll } = manager('missed');
  await poll(3);
  world.swarm = { ...led, problem: 'no leader' as never };
  await poll();
  world.swarm = led;
  await poll(3);
  expect(world.leaves).toBe(0);
});

test.each([
  ['another manager is silent', { peers: { b: peer, c: { ...peer, seenMs: 60_000 } } }],
  ['another agent tells no status', { statuses: { b: {} } }],
  [
    'another manager misses changes, too',
    { statuses: { b: {}, c: { faults: [{ code: 'swarm-not-replicated' }] } } },
  ],
  ['it is degraded', { degraded: [{ about: ['a'] }] }],
  ['it is shut out', { statuses: { b: {}, c: { shutOut: { nodes: ['a'] } } } }],
])('a manager that misses changes stays if %s', async (_, more) => {
  const { world, poll } = manager('missed', more);
  expect([await poll(20), world.leaves]).toEqual([['swarm-not-replicated'], 0]);
});

test('a manager that misses changes stays during a pause', async () => {
  const { world, poll, actions } = manager('missed');
  Object.assign(actions, { permits: () => false });
  expect([await poll(20), world.leaves]).toEqual([['swarm-not-replicated'], 0]);
});

test('one refused update does not clear the fault', async () => {
  const { world, poll } = manager('missed');
  await poll();
  world.outcome = 'refused';
  expect(await poll()).toEqual(['swarm-not-replicated']);
});

test('a leader that keeps refusing changes is reported, and nobody leaves', async () => {
  const { world, poll } = manager('refused');
  expect(await poll(2)).toEqual([]);
  expect([await poll(10), world.leaves]).toEqual([['swarm-no-leader'], 0]);
  world.outcome = 'replicated';
  expect(await poll()).toEqual([]);
});
