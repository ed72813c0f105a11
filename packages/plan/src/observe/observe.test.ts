import { describe, expect, test } from '@jest/globals';
import type { Ip, Ports, SwarmMembership } from '@krillmanager/core';
import { factsOf, h1, h2, h3 } from '@krillmanager/core/testing/three-nodes';
import { formed, peer } from '../testing/observations.ts';
import { observe } from './observe.ts';

interface Scene {
  readonly nodes: readonly Ip[];
  readonly answersAt: number;
  readonly pool?: object;
  /** The addresses of the server that answers at the third node's address. */
  readonly addresses?: readonly Ip[];
}

/** A cluster of three, known only from its pool. The third node answers at the given attempt. */
async function poll({ nodes, answersAt, pool, addresses = [h3] }: Scene) {
  const timeouts: (number | undefined)[] = [];
  const facts = async (ip: Ip, timeoutMs?: number) => {
    if (ip === h3) timeouts.push(timeoutMs);
    return ip === h3 && timeouts.length < answersAt
      ? null
      : factsOf(ip, ip === h3 ? { addresses } : {});
  };
  const ports = {
    swarm: { membership: async () => ({ ...formed.swarm, manager: false }) },
    mount: { state: async () => ({ mounted: false, answering: false, sinceMs: 0 }) },
    units: { isActive: async () => true },
    names: { named: async () => [] },
    storageTls: { trust: async () => null },
    pool: {
      peers: async () => [h2, h3].map(peer),
      volume: async () => formed.volume,
      onlineBricks: async () => Promise.reject(new Error('glusterd is busy')),
      ...pool,
    },
    agents: { facts, plainFacts: async () => null, status: async () => null },
    clock: { now: () => 0, sleep: async () => undefined },
  } as unknown as Ports;
  const ownFacts = async () => factsOf(h1);
  return { timeouts, seen: await observe({ ports, self: h1, nodes, ownFacts }) };
}

describe('a node that will be removed', () => {
  test('is asked three times, and has time to answer', async () => {
    const { seen, timeouts } = await poll({ nodes: [h1, h2], answersAt: 3 });
    expect(seen.facts.has(h3)).toBe(true);
    expect(timeouts).toEqual([10_000, 10_000, 10_000]);
  });

  test('that does not answer in this time counts as silent', async () => {
    const { seen } = await poll({ nodes: [h1, h2], answersAt: 4 });
    expect(seen.facts.has(h3)).toBe(false);
  });

  test('counts as silent if another server answers at its address', async () => {
    const { seen } = await poll({ nodes: [h1, h2], answersAt: 1, addresses: [h2, h3] });
    expect(seen.facts.has(h3)).toBe(false);
  });
});

const leaderless = { ...formed.swarm, clusterId: null, leader: false, problem: 'no leader' };

function lookAtSwarm(memberships: SwarmMembership[], services: () => Promise<readonly []>) {
  const ports = {
    swarm: {
      membership: async () => memberships.shift(),
      nodes: async () => formed.swarmNodes,
      services,
    },
    mount: { state: async () => ({ mounted: false, answering: false, sinceMs: 0 }) },
    units: { isActive: async () => true },
    names: { named: async () => [] },
    storageTls: { trust: async () => null },
    pool: { peers: async () => [], volume: async () => null },
    agents: { facts: async () => null, status: async () => null },
    clock: { now: () => 0 },
  } as unknown as Ports;
  return observe({ ports, self: h1, nodes: [h1], ownFacts: async () => factsOf(h1) });
}

test('notices a Swarm leader that is elected during the observation', async () => {
  const seen = await lookAtSwarm([leaderless, formed.swarm], async () => []);
  expect(seen).toMatchObject({ swarm: formed.swarm, swarmNodes: formed.swarmNodes });
});

test('suggests recover if the Swarm has no leader', async () => {
  const looked = lookAtSwarm([leaderless], () => Promise.reject(new Error('no answer')));
  await expect(looked).rejects.toMatchObject({
    message: 'the Docker Swarm does not answer: no leader',
    hint: expect.stringContaining('krillmanager recover'),
  });
});

test('if glusterd does not list the running bricks, everything else is still read', async () => {
  const { seen } = await poll({ nodes: [h1, h2, h3], answersAt: 1 });
  expect(seen).toMatchObject({ online: null, volume: formed.volume });
});

test('before a removal, a busy glusterd is asked again for the running bricks', async () => {
  let asked = 0;
  const onlineBricks = async () =>
    ++asked < 3 ? Promise.reject(new Error('busy')) : formed.online;
  const { seen } = await poll({ nodes: [h1, h2], answersAt: 1, pool: { onlineBricks } });
  expect(seen.online).toHaveLength(3);
});

test('if glusterd does not answer, all other sources are still read', async () => {
  const down = async () => Promise.reject(new Error('no answer'));
  const { seen } = await poll({
    nodes: [h1, h2, h3],
    answersAt: 1,
    pool: { peers: down, volume: down },
  });
  expect(seen).toMatchObject({ peers: [], volume: null });
  expect(seen.facts.get(h1)?.gluster).toBeNull();
  expect([...seen.facts.keys()]).toEqual([h1, h2, h3]);
});
