import { describe, expect, test } from '@jest/globals';
import { type KrillSettings, onVolume } from '@krillmanager/core';
import { counts, crashPoints } from '@krillmanager/testkit/counts';
import * as fc from 'fast-check';
import {
  addresses,
  type Crash,
  freshWorld,
  initOnce,
  runUntilCrash,
  type Trouble,
} from './crash-scenarios.ts';
import { type Crossing, changes } from './crossing.ts';
import { fits } from './fake-certificates.ts';
import type { FakeWorld } from './fake-world.ts';
import { snapshot } from './snapshot.ts';

const [master] = addresses(1);
const own: KrillSettings = { mode: 'own', ca: 'ca' };
const modes: readonly KrillSettings[] = [
  own,
  { mode: 'third-party', ca: 'ca' },
  { mode: 'testbed', cas: 1, roas: 1 },
];

/** The result of a run without faults. */
async function undisturbed(request: Pick<Crash, 'nodes' | 'krill'>): Promise<string> {
  const world = freshWorld(request);
  await initOnce(world, request);
  await world.settle();
  return snapshot(world, master);
}

const containerIds = async (world: FakeWorld) =>
  Promise.all(world.nodes.map(async (node) => (await node.containers()).map(({ id }) => id)));

/** Runs `init` once more and returns what it and the agents did. */
async function initAgain(world: FakeWorld, request: Pick<Crash, 'nodes' | 'krill'>) {
  const changed: string[] = [];
  const crossing: Crossing = (call, through) => {
    if (changes(call)) changed.push(call);
    return through();
  };
  const done = await initOnce(world, request, { crossing });
  await world.pass(1000);
  const busy = world.nodes.map(({ agent }) => agent.action?.do).filter((doing) => doing !== 'rest');
  return { done, changed, busy };
}

const atRest = { done: 0, changed: [], busy: [] };

describe.each([1, 3, 4, 5])('init on %i fresh servers', (nodes) => {
  test.each(modes)('forms the cluster, with Krill in mode $mode', async (krill) => {
    const world = freshWorld({ nodes });
    await initOnce(world, { nodes, krill });
    expect(world.krill.initialised).toBe(1);
    await world.settle();
    expect(await initAgain(world, { nodes, krill })).toEqual(atRest);
  });
});

const read = (world: FakeWorld, path: string) => world.at(master).mount.tree?.files.get(path);
const serialOf = (world: FakeWorld, path: string) => read(world, path)?.content ?? '';

/** Files that must match must come from the same run. */
function requireWhole(world: FakeWorld): void {
  const tlsCa = serialOf(world, onVolume.tlsCa);
  const pairs = [
    [onVolume.certificate, onVolume.certificateKey],
    [onVolume.krillCertificate, onVolume.krillKey],
  ] as const;
  for (const [certificate, key] of pairs) {
    expect(fits(serialOf(world, certificate), serialOf(world, key), tlsCa)).toBe(true);
  }
  expect(read(world, onVolume.joinMaterial)).toBeUndefined();
  expect(read(world, onVolume.krillPermit)).toBeUndefined();
  expect(world.krill.initialised).toBe(1);
}

describe('init on a formed cluster', () => {
  const request = { nodes: 3, krill: own };
  const formed = async () => {
    const world = freshWorld(request);
    await initOnce(world, request);
    await world.settle();
    const tree = world.at(master).mount.tree;
    if (tree === null) throw new Error('the volume is not mounted');
    return { world, tree };
  };

  test("makes a token for Krill's administrator when the last one is lost", async () => {
    const { world, tree } = await formed();
    const before = serialOf(world, onVolume.krillToken);
    tree.remove(onVolume.krillToken);
    await initAgain(world, request);
    expect(serialOf(world, onVolume.krillToken)).toHaveLength(before.length);
    expect(await initAgain(world, request)).toEqual(atRest);
  });

  test('gives Krill its settings again when they are lost', async () => {
    const { world, tree } = await formed();
    const before = tree.json(onVolume.krillSettings);
    tree.remove(onVolume.krillSettings);
    await initAgain(world, request);
    expect(tree.json(onVolume.krillSettings)).toEqual(before);
    expect(await initAgain(world, request)).toEqual(atRest);
  });

  test.each([
    ["Krill's data", []],
    ['all that belongs to Krill, without its sentinel', [onVolume.krillSentinel]],
  ])('certifies a Krill when another cluster had %s', async (_what, removed) => {
    const { world, tree } = await formed();
    tree.put(onVolume.krillCertificate, foreignCertificate, rootOnly);
    for (const path of removed) tree.remove(path);
    await initAgain(world, request);
    expect(tree.json(onVolume.krillSentinel)).toEqual(tree.json(onVolume.cluster));
    requireWhole(world);
    expect(await initAgain(world, request)).toEqual(atRest);
  });
});

