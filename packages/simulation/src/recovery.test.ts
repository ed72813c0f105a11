import { describe, expect, test } from '@jest/globals';
import { hostName, type Ip, type NodeErrors, onVolume } from '@krillmanager/core';
import { addresses, crashAnywhere, freshWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { seenFrom } from './listed-nodes.ts';
import { initWith, krillmanager } from './run-command.ts';
import type { Conditions } from './simulated-machine.ts';

const [h1, h2, h3, h4, h5] = addresses(5) as unknown as [Ip, Ip, Ip, Ip, Ip];

async function formed(nodes: readonly [Ip, ...Ip[]]): Promise<FakeWorld> {
  const world = freshWorld({ nodes: 5 });
  await initWith(world, nodes);
  return world;
}

const lose = (world: FakeWorld, lost: readonly Ip[]): void => {
  for (const ip of lost) world.at(ip).machine.host.powerOff();
};

const recover = (world: FakeWorld, conditions = {}) =>
  krillmanager(world, h1, 'recover --yes --json', conditions);

const epochAt = async (world: FakeWorld, ip: Ip) => (await world.factsAt(ip)).cluster?.epoch;

async function expectRecovered(world: FakeWorld, nodes: readonly Ip[]): Promise<void> {
  const { swarm, bricks, peers } = await seenFrom(world, h1);
  expect({ swarm, bricks, peers }).toEqual({
    swarm: nodes,
    bricks: nodes.map(hostName),
    peers: nodes.slice(1).map(hostName),
  });
  expect(world.krill.initialised).toBe(1);
  expect(world.at(h1).mount.tree?.json(onVolume.cluster)).toMatchObject({ epoch: 2 });
  for (const ip of nodes) expect(await epochAt(world, ip)).toBe(2);
}

describe('recover', () => {
  test('lets one of three servers go on alone, and init adds others', async () => {
    const world = await formed([h1, h2, h3]);
    lose(world, [h2, h3]);
    await world.settle();
    await recover(world);
    await expectRecovered(world, [h1]);
    await initWith(world, [h1, h4, h5]);
    await expectRecovered(world, [h1, h4, h5]);
  });

  test('takes the other survivors along, which get copies', async () => {
    const world = await formed([h1, h2, h3, h4, h5]);
    lose(world, [h2, h3]);
    await world.settle();
    await recover(world);
    await expectRecovered(world, [h1, h4, h5]);
  });

  test('can die anywhere', async () => {
    const changes = await crashAnywhere({
      prepare: async () => {
        const world = await formed([h1, h2, h3, h4]);
        lose(world, [h2, h3]);
        return world;
      },
      // After its last change, there is nothing left to recover.
      command: (world, conditions) =>
        recover(world, conditions).catch((error: NodeErrors) => {
          if (!String(error.findings).includes('nothing to recover')) throw error;
        }),
      check: (world) => expectRecovered(world, [h1, h4]),
    });
    expect(changes).toBeGreaterThan(20);
  });
});

test('a server that was lost and boots again stops serving, and says why', async () => {
  const world = await formed([h1, h2, h3]);
  lose(world, [h2, h3]);
  await recover(world);
  world.at(h2).machine.host.powerOn();
  await world.settle();
  expect(await world.at(h2).containers()).toEqual([]);
  expect((await world.at(h2).status())?.problems).toEqual([
    expect.stringContaining('the cluster removed this server'),
  ]);
});

test('recover expects a leader by the surviving managers, not by the nodes', async () => {
  const world = await formed([h1, h2, h3, h4, h5]);
  lose(world, [h2, h3]);
  const { clock } = world.cluster;
  const { swarm } = world.at(h1).machine;
  const membership = swarm.membership.bind(swarm);
  const noticedAtMs = clock.now() + 20_000;
  swarm.membership = async () => ({
    ...(await membership()),
    ...(clock.now() < noticedAtMs && { problem: null }),
  });
  await krillmanager(world, h1, 'recover --dry-run');
  expect(clock.now()).toBeGreaterThanOrEqual(noticedAtMs);
});

describe('with waiting slaves at the addresses of two nodes', () => {
  const allUp: Conditions = {
    replace: ({ network }) => ({ network: { ...network, reaches: async () => true } }),
  };

  async function answerAsSlaves(world: FakeWorld): Promise<void> {
    const blank = world.at(h5);
    const [facts, status] = [await blank.facts(), await blank.status()];
    for (const ip of [h2, h3]) {
      world.at(ip).impostor = {
        facts: async () => ({ ...facts, addresses: [ip] }),
        status: async () => status && { ...status, ip },
        peerReport: blank.peerReport,
      };
    }
    await world.settle();
  }

  test('recover lists them in its question, and takes them for lost', async () => {
    const world = await formed([h1, h2, h3]);
    lose(world, [h2, h3]);
    await answerAsSlaves(world);
    await expect(krillmanager(world, h1, 'recover --no-input', allUp)).rejects.toMatchObject({
      message: expect.stringMatching(/10.55.0.3 answers as a new server.*not authenticated/),
      exitCode: 3,
    });
    expect((await recover(world, allUp)).json).toMatchObject({ reinstalled: [h2, h3] });
    await expectRecovered(world, [h1]);
  });

  test.each(['init', 'init --dry-run'])('"%s" advises recover at once', async (line) => {
    const world = await formed([h1, h2, h3]);
    lose(world, [h2, h3]);
    await answerAsSlaves(world);
    const { clock } = world.cluster;
    // Without a leader, Docker takes longer to answer than a command waits for it.
    world.at(h1).machine.swarm.membership = async (timeoutMs = 5000) => {
      await clock.sleep(timeoutMs);
      throw new Error('no answer');
    };
    const startMs = clock.now();
    await expect(krillmanager(world, h1, line, allUp)).rejects.toMatchObject({
      message: expect.stringContaining(`${h2}, ${h3} are in no cluster`),
      hint: expect.stringContaining('krillmanager recover'),
    });
    expect(clock.now() - startMs).toBeLessThan(10_000);
  });

  test('recover refuses if a brick still runs there', async () => {
    const world = await formed([h1, h2, h3]);
    lose(world, [h2]);
    world.at(h3).agentActive = false;
    await answerAsSlaves(world);
    await expect(recover(world, allUp)).rejects.toMatchObject({
      findings: [{ message: expect.stringMatching(/^10.55.0.3 is not lost.*brick still runs/) }],
    });
  });
});
