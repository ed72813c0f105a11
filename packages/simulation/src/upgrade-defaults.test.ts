import { describe, expect, test } from '@jest/globals';
import {
  type ClusterSettings,
  defaultsVersion,
  type Fault,
  granularHealOption,
  hasTlsOptions,
  type Ip,
  minuteMs,
  onVolume,
  readableToAll,
  rootOnly,
  volumeName,
} from '@krillmanager/core';
import { repository } from '@krillmanager/krill-data/testing/sample-data';
import { addresses, crashAnywhere, formedWorld, freshWorld, release } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { type Init, initWith, krillmanager } from './run-command.ts';
import type { Conditions } from './simulated-machine.ts';

const nodes = addresses(3);
const [h1, h2, h3] = nodes as unknown as [Ip, Ip, Ip];
const apply = 'upgrade --defaults --yes';
const repositoryFile = `${onVolume.krillData}/pubd_objects/0/snapshot.json`;

const stored = (world: FakeWorld) =>
  world.at(h1).mount.tree?.json<ClusterSettings>(onVolume.settings);
const optionsOf = async (world: FakeWorld) =>
  (await world.at(h1).machine.pool.volume(volumeName))?.options ?? {};
const dryRun = (world: FakeWorld) => krillmanager(world, h1, 'upgrade --defaults --dry-run --json');
const kindsOf = ({ steps }: { steps: { kind: string }[] }) => steps.map(({ kind }) => kind);

async function faultsOf(world: FakeWorld): Promise<readonly string[]> {
  await world.settle();
  const { faults } = (await krillmanager(world, h2, 'status --json')).json;
  return faults.map(({ code }: Fault) => code);
}

/** As the first release has left it: without a version, TLS and the heal options. */
async function oldestWorld(init: Init = {}): Promise<FakeWorld> {
  const world = freshWorld({ nodes: 3 });
  await initWith(world, [h1], { more: { storage: { tls: false } } });
  const settings = JSON.stringify({ ...stored(world), defaultsVersion: undefined });
  await world.at(h1).files.write(onVolume.settings, settings, readableToAll);
  await initWith(world, nodes, init);
  await world.settle();
  return world;
}

/** All that the defaults decide about. */
const stateOf = async (world: FakeWorld) => ({
  version: stored(world)?.defaultsVersion,
  configuration: (await krillmanager(world, h1, 'config show --json')).json,
  options: await optionsOf(world),
  serving: await Promise.all(nodes.map((ip) => world.at(h1).files.read(onVolume.wanted(ip)))),
  tls: world.nodes.map(({ machine }) => machine.host.tls.isOn),
});

describe('before the step', () => {
  test('status has a fault, and every node stays ready', async () => {
    const world = await oldestWorld();
    const { code, stdout } = await krillmanager(world, h2, 'status');
    expect(code).toBe(1);
    expect(stdout).toContain('still has 14 defaults of an earlier release, and GlusterFS sends');
    expect(await faultsOf(world)).toEqual(['former-defaults']);
    for (const ip of nodes)
      expect((await world.portsAt(h1).agents.status(ip))?.serving.ready).toBe(true);
  });

  test('the fault is listed after an outage', async () => {
    const world = await oldestWorld();
    world.at(h3).machine.host.powerOff();
    expect(await faultsOf(world)).toEqual(['node-down', 'former-defaults']);
  });

  test('an upgrade asks nothing, succeeds, and names the step', async () => {
    const world = await oldestWorld();
    world.releases.set('next', { ...release, release: 'next' });
    expect((await krillmanager(world, h1, 'upgrade next')).code).toBe(0);
    expect(stored(world)?.release).toBe('next');
    const { stdout } = await krillmanager(world, h1, 'upgrade');
    expect(stdout).toMatch(/One step is left: .*"krillmanager upgrade --defaults".*\n$/);
    expect((await krillmanager(world, h1, 'upgrade --json')).json.formerDefaults).toHaveLength(14);
    expect((await dryRun(world)).json.formerDefaults).toHaveLength(14);
  });

  test('no other command applies a default', async () => {
    const world = await oldestWorld();
    const before = await stateOf(world);
    for (const line of ['init', 'upgrade', 'stop', 'start', `drain ${h3}`, `undrain ${h3}`]) {
      await krillmanager(world, h1, `${line} --yes`);
      await world.settle();
    }
    await krillmanager(world, h1, 'upgrade --defaults --dry-run');
    expect(await stateOf(world)).toEqual(before);
    expect(before).toMatchObject({ version: undefined, tls: [false, false, false] });
  });

  test('init keeps them on a server that has forgotten its cluster', async () => {
    const world = await formedWorld(1);
    const settings = JSON.stringify({ ...stored(world), defaultsVersion: 2 });
    await world.at(h1).files.write(onVolume.settings, settings, readableToAll);
    await krillmanager(world, h1, 'leave --force --yes');
    await expect(initWith(world, [h1])).rejects.toMatchObject({
      findings: [{ hint: expect.stringContaining('run the same command again') }],
    });
    await world.settle();
    await initWith(world, [h1]);
    expect(stored(world)?.defaultsVersion).toBe(2);
  });

  test('a recovery keeps the former defaults', async () => {
    const world = await oldestWorld();
    for (const ip of [h2, h3]) world.at(ip).machine.host.powerOff();
    await world.settle();
    await krillmanager(world, h1, 'recover --yes');
    expect(stored(world)?.nodes).toEqual([h1]);
    expect((await dryRun(world)).json.formerDefaults).toHaveLength(14);
  });
});

