import { rm } from 'node:fs/promises';
import { describe, expect, test } from '@jest/globals';
import type { CommandMachine } from '@krillmanager/cli';
import {
  type ClusterSettings,
  configurationJsonSchema,
  type Ip,
  onVolume,
  paths,
  readableToAll,
  rootOnly,
} from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { addresses, crashAnywhere, formedWorld, freshWorld, release } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { type Init, initWith, krillmanager } from './run-command.ts';

const nodes = addresses(3);
const [h1, h2, h3, h4] = addresses(4) as unknown as [Ip, Ip, Ip, Ip];
const own = { mode: 'own', ca: 'ca' } as const;
/** The simulated Docker refuses a path that its server does not have. */
const vendorFiles = '/opt/krillmanager/vendor';
const secretsFile = '/etc/krillmanager/secrets.toml';
const secret = (text: string): string => `[auth_openidconnect]\nclient_secret = "${text}"\n`;

const stored = (world: FakeWorld) =>
  world.at(h1).mount.tree?.json<ClusterSettings>(onVolume.krillSettings);
const onTheVolume = (world: FakeWorld, path: string) => world.at(h1).files.read(path);
const json = async (world: FakeWorld, line: string, ip = h1) =>
  (await krillmanager(world, ip, `${line} --json`)).json;

describe('the comparison with BGP', () => {
  test.each([
    [own, true],
    [{ ...own, bgp: false }, false],
    [{ mode: 'testbed', cas: 1, roas: 1 } as const, false],
  ])('in a new cluster with %j is %s', async (krill, isOn) => {
    const world = freshWorld({ nodes: 1 });
    await initWith(world, [h1], { krill });
    expect((await json(world, 'config show')).krill.bgp).toBe(isOn);
    expect(await json(world, 'status')).toMatchObject({ ok: true, notes: [] });
    expect(await json(world, 'status')).not.toHaveProperty('configuration');
  });

  test('stays off in a cluster of an earlier release, unless the operator sets it', async () => {
    const world = await formedWorld(3);
    const earlier = JSON.stringify({ ...stored(world), defaultsVersion: undefined });
    for (const path of [onVolume.settings, onVolume.krillSettings]) {
      await world.at(h1).files.write(path, earlier, readableToAll);
    }
    await initWith(world, nodes);
    await world.settle();
    expect((await json(world, 'config show')).krill.bgp).toBe(false);
    await initWith(world, nodes, { krill: { ...own, bgp: true } });
    expect((await json(world, 'config show')).krill.bgp).toBe(true);
  });
});

describe('a trial', () => {
  const krill = { ...own, settings: { timing_publish_next_hours: 72 }, files: [vendorFiles] };

  test.each<[string, Init, Partial<CommandMachine>]>([
    ['Krill', { krill }, { tryKrill: async (ip) => (ip === h3 ? 'no library' : null) }],
    ['nginx', { more: { nginx: { server: 'x;' } } }, { tryServing: async () => 'unknown' }],
    ['rsyncd', { more: { rsync: { extra: 'x' } } }, { tryServing: async () => 'unknown' }],
  ])('that %s fails changes no service', async (name, wanted, ports) => {
    const world = await formedWorld(3);
    const before = [stored(world), await onTheVolume(world, onVolume.wanted(h1))];
    await expect(initWith(world, nodes, { ...wanted, replace: () => ports })).rejects.toMatchObject(
      {
        exitCode: 2,
        message: expect.stringMatching(`^${name} `),
      },
    );
    expect([stored(world), await onTheVolume(world, onVolume.wanted(h1))]).toEqual(before);
    expect(await onTheVolume(world, onVolume.trialOrder)).toBeNull();
  });

  test('takes place on each node that has not had one, if Krill needs its files', async () => {
    const world = await formedWorld(3, 1);
    const tried = async (list: readonly [Ip, ...Ip[]], wanted: Init) => {
      const asked: Ip[] = [];
      const tryKrill = async (ip: Ip) => (asked.push(ip) > 0 ? null : '');
      await initWith(world, list, { ...wanted, replace: () => ({ tryKrill }) });
      return asked;
    };
    expect(await tried(nodes, { krill: { ...krill, files: [] } })).toEqual([h1]);
    expect(await tried(nodes, { krill })).toEqual(nodes);
    expect(await tried(nodes, { krill })).toEqual([]);
    expect(await tried(addresses(4), { krill })).toEqual([h1, h4]);
  });

  test('of a new cluster is repeated until it passes', async () => {
    const world = freshWorld({ nodes: 1 });
    const wanted = { krill: { ...krill, files: [] } };
    const replace = () => ({ tryKrill: async () => 'unknown field' });
    for (const _ of [1, 2]) {
      await expect(initWith(world, [h1], { ...wanted, replace })).rejects.toThrow('unknown field');
    }
    await initWith(world, [h1], wanted);
    expect(world.krill.initialised).toBe(1);
  });
});

