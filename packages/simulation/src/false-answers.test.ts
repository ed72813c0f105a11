import { describe, expect, test } from '@jest/globals';
import { swarmRejoin } from '@krillmanager/agent/logic';
import { type Ip, type NodeStatus, onVolume, paths, rootOnly } from '@krillmanager/core';
import { localStore } from '@krillmanager/host';
import { addresses, formedWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { krillmanager } from './run-command.ts';

const nodes = addresses(3);
const [h1, h2, h3] = nodes as unknown as [Ip, Ip, Ip];

const statusOf = async (world: FakeWorld, ip: Ip) => (await world.at(ip).status()) as NodeStatus;
const codesAt = async (world: FakeWorld, ip: Ip) =>
  (await statusOf(world, ip)).faults?.map(({ code }) => code);
const isKrillBlocked = (world: FakeWorld, ip: Ip) => world.at(ip).local.exists(paths.krillBlocked);

describe('another account answers in place of a stopped agent', () => {
  async function withImpostor() {
    const world = await formedWorld(3);
    const node = world.at(h3);
    const [status, facts] = [await statusOf(world, h3), await node.facts()];
    const cluster = { id: status.cluster?.id ?? '', epoch: 2 };
    node.agentActive = false;
    node.impostor = {
      status: async () => ({ ...status, cluster, nodes: [h3] }),
      facts: async () => ({
        ...facts,
        cluster: null,
        swarm: { clusterId: null, state: 'inactive' },
      }),
      peerReport: { ...node.peerReport, cluster },
    };
    return world;
  }

  test('its higher epoch stops neither serving nor Krill, and is reported', async () => {
    const world = await withImpostor();
    await world.settle();
    for (const ip of [h1, h2]) {
      expect(await statusOf(world, ip)).toMatchObject({
        serving: { ready: true },
        swarm: 'manager',
      });
      expect(isKrillBlocked(world, ip)).toBe(false);
      expect(await codesAt(world, ip)).toContain('node-unverified');
    }
  });

  test('init does not take it for a new server', async () => {
    const { json } = await krillmanager(await withImpostor(), h1, 'init --dry-run --json');
    expect(json).toEqual({ version: 1, steps: [] });
  });
});

describe('two servers return after recover', () => {
  async function returned(tlsCa: string) {
    const world = await formedWorld(3);
    for (const ip of [h2, h3]) world.at(ip).machine.host.powerOff();
    await krillmanager(world, h1, 'recover --yes --json');
    world.at(h1).tlsCa = tlsCa;
    for (const ip of [h2, h3]) world.at(ip).machine.host.powerOn();
    await world.settle();
    return world;
  }

  test('they run nothing, and keep their files until leave', async () => {
    const world = await returned('first');
    for (const ip of [h2, h3]) {
      const hasFiles = () =>
        [paths.serving, paths.publish].map((path) => world.at(ip).local.exists(path));
      expect(await world.at(ip).containers()).toEqual([]);
      expect(hasFiles()).toEqual([true, true]);
      await krillmanager(world, ip, 'leave --yes');
      expect(hasFiles()).toEqual([false, false]);
    }
  });

  test('init there does not bring them back', async () => {
    const world = await returned('first');
    await expect(krillmanager(world, h2, `--slave=1 --master=${h1} init`)).rejects.toThrow(
      'former cluster',
    );
    await krillmanager(world, h2, '--slave=1 init');
    await world.settle();
    expect(await codesAt(world, h2)).toEqual(['node-removed']);
  });

  test('after replace-keys they keep serving, with a fault, and Krill may not start', async () => {
    const world = await returned('second');
    for (const ip of [h2, h3]) {
      expect((await statusOf(world, ip)).serving.ready).toBe(true);
      expect(await codesAt(world, ip)).toContain('node-doubted');
      expect(isKrillBlocked(world, ip)).toBe(true);
    }
  });
});

describe('a node has stopped serving, although the cluster lists it', () => {
  async function stopped() {
    const world = await formedWorld(3);
    const { machine, mount, local } = world.at(h3);
    const cluster = (await statusOf(world, h3)).cluster ?? { id: '', epoch: 1 };
    for (const { name } of await machine.containers.list()) await machine.containers.remove(name);
    await machine.swarm.leave();
    await mount.unmount();
    await localStore(local).suspend({ cluster, nodes });
    return { world, cluster };
  }

  /** The leader's duties need heartbeats, which are not simulated. */
  async function expectTakenBack(world: FakeWorld) {
    const { machine, files } = world.at(h1);
    const volumeLock = (command: string) => world.lock('volume', h1, command);
    const leader = swarmRejoin(
      { swarm: machine.swarm, volume: files, volumeLock },
      () => undefined,
    );
    await world.settle();
    while ((await files.list(onVolume.requests)).length > 0) {
      await leader.advance(h3, h1, nodes, 0);
      await world.settle();
    }
    expect((await krillmanager(world, h1, 'init --dry-run --json')).json).toMatchObject({
      steps: [],
    });
    expect(await statusOf(world, h3)).toMatchObject({
      nodes,
      serving: { ready: true },
      swarm: 'manager',
    });
  }

  test('init takes it back', async () => {
    const { world } = await stopped();
    await krillmanager(world, h1, 'init');
    await expectTakenBack(world);
  });

  test('if release 1.2.0 has deleted its files, init on that node comes first, and it joins anew', async () => {
    const { world, cluster } = await stopped();
    const { local } = world.at(h3);
    for (const path of [paths.local, paths.serving, paths.publish]) await local.remove(path);
    await local.write(
      `${paths.local}/left.json`,
      JSON.stringify({ cluster: cluster.id, outlived: true }),
      rootOnly,
    );
    await expect(krillmanager(world, h1, 'init')).rejects.toMatchObject({
      findings: [{ hint: expect.stringContaining('--slave=1 init') }],
    });
    const { joinSecret } = (await krillmanager(world, h3, '--slave=1 init --json')).json;
    await world.at(h1).local.write('/root/secret', joinSecret, rootOnly);
    await krillmanager(world, h1, 'init --yes --join-secret-file=/root/secret');
    await expectTakenBack(world);
  });
});