describe('upgrade --defaults', () => {
  test('lists the changes, and asks before the first one', async () => {
    const world = await oldestWorld();
    const before = await stateOf(world);
    const { stderr } = await krillmanager(world, h1, 'upgrade --defaults --dry-run');
    expect(stderr).toContain('serving.waitForKrillSeconds: from 0 to 120');
    await expect(krillmanager(world, h1, 'upgrade --defaults')).rejects.toMatchObject({
      exitCode: 3,
      message: expect.stringContaining('GlusterFS changes to TLS for good'),
    });
    expect(await stateOf(world)).toEqual(before);
  });

  test('changes NGINX before Krill, and to TLS last', async () => {
    expect(kindsOf((await dryRun(await oldestWorld())).json)).toEqual([
      ...['serving.roll', 'serving.roll', 'serving.roll'],
      ...['volume.set', 'volume.enableGranularHeal'],
      ...['krill.keepFormer', 'settings.publish', 'service.apply', 'krill.await'],
      ...['trust.set', 'tls.switch', 'krill.await'],
    ]);
  });

  test('makes the cluster equal to a new one, wherever it dies', async () => {
    const wanted = await stateOf(await formedWorld(3));
    const changes = await crashAnywhere({
      prepare: oldestWorld,
      command: (world, conditions) => krillmanager(world, h1, apply, conditions),
      check: async (world) => {
        expect(await faultsOf(world)).toEqual([]);
        expect(await stateOf(world)).toEqual(wanted);
        expect(await initWith(world, nodes)).toBe(0);
        expect((await krillmanager(world, h2, 'upgrade --defaults --json')).json.steps).toBe(0);
      },
    });
    expect(changes).toBeGreaterThan(15);
  });

  test('stores nothing but a version that 1.6.0 knows', async () => {
    const world = await oldestWorld();
    const before = stored(world);
    await krillmanager(world, h1, apply);
    expect(stored(world)).toEqual({ ...before, defaultsVersion: 7 });
    expect((await krillmanager(world, h1, 'status --json')).json).not.toHaveProperty(
      'configuration',
    );
    expect((await krillmanager(world, h1, 'upgrade')).stdout).not.toContain('--defaults');
  });

  test('leaves the change to TLS to no other command, if it is interrupted', async () => {
    const world = await oldestWorld();
    const interruptedAfter = kindsOf((await dryRun(world)).json).indexOf('tls.switch');
    await expect(krillmanager(world, h1, apply, { interruptedAfter })).rejects.toThrow(
      'interrupted',
    );
    await initWith(world, nodes);
    expect(stored(world)?.defaultsVersion).toBe(defaultsVersion);
    expect(hasTlsOptions(await optionsOf(world))).toBe(false);
    expect(await faultsOf(world)).toEqual(['former-defaults']);
  });

  test('is reported if it dies before Krill has the stored settings', async () => {
    const world = await oldestWorld({ more: { storage: { tls: false } } });
    const interruptedAfter = kindsOf((await dryRun(world)).json).indexOf('service.apply');
    await expect(krillmanager(world, h1, apply, { interruptedAfter })).rejects.toThrow(
      'interrupted',
    );
    expect(stored(world)?.defaultsVersion).toBe(defaultsVersion);
    for (let minute = 0; minute < 3; minute += 1) await world.pass(minuteMs);
    expect(await faultsOf(world)).toEqual(['init-unfinished']);
    await krillmanager(world, h1, 'restart krill');
    expect(await faultsOf(world)).toEqual([]);
  });

  test("keeps the operator's keys", async () => {
    const more = { storage: { tls: false, fastHeal: false }, serving: { waitForKrillSeconds: 7 } };
    const world = await oldestWorld({ more });
    const { json } = await krillmanager(world, h1, `${apply} --json`);
    expect(json.formerDefaults).toHaveLength(11);
    const state = await stateOf(world);
    expect(state).toMatchObject({ configuration: more, tls: [false, false, false] });
    expect(state.configuration.serving.stayCurrent).toBe(true);
    expect(state.options[granularHealOption]).toBeUndefined();
    expect(await faultsOf(world)).toEqual([]);
  });

  test('works on a stopped cluster, which stays stopped', async () => {
    const world = await oldestWorld();
    await krillmanager(world, h1, 'stop --yes');
    await krillmanager(world, h1, apply);
    expect(await faultsOf(world)).toEqual(['stopped']);
    expect(world.krillAt()).toBeUndefined();
  });

  test('brings the former defaults back if Krill does not start, before it changes to TLS', async () => {
    const world = await oldestWorld();
    const before = await stateOf(world);
    const replace: Conditions['replace'] = ({ agents, clock }) => ({
      agents: {
        ...agents,
        status: async (ip) => {
          const status = await agents.status(ip);
          if (status === null || stored(world)?.defaultsVersion !== defaultsVersion) return status;
          const krillRefusal = {
            because: 'it exits',
            todo: '',
            startOver: false,
            atMs: clock.now(),
          };
          return {
            ...status,
            krillRefusal,
            parts: status.parts.filter(({ name }) => name !== 'krill'),
          };
        },
      },
    });
    await expect(krillmanager(world, h1, apply, { replace })).rejects.toThrow(
      'runs with its former settings again',
    );
    expect(await stateOf(world)).toMatchObject({
      version: 1,
      serving: before.serving,
      tls: before.tls,
    });
    expect(await faultsOf(world)).toEqual(['former-defaults']);
  });
});

