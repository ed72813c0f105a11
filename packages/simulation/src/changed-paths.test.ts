import { describe, expect, test } from '@jest/globals';
import { errorText } from '@krillmanager/cli/render/report-error';
import {
  describeWrongPermissions,
  hasTlsOptions,
  type Ip,
  mebibyte,
  minuteMs,
  onVolume,
  ownedPaths,
  type PathProblem,
  paths,
  rowBelow,
  volumeName,
} from '@krillmanager/core';
import { addresses, crashAnywhere, formedWorld, release } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { initWith, krillmanager } from './run-command.ts';

const [h1, h2, h3, h4] = addresses(4) as unknown as [Ip, Ip, Ip, Ip];

const outputOf = (world: FakeWorld, line: string, ip = h1): Promise<string> =>
  krillmanager(world, ip, line).then(({ stdout, stderr }) => `${stdout}${stderr}`, errorText);

async function statusOf(world: FakeWorld, ip = h1) {
  await world.pass(minuteMs);
  await world.settle();
  return (await krillmanager(world, ip, 'status --json')).json;
}

test('all that init puts on the volume satisfies the table of paths', async () => {
  const { files, directories } = (await formedWorld(3)).at(h1).mount.tree ?? {};
  const entries = [
    ...[...(files ?? [])].map(([path, { access }]) => ({ path, access, isDirectory: false })),
    ...[...(directories ?? [])].map(([path, access]) => ({ path, access, isDirectory: true })),
  ];
  const verdicts = entries.flatMap(({ path: relativePath, access, isDirectory }) => {
    const path = `${paths.volume}/${relativePath}`;
    const tree = ownedPaths.findLast((row) => row.contents && path.startsWith(`${row.path}/`));
    const inTree = tree?.except?.includes(path)
      ? undefined
      : tree && rowBelow(tree, path, isDirectory);
    const row = ownedPaths.find((each) => each.path === path) ?? inTree;
    return row === undefined ? [] : { path, wrong: describeWrongPermissions(row, access) };
  });
  expect(verdicts.length).toBeGreaterThan(15);
  // The simulated Krill writes every file with one mode.
  expect(verdicts.filter(({ path, wrong }) => wrong && !path.includes('/rrdp/'))).toEqual([]);
});

const linked: PathProblem = { path: paths.state, kind: 'no-link', what: 'is a symbolic link' };
const immutable: PathProblem = { path: paths.hosts, kind: 'write', what: 'is immutable' };

test('a directory that became a link is a fault, stops init, and explains a dead agent', async () => {
  const world = await formedWorld(1);
  world.at(h1).pathProblems = [linked];
  expect((await statusOf(world)).faults).toMatchObject([{ code: 'path-unusable' }]);
  expect(await outputOf(world, 'init')).toMatch(/nothing was changed.*mount --bind/s);
  await world.portsAt(h1).units.disable('krillmanager-agent.service');
  expect(await outputOf(world, 'status')).toMatch(
    /its unit is stopped.*symbolic link.*mount --bind/s,
  );
});

test('an immutable /etc/hosts is a note, until a server is to join', async () => {
  const world = await formedWorld(3, 1);
  world.at(h2).pathProblems = [immutable];
  const { ok, nodes } = await statusOf(world);
  expect([ok, nodes[1].notes]).toEqual([
    true,
    expect.arrayContaining([expect.stringContaining('chattr -i /etc/hosts')]),
  ]);
  expect((await krillmanager(world, h1, 'init')).code).toBe(0);
  expect(await initWith(world, [h1, h2, h3, h4]).catch(errorText)).toMatch(
    /nothing was changed.*hosts on 10.55.0.2 is immutable/s,
  );
});

test('a step of leave that fails is named, without a stack trace', async () => {
  const world = await formedWorld(1);
  world.at(h1).names.assign = () => Promise.reject(new Error('EPERM: operation not permitted'));
  const output = await outputOf(world, 'leave --force --yes');
  expect(output).toMatch(/could not remove the names .*hosts: EPERM.*same command again/s);
  expect(output).not.toContain('unexpected');
});

test('a small disk for releases stops an upgrade, but neither init nor a rollback', async () => {
  const world = await formedWorld(3);
  world.releases.set('next', { ...release, release: 'next' });
  world.at(h2).releasesFreeBytes = 60 * mebibyte;
  expect(await outputOf(world, 'upgrade next --yes')).toMatch(
    /nothing was changed.*10.55.0.2 has only 60 MiB free for \/opt\/krillmanager/s,
  );
  expect((await krillmanager(world, h1, 'init')).code).toBe(0);
  world.at(h2).releasesFreeBytes = 600 * mebibyte;
  expect((await krillmanager(world, h1, 'upgrade next --yes')).code).toBe(0);
  world.at(h2).releasesFreeBytes = 60 * mebibyte;
  expect((await krillmanager(world, h1, 'upgrade --rollback --yes')).code).toBe(0);
});

describe('after a purge of GlusterFS', () => {
  async function purged(nodes: number): Promise<FakeWorld> {
    const world = await formedWorld(nodes);
    await world.at(h1).purgeGluster();
    await world.settle();
    return world;
  }

  async function expectRecovered(world: FakeWorld): Promise<void> {
    const { mount, machine } = world.at(h1);
    expect((await statusOf(world)).faults).toEqual([]);
    expect(world.krill.initialised).toBe(1);
    expect(mount.tree?.json(onVolume.cluster)).toMatchObject({ epoch: 2 });
    expect(hasTlsOptions((await machine.pool.volume(volumeName))?.options)).toBe(true);
  }

  test('status and init send a single server to recover, which keeps its data', async () => {
    const world = await purged(1);
    const { faults } = await statusOf(world);
    const remedy = expect.stringContaining('krillmanager recover');
    expect(faults[0]).toMatchObject({ code: 'volume-records-lost', todo: remedy });
    expect(JSON.stringify(faults)).not.toContain('cleartext');
    expect(await outputOf(world, 'init')).toEqual(remedy);
    await krillmanager(world, h1, 'recover --yes');
    await expectRecovered(world);
  });

  test('recover can die anywhere, and init never founds a cluster on the old brick', async () => {
    await crashAnywhere({
      prepare: () => purged(1),
      command: async (world, conditions) => {
        expect(await outputOf(world, 'init --dry-run --json')).not.toContain('cluster.found');
        await krillmanager(world, h1, 'recover --yes', conditions).catch((error: unknown) => {
          if (!errorText(error).includes('nothing to recover')) throw error;
        });
      },
      check: expectRecovered,
    });
  });

  test('one of three nodes gets no volume of its own, and can be added again', async () => {
    const world = await purged(3);
    const advice = 'krillmanager explain volume-records-lost';
    for (const command of ['status', 'init', 'init --slave-ips=none --yes', 'recover --yes'])
      expect([command, await outputOf(world, command)]).toEqual([
        command,
        expect.stringContaining(advice),
      ]);
    await krillmanager(world, h1, 'leave --force --yes');
    world.at(h1).ownBrick.lose();
    world.at(h1).awaitMaster();
    await world.settle();
    await initWith(world, [h2, h1, h3]);
    expect((await statusOf(world)).faults).toEqual([]);
  });
});