describe('secret settings', () => {
  const krill = { ...own, secretsFile };
  async function prepare(): Promise<FakeWorld> {
    const world = await formedWorld(3);
    await world.at(h1).local.write(secretsFile, secret('hidden-1'), rootOnly);
    await initWith(world, nodes, { krill });
    await world.at(h1).local.write(secretsFile, secret('hidden-2'), rootOnly);
    return world;
  }

  test('are in no output, restart Krill if they change, and need their file on one server only', async () => {
    const world = await prepare();
    for (const line of ['init --dry-run', 'config show', 'config check', 'init', 'status']) {
      const { stdout, stderr } = await krillmanager(world, h1, `${line} --json`);
      expect(stdout + stderr).not.toContain('hidden');
    }
    expect(stored(world)?.restarts).toEqual({ krill: 2 });
    expect((await json(world, 'init', h2)).steps).toBe(0);
    expect(await onTheVolume(world, onVolume.krillSecrets)).toBe(secret('hidden-2'));
    await initWith(world, nodes);
    expect(await onTheVolume(world, onVolume.krillSecrets)).toBeNull();
  });

  test.each([
    ['client_secret = hidden', 'secrets.toml:1:17 is not valid TOML'],
    ['admin_token = "hidden"', 'admin_token belongs to the cluster'],
    ['timing_publish_next_hours = 72', 'is no secret'],
  ])('%s is refused', async (text, message) => {
    const world = await prepare();
    await world.at(h1).local.write(secretsFile, text, rootOnly);
    const error = await krillmanager(world, h1, 'config check').catch(String);
    expect(error).toContain(message);
    expect(error).not.toContain('hidden');
  });

  /** The supervisor refuses a Krill that has the second secret. */
  const replace = ({ agents, files, clock }: CommandMachine): Partial<CommandMachine> => ({
    agents: {
      ...agents,
      status: async (ip) => {
        const status = await agents.status(ip);
        if (!status || (await files.read(onVolume.krillSecrets)) !== secret('hidden-2'))
          return status;
        const krillRefusal = { because: 'it ends', todo: '', startOver: false, atMs: clock.now() };
        return {
          ...status,
          krillRefusal,
          parts: status.parts.filter(({ name }) => name !== 'krill'),
        };
      },
    },
  });

  test('with which Krill does not start give way to the former ones, wherever init dies', async () => {
    const changes = await crashAnywhere({
      prepare,
      command: (world, conditions) =>
        initWith(world, nodes, { ...conditions, krill: { ...krill, bgp: false }, replace }).then(
          () => Promise.reject(new Error('init has succeeded')),
          (error: Error) => expect(error.message).toContain('runs with its former settings again'),
        ),
      check: async (world) => {
        expect(stored(world)?.krill).toEqual(krill);
        expect(await onTheVolume(world, onVolume.krillSecrets)).toBe(secret('hidden-1'));
        expect(await onTheVolume(world, onVolume.krillFormer)).toBeNull();
      },
    });
    expect(changes).toBeGreaterThan(10);
  });
});

test('upgrade --rollback names the settings that the earlier release would ignore', async () => {
  const world = await formedWorld(3);
  const { nginx: _, ...properties } = configurationJsonSchema().properties ?? {};
  world.releases.set(release.release, { ...release, schema: { properties } });
  world.releases.set('next', { ...release, release: 'next' });
  await krillmanager(world, h1, 'upgrade next');
  await initWith(world, nodes, { more: { nginx: { server: 'add_header A b;' } } });
  for (const line of ['upgrade --rollback', `upgrade --dry-run ${release.release}`]) {
    await expect(krillmanager(world, h2, line)).rejects.toMatchObject({
      exitCode: 2,
      findings: [{ message: expect.stringMatching(/would ignore them: nginx.server$/) }],
    });
  }
  expect(world.at(h1).installation.present.release).toBe('next');
  await initWith(world, nodes);
  await krillmanager(world, h2, 'upgrade --rollback');
  expect(world.at(h1).installation.present.release).toBe(release.release);
});

test('the URIs are in the summary and the status, and cannot change', async () => {
  const world = freshWorld({ nodes: 1 });
  const uris = { rrdpPath: '/', rrdpPort: 3000, rsyncModule: 'rpki' };
  await initWith(world, [h1], { more: { uris } });
  const [rrdp, rsync] = ['https://rrdp.lab:3000/notification.xml', 'rsync://rsync.lab/rpki/'];
  expect((await json(world, 'status')).uris).toMatchObject({ rrdp, rsync });
  expect((await krillmanager(world, h1, 'init')).stdout).toContain(rrdp);
  await expect(initWith(world, [h1])).rejects.toMatchObject({
    findings: Object.keys(uris).map((key) => ({ message: expect.stringContaining(`uris.${key}`) })),
  });
});

test('backup says what it cannot contain', async () => {
  const world = await formedWorld(1);
  const signers = [
    { name: 'Safe', type: 'PKCS#11' },
    { name: 'Disk', type: 'OpenSSL' },
  ];
  await initWith(world, [h1], { krill: { ...own, settings: { signers }, files: [vendorFiles] } });
  const directory = temporaryDirectory();
  const { stderr } = await krillmanager(world, h1, `backup ${directory}`);
  await rm(directory, { recursive: true });
  expect(stderr.match(/cannot contain .*/g)).toEqual([
    expect.stringContaining('the keys in the HSM "Safe"'),
    expect.stringContaining(vendorFiles),
  ]);
});

test('backup takes a new remote before the agent has seen it', async () => {
  const world = await formedWorld(1);
  const { local } = world.at(h1);
  const file = `${paths.local}/settings.json`;
  const remembered = await local.read(file);
  await initWith(world, [h1], { more: { backup: { remote: 'vault:' } } });
  await local.write(file, remembered ?? '', readableToAll);
  const { stdout } = await krillmanager(world, h1, 'backup --dry-run');
  expect(stdout).toContain('and copy it to vault:');
});

test('status --quiet prints only if something is wrong', async () => {
  const world = await formedWorld(3);
  const quiet = () => krillmanager(world, h1, 'status --quiet');
  expect(await quiet()).toMatchObject({ code: 0, stdout: '', stderr: '' });
  world.at(h3).machine.host.powerOff();
  expect(await quiet()).toMatchObject({ code: 1, stdout: expect.stringContaining('[node-down]') });
});
