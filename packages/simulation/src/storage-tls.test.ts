import { describe, expect, test } from '@jest/globals';
import { type Ip, krillUid, onVolume, paths, volumeName } from '@krillmanager/core';
import { addresses, crashAnywhere, formedWorld, freshWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { type Init, initWith, krillmanager } from './run-command.ts';

const [h1, h2, h3, h4] = addresses(4) as unknown as [Ip, Ip, Ip, Ip];
const three = [h1, h2, h3] as const;
const tls = (isOn: boolean): Init => ({ more: { storage: { tls: isOn } } });

const talk = (world: FakeWorld, one: Ip, other: Ip): boolean =>
  world.at(one).machine.host.tls.talksTo(world.at(other).machine.host.tls);

const areOn = (world: FakeWorld, nodes: readonly Ip[] = three) =>
  nodes.map((ip) => world.at(ip).machine.host.tls.isOn);

const certificatesOf = (world: FakeWorld) =>
  Promise.all(three.map(async (ip) => (await world.factsAt(ip)).storageTls?.certificate));

const faultsOf = async (world: FakeWorld): Promise<readonly object[]> =>
  (await krillmanager(world, h1, 'status --json')).json.faults;

/** As an earlier release leaves it. */
async function plainWorld(): Promise<FakeWorld> {
  const world = freshWorld({ nodes: 4 });
  await initWith(world, three, tls(false));
  await initWith(world, three);
  await world.settle();
  return world;
}

async function expectEncrypted(world: FakeWorld): Promise<void> {
  expect(areOn(world)).toEqual([true, true, true]);
  expect(await world.at(h1).machine.pool.volume(volumeName)).toMatchObject({
    options: { 'server.ssl': 'on', 'client.ssl': 'on' },
  });
  expect([talk(world, h1, h2), talk(world, h2, h3), talk(world, h3, h1)]).toEqual([
    true,
    true,
    true,
  ]);
  expect(world.krillAt()).toBeDefined();
}

describe('a new cluster', () => {
  test('has TLS, and no key is on the volume', async () => {
    const world = await formedWorld(3, 1);
    await expectEncrypted(world);
    expect(talk(world, h1, h4)).toBe(false);
    expect(await faultsOf(world)).toEqual([]);
    const identity = await world.at(h2).local.read(`${paths.storageTls}/identity.pem`);
    const [key = ''] = identity?.split('\n') ?? [];
    const files = [...(world.at(h1).mount.tree?.files.values() ?? [])];
    expect(files.filter(({ content }) => content.includes(key))).toEqual([]);
  });

  test('refuses a removed node, even with its old key', async () => {
    const world = await formedWorld(4);
    const disk = new Map(world.at(h4).local.files);
    await initWith(world, three);
    for (const [path, file] of disk) world.at(h4).local.files.set(path, file);
    expect(three.map((ip) => talk(world, ip, h4))).toEqual([false, false, false]);
  });

  test('tells a node that was off of the servers that came meanwhile', async () => {
    const world = await formedWorld(3, 1);
    world.at(h3).machine.host.powerOff();
    await initWith(world, [...three, h4]);
    world.at(h3).machine.host.powerOn();
    expect(talk(world, h3, h4)).toBe(false);
    await world.settle();
    expect(talk(world, h3, h4)).toBe(true);
  });

  test('does not move a majority of the bricks to new servers while a node is off', async () => {
    const [h5, h6] = addresses(6).slice(4) as [Ip, Ip];
    const world = await formedWorld(4, 2);
    world.at(h4).machine.host.powerOff();
    await expect(initWith(world, [h1, h4, h5, h6])).rejects.toThrow('the servers are not ready');
    world.at(h4).machine.host.powerOn();
    await world.settle();
    await initWith(world, [h1, h4, h5, h6]);
    expect([talk(world, h4, h5), talk(world, h4, h6)]).toEqual([true, true]);
  });

  test("does not take a member's certificate from its facts", async () => {
    const world = await formedWorld(3, 1);
    const { storageTls: strangers } = await world.factsAt(h4);
    const replace: Init['replace'] = ({ agents }) => ({
      agents: {
        ...agents,
        facts: async (ip) => {
          const facts = await agents.facts(ip);
          const certificate = String(strangers?.certificate);
          return facts?.storageTls
            ? { ...facts, storageTls: { ...facts.storageTls, certificate } }
            : facts;
        },
      },
    });
    expect(await initWith(world, three, { replace })).toBe(0);
  });

  test('is not formed in clear because the master has certificates of its operator', async () => {
    const replace: Init['replace'] = ({ facts }) => ({
      facts: async (release) => {
        const { storageTls: _, ...others } = await facts(release);
        return { ...others, hasOwnGlusterTls: true };
      },
    });
    await expect(initWith(freshWorld({ nodes: 3 }), three, { replace })).rejects.toMatchObject({
      findings: [{ message: expect.stringContaining(`GlusterFS on ${h1} has certificates`) }],
    });
  });

  test('cannot switch TLS off', async () => {
    await expect(initWith(await formedWorld(3), three, tls(false))).rejects.toMatchObject({
      findings: [{ message: 'storage.tls is false, but the volume has TLS' }],
    });
  });
});

describe('a cluster without TLS', () => {
  test('stays so with a fault, also when it grows', async () => {
    const world = await plainWorld();
    expect(await faultsOf(world)).toMatchObject([
      { code: 'former-defaults', what: expect.stringContaining('in cleartext') },
    ]);
    await initWith(world, [...three, h4]);
    expect(areOn(world, [...three, h4])).toEqual([false, false, false, false]);
  });

  test('asks before it changes, and needs all nodes for that', async () => {
    const world = await plainWorld();
    const unasked = initWith(world, three, { ...tls(true), options: '--no-input' });
    await expect(unasked).rejects.toMatchObject({ exitCode: 3 });
    world.at(h3).machine.host.powerOff();
    await expect(initWith(world, three, tls(true))).rejects.toMatchObject({
      findings: [{ message: expect.stringContaining('all nodes have to change to TLS together') }],
    });
    expect(areOn(world)).toEqual([false, false, false]);
  });

  test('gets no new keys, because a thief could read them', async () => {
    await expect(krillmanager(await plainWorld(), h1, 'replace-keys --yes')).rejects.toMatchObject({
      findings: [{ hint: expect.stringContaining('set storage.tls to true') }],
    });
  });

  test("changes to TLS, though an agent restarts glusterd before glusterd's answer", async () => {
    const world = await plainWorld();
    const { pool } = world.at(h1).machine;
    const setOptions = pool.setOptions.bind(pool);
    pool.setOptions = async (...given) => {
      await setOptions(...given);
      throw new Error('gluster has exited without an answer');
    };
    await initWith(world, three, tls(true));
    await expectEncrypted(world);
  });

  test('changes to TLS wherever the command dies', async () => {
    const changes = await crashAnywhere({
      prepare: plainWorld,
      command: (world, conditions) => initWith(world, three, { ...tls(true), ...conditions }),
      check: async (world) => {
        await expectEncrypted(world);
        expect(await initWith(world, three, tls(true))).toBe(0);
      },
    });
    expect(changes).toBeGreaterThan(5);
  });
});

test('replace-keys leaves no old key in use, wherever it dies', async () => {
  const loginKey = `${onVolume.krillLogins}/main_key_v2`;
  let before: readonly unknown[] = [];
  const secretsOf = async (world: FakeWorld) => [
    ...(await certificatesOf(world)),
    ...[
      onVolume.tlsCaKey,
      onVolume.certificateKey,
      onVolume.krillKey,
      onVolume.krillToken,
      loginKey,
    ].map((path) => world.at(h1).mount.tree?.files.get(path)?.content),
  ];
  await crashAnywhere({
    prepare: async () => {
      const world = await formedWorld(3);
      const { files } = world.at(h1);
      await files.directory(onVolume.krillLogins, { mode: 0o700, uid: krillUid, gid: krillUid });
      await files.write(loginKey, 'stolen', { mode: 0o600, uid: krillUid, gid: krillUid });
      before = await secretsOf(world);
      return world;
    },
    command: (world, conditions) => krillmanager(world, h1, 'replace-keys --yes', conditions),
    check: async (world) => {
      await expectEncrypted(world);
      expect((await secretsOf(world)).filter((each) => before.includes(each))).toEqual([]);
      const trusted = await world.at(h2).local.read(`${paths.storageTls}/trusted.pem`);
      expect(trusted?.match(/BEGIN/g)).toHaveLength(3);
      expect(await initWith(world, three)).toBe(0);
    },
  });
});