describe('overlong URIs', () => {
  const uriOf = (publisher: string, length: number, letter = 'a') =>
    `rsync://rsync.lab/repo/${publisher}/`.padEnd(length, letter);
  const overlong = [uriOf('alice', 951), uriOf('alice', 2048, 'b'), uriOf('bob', 951)];

  async function worldWithUris(init?: Init): Promise<FakeWorld> {
    const world = await oldestWorld(init);
    const objects = Object.fromEntries([uriOf('carol', 950), ...overlong].map((uri) => [uri, '']));
    world.at(h1).mount.tree?.put(repositoryFile, JSON.stringify(repository(objects)), rootOnly);
    return world;
  }

  test('are reported by publisher, before the question', async () => {
    const world = await worldWithUris();
    const { json, stderr } = await dryRun(world);
    expect(json.overlongUris).toEqual(overlong);
    expect(stderr).toContain('2 objects in rsync://rsync.lab/repo/alice/, such as aaa');
    expect(stderr).toContain('one object in rsync://rsync.lab/repo/bob/, such as aaa');
    expect(stderr).toContain('The cluster will remove them');
    await expect(krillmanager(world, h1, 'upgrade --defaults')).rejects.toThrow(
      '3 objects with an overlong URI',
    );
  });

  test('are said to stay if the operator has switched removals off', async () => {
    const krill = { mode: 'own', ca: 'ca', removeRefusedObjects: false } as const;
    expect((await dryRun(await worldWithUris({ krill }))).stderr).toContain('They stay');
  });

  test('that are not known stop the command', async () => {
    const world = await oldestWorld();
    world.at(h1).mount.tree?.put(repositoryFile, '{', rootOnly);
    await expect(krillmanager(world, h1, apply)).rejects.toThrow('repository cannot be read');
    expect(stored(world)?.defaultsVersion).toBeUndefined();
  });
});

describe('it changes nothing', () => {
  const next = { ...release, release: 'next' };
  const review = { isHarmless: false, losses: [], points: [], example: null, waiting: 1 };

  test.each<[string, (world: FakeWorld) => unknown]>([
    [`the agent of ${h3} does not answer`, (world) => world.at(h3).machine.host.powerOff()],
    [
      `${h3} is not upgraded to release next yet`,
      (world) => {
        for (const ip of [h1, h2]) world.at(ip).installation.present = next;
      },
    ],
    [
      `the services still run with release ${release.release}`,
      (world) => {
        for (const { installation } of world.nodes) installation.present = next;
      },
    ],
    [
      "an update is held, and today's defaults could end that hold",
      (world) => {
        world.krill.removal = { serial: 2, review };
        return world.pass(minuteMs);
      },
    ],
  ])('if %s', async (message, disturb) => {
    const world = await oldestWorld();
    await disturb(world);
    await world.settle();
    await expect(krillmanager(world, h1, apply)).rejects.toMatchObject({ findings: [{ message }] });
    expect(stored(world)?.defaultsVersion).toBeUndefined();
  });

  test.each(['next', '--rollback', `--without ${h3}`])('together with %s', async (words) => {
    const world = freshWorld({ nodes: 1 });
    await expect(krillmanager(world, h1, `${apply} ${words}`)).rejects.toMatchObject({
      exitCode: 2,
      message: expect.stringContaining('--defaults takes no file'),
    });
  });
});