const rootOnly = { mode: 0o600, uid: 0, gid: 0 };
const foreignCertificate = JSON.stringify({ names: [], notAfterMs: 0, serial: 0, issuer: -1 });

const death = fc.record({
  dies: fc.constantFrom('before', 'after'),
  change: fc.integer({ min: 1, max: 60 }),
});
const interruption = fc.record({ interruptedAfter: fc.integer({ min: 0, max: 40 }) });

const trouble: fc.Arbitrary<Trouble> = fc.record({
  end: fc.oneof({ weight: 4, arbitrary: death }, { weight: 1, arbitrary: interruption }),
  restMs: fc.constantFrom(0, 10, 1000, 60_000),
  reboots: fc.option(fc.integer({ min: 0, max: 4 })),
});

const fate: fc.Arbitrary<Crash> = fc.record({
  nodes: fc.integer({ min: 3, max: 5 }),
  krill: fc.constantFrom(...modes),
  troubles: fc.array(trouble, { minLength: 1, maxLength: 5 }),
  agentsActEvery: fc.integer({ min: 1, max: 50 }),
  agentDeaths: fc.array(fc.integer({ min: 1, max: 500 }), { maxLength: 30 }),
});

const ends = new Map<string, Promise<string>>();

function undisturbedEnd(request: Pick<Crash, 'nodes' | 'krill'>): Promise<string> {
  const key = `${request.nodes} ${request.krill.mode}`;
  const found = ends.get(key) ?? undisturbed(request);
  ends.set(key, found);
  return found;
}

/** Runs `init` with all faults, then once without, then once more. */
async function requireSameEnd(lot: Crash): Promise<void> {
  const world = freshWorld(lot);
  await runUntilCrash(world, lot);
  await initOnce(world, lot);
  requireWhole(world);
  await world.settle();
  const [before, ids] = [await snapshot(world, master), await containerIds(world)];
  expect(before).toBe(await undisturbedEnd(lot));
  expect(await initAgain(world, lot)).toEqual(atRest);
  expect(await containerIds(world)).toEqual(ids);
  expect(await snapshot(world, master)).toBe(before);
}

describe('init that dies comes to the same end when it is run again, and then changes nothing', () => {
  const request = { nodes: 3, krill: own };

  test('after any single change', async () => {
    const calls: string[] = [];
    const crossing: Crossing = (call, through) => {
      if (changes(call)) calls.push(call);
      return through();
    };
    await initOnce(freshWorld(request), request, { crossing });
    expect(calls.length).toBeGreaterThan(40);
    for (const change of crashPoints(1, calls.length)) {
      const end = { dies: 'after', change } as const;
      const troubles = [{ end, restMs: 0, reboots: null }];
      await requireSameEnd({ ...request, troubles, agentsActEvery: 1000, agentDeaths: [] });
    }
  });

  test('anywhere, any number of times, with agents that die and nodes that lose their power', async () => {
    await fc.assert(fc.property(fate, requireSameEnd), {
      seed: 1,
      numRuns: counts.randomCrashes,
    });
  });
});

test('a worker that joins while init looks is not taken for another Swarm’s', async () => {
  const ends = [
    { dies: 'after', change: 20 },
    { dies: 'before', change: 1 },
  ] as const;
  const troubles = ends.map((end) => ({ end, restMs: 0, reboots: null }));
  await requireSameEnd({ nodes: 3, krill: own, troubles, agentsActEvery: 23, agentDeaths: [] });
});

test('a permit that Krill uses while init looks is not given again', async () => {
  const request = { nodes: 3, krill: own };
  for (let at = 1; at <= 20; at += 1) {
    const world = freshWorld(request);
    // Interrupted after the step that creates Krill's service. So Krill is still starting when the
    // next run looks at the volume.
    const troubles = [{ end: { interruptedAfter: 26 }, restMs: 0, reboots: null }];
    await runUntilCrash(world, { ...request, troubles, agentsActEvery: 1000, agentDeaths: [] });
    let reads = 0;
    await initOnce(world, request, {
      crossing: async (call, through) => {
        const answer = await through();
        if (call === 'files.read') reads += 1;
        if (call === 'files.read' && reads === at) await world.pass(2000);
        return answer;
      },
    });
    requireWhole(world);
  }
});
