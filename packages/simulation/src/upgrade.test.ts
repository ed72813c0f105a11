import { expect, test } from '@jest/globals';
import { type Ip, onVolume, paths, rootOnly } from '@krillmanager/core';
import { addresses, crashAnywhere, formedWorld, release } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { krillmanager } from './run-command.ts';
import type { Conditions } from './simulated-machine.ts';

const [h1, h2] = addresses(3) as unknown as [Ip, Ip];

async function prepare(): Promise<FakeWorld> {
  const world = await formedWorld(3);
  world.releases.set('next', { ...release, release: 'next' });
  world.releases.set('broken', { ...release, release: 'broken', problem: 'NGINX does not start' });
  return world;
}

async function requireRelease(world: FakeWorld, wanted: string): Promise<void> {
  const installed = world.nodes.map(({ installation }) => installation.present.release);
  expect(installed).toEqual([wanted, wanted, wanted]);
  expect(world.at(h1).mount.tree?.json(onVolume.settings)).toMatchObject({ release: wanted });
  expect(await world.at(h1).files.list(onVolume.releases)).toEqual([]);
  expect((await krillmanager(world, h2, 'upgrade --json')).json.steps).toBe(0);
}

const backups = (world: FakeWorld) => world.at(h1).local.list(paths.backups);

const planOf = async (world: FakeWorld, line: string): Promise<readonly string[]> =>
  (await krillmanager(world, h1, `${line} --dry-run --json`)).json.steps.map(
    ({ kind }: { kind: string }) => kind,
  );

test('upgrade makes a backup and installs the release, and --rollback goes back', async () => {
  const world = await prepare();
  const changes = ['release.change', 'release.change', 'release.change'];
  const all = ['backup.make', 'release.stage', ...changes, 'release.clear'];
  expect(await planOf(world, 'upgrade next')).toEqual(all);
  expect(await backups(world)).toEqual([]);
  await krillmanager(world, h1, 'upgrade next');
  expect(await backups(world)).toHaveLength(1);
  await requireRelease(world, 'next');
  expect(await planOf(world, 'upgrade next')).toEqual([]);
  expect(await planOf(world, 'upgrade --rollback')).toEqual(changes);
  await krillmanager(world, h1, 'upgrade --rollback');
  await requireRelease(world, release.release);
});

test('it changes no server without its own backup', async () => {
  const world = await prepare();
  world.locks.set('backup', { host: 'other', pid: 1, command: 'backup', sinceMs: 0 });
  await expect(krillmanager(world, h1, 'upgrade next')).rejects.toThrow('another backup');
  await requireRelease(world, release.release);
});

test('a release that does not work goes by itself', async () => {
  const world = await prepare();
  await expect(krillmanager(world, h1, 'upgrade broken')).rejects.toThrow('NGINX does not start');
  await requireRelease(world, release.release);
});

/** The agent of h2 misses this many requests, once all nodes have the release and the archive is gone. */
function silentAtTheEnd(world: FakeWorld, requests: number): Conditions {
  let missed = 0;
  const isInstalled = async () =>
    world.nodes.every(({ installation }) => installation.present.release === 'next') &&
    (await world.at(h1).files.list(onVolume.releases)).length === 0;
  return {
    replace: ({ agents }) => ({
      agents: {
        ...agents,
        status: async (ip) => {
          if (ip !== h2 || missed >= requests || !(await isInstalled())) return agents.status(ip);
          missed += 1;
          return null;
        },
      },
    }),
  };
}

test('a busy agent does not fail an upgrade that has worked', async () => {
  const world = await prepare();
  await krillmanager(world, h1, 'upgrade next', silentAtTheEnd(world, 3));
  await requireRelease(world, 'next');
});

test('an agent that stays silent is named, and the next run finishes', async () => {
  const world = await prepare();
  const silent = silentAtTheEnd(world, Number.POSITIVE_INFINITY);
  await expect(krillmanager(world, h1, 'upgrade next', silent)).rejects.toMatchObject({
    exitCode: 5,
    message: `the agent does not answer on ${h2}, so the remaining steps are unknown`,
  });
  await krillmanager(world, h1, 'upgrade next');
  await requireRelease(world, 'next');
});

test('the free space is checked on a node whose agent answers late', async () => {
  const world = await prepare();
  const disks = [{ path: '/var', freeBytes: 2 ** 29, totalBytes: 2 ** 40 }];
  let requests = 0;
  const isAway = (ip: Ip): boolean => ip === h2 && requests < 4;
  const late: Conditions = {
    replace: ({ agents }) => ({
      agents: {
        ...agents,
        status: async (ip) => {
          if (ip === h2) requests += 1;
          return isAway(ip) ? null : agents.status(ip);
        },
        facts: async (ip) => {
          const facts = isAway(ip) ? null : await agents.facts(ip);
          return facts && ip === h2 ? { ...facts, disks } : facts;
        },
      },
    }),
  };
  await expect(krillmanager(world, h1, 'upgrade next', late)).rejects.toThrow('are not ready');
  await requireRelease(world, release.release);
});

test('another Krill gets a question and a backup, also by package', async () => {
  const world = await prepare();
  const newer = { ...release, release: 'newer', krillVersion: '0.17.0' };
  world.releases.set('newer', newer);
  const asks = { exitCode: 3, message: expect.stringContaining('Another version of Krill') };
  await expect(krillmanager(world, h1, 'upgrade newer')).rejects.toMatchObject(asks);
  for (const { installation } of world.nodes) installation.present = newer;
  await expect(krillmanager(world, h1, 'init')).rejects.toThrow('has Krill 0.17.0, and the data');
  await expect(krillmanager(world, h1, 'upgrade')).rejects.toMatchObject(asks);
  expect(await backups(world)).toEqual([]);
  await krillmanager(world, h1, 'upgrade --yes');
  expect(await backups(world)).toHaveLength(1);
});

test('a Krill that fails its trial changes nothing, also by package', async () => {
  const world = await prepare();
  const failsTrial = 'auditing it: CA main is missing';
  const newer = { ...release, release: 'newer', krillVersion: '0.17.0', failsTrial };
  world.releases.set('newer', newer);
  await expect(krillmanager(world, h1, 'upgrade --yes newer')).rejects.toThrow(failsTrial);
  await requireRelease(world, release.release);
  for (const { installation } of world.nodes) installation.present = newer;
  await expect(krillmanager(world, h1, 'upgrade --yes')).rejects.toThrow(failsTrial);
  expect(await backups(world)).toEqual([]);
});

test('there is no automatic rollback to data that was converted', async () => {
  const world = await prepare();
  const problem = 'NGINX does not start';
  world.releases.set('newer', { ...release, release: 'newer', krillVersion: '0.17.0', problem });
  const version = `${onVolume.krillData}/properties/main/snapshot.json`;
  world.at(h1).mount.tree?.put(version, '{"krill_version":"0.17.0"}', rootOnly);
  await expect(krillmanager(world, h1, 'upgrade --yes newer')).rejects.toThrow('has converted');
});

test('it can die anywhere', async () => {
  const changes = await crashAnywhere({
    prepare,
    command: (world, conditions) => krillmanager(world, h1, 'upgrade next', conditions),
    check: async (world) => {
      expect(await backups(world)).toHaveLength(1);
      await requireRelease(world, 'next');
    },
  });
  expect(changes).toBeGreaterThan(10);
});
