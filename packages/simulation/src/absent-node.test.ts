import { describe, expect, test } from '@jest/globals';
import { type Ip, krillLabel, onVolume, paths, rootOnly } from '@krillmanager/core';
import { addresses, crashAnywhere, formedWorld, release } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { initWith, krillmanager } from './run-command.ts';
import type { Conditions } from './simulated-machine.ts';

const nodes = addresses(3);
const [h1, h2, h3] = nodes as unknown as [Ip, Ip, Ip];
const former = release.release;
const newSetting = { more: { rsync: { maxConnections: 123 } } };

async function prepare(): Promise<FakeWorld> {
  const world = await formedWorld(3);
  world.releases.set('next', { ...release, release: 'next' });
  world.releases.set('broken', { ...release, release: 'broken', problem: 'NGINX does not start' });
  return world;
}

async function switchOff(world: FakeWorld): Promise<FakeWorld> {
  world.at(h3).machine.host.powerOff();
  await world.settle();
  return world;
}

async function switchOn(world: FakeWorld): Promise<void> {
  world.at(h3).machine.host.powerOn();
  await world.settle();
}

async function upgradedWithout(): Promise<FakeWorld> {
  const world = await switchOff(await prepare());
  await krillmanager(world, h1, `upgrade next --without ${h3}`);
  return world;
}

const installed = ({ nodes: all }: FakeWorld) =>
  all.map(({ installation }) => installation.present.release);

const assignment = (world: FakeWorld, ip: Ip) => world.at(h1).files.read(onVolume.wanted(ip));

const servingHashes = (world: FakeWorld) =>
  Promise.all(nodes.map(async (ip) => (await world.at(ip).agent.load()).serving?.hash));

const labelledNodes = async (world: FakeWorld) =>
  (await world.at(h1).machine.swarm.nodes())
    .filter(({ labels }) => krillLabel in labels)
    .map(({ address }) => address);

const faultsIn = async (world: FakeWorld) =>
  (await krillmanager(world, h1, 'status --json')).json.faults;

async function expectUniform(world: FakeWorld, wanted: string): Promise<void> {
  expect(installed(world)).toEqual([wanted, wanted, wanted]);
  expect(new Set(await servingHashes(world)).size).toBe(1);
  expect(await labelledNodes(world)).toHaveLength(3);
  expect(await faultsIn(world)).toEqual([]);
  expect((await krillmanager(world, h2, 'upgrade --json')).json.steps).toBe(0);
}

/** The node's serving stack fails once it has changed with release `next`. @returns the repair */
async function breakNextServices(world: FakeWorld, ip: Ip): Promise<() => void> {
  const node = world.at(ip);
  const statusOf = node.status.bind(node);
  const formerHash = (await statusOf())?.serving.hash;
  node.status = async () => {
    const status = await statusOf();
    if (status?.release !== 'next' || status.serving.hash === formerHash) return status;
    return { ...status, serving: { ...status.serving, healthy: false } };
  };
  return () => {
    node.status = statusOf;
  };
}

/** Runs an upgrade whose services fail, and that is interrupted before its rollback. */
async function interruptUpgrade(world: FakeWorld, line: string): Promise<void> {
  const replace: Conditions['replace'] = (machine) => ({
    installed: {
      ...machine.installed,
      run: (argv) => machine.installed.run(argv).then(() => null),
    },
  });
  await expect(krillmanager(world, h1, line, { replace })).rejects.toThrow('not followed');
  expect(world.at(h1).mount.tree?.json(onVolume.settings)).toMatchObject({ release: 'next' });
}

const refusal = (message: string, hint = '') => ({
  findings: [{ message: expect.stringContaining(message), hint: expect.stringContaining(hint) }],
});

describe('upgrade beside a dead node', () => {
  test('refuses unless the node is named, and says how', async () => {
    const world = await switchOff(await prepare());
    await expect(krillmanager(world, h1, 'upgrade next')).rejects.toMatchObject(
      refusal(`the agent of ${h3} does not answer`, `--without ${h3}`),
    );
  });

  test('leaves its assignment alone, also in later commands, and keeps Krill off it', async () => {
    const world = await switchOff(await prepare());
    const before = await assignment(world, h3);
    await krillmanager(world, h1, `upgrade next --without ${h3}`);
    expect((await krillmanager(world, h1, 'upgrade')).stdout).toContain(`except on ${h3}`);
    expect((await krillmanager(world, h1, 'upgrade --json')).json.leftOut).toEqual([h3]);
    expect(installed(world)).toEqual(['next', 'next', former]);
    await initWith(world, nodes, newSetting);
    for (const line of ['restart nginx', 'stop --yes', 'start', `undrain ${h3}`])
      await krillmanager(world, h1, line);
    expect(await assignment(world, h3)).toBe(before);
    expect(await labelledNodes(world)).toEqual([h1, h2]);
    expect(await initWith(world, nodes, newSetting)).toBe(0);
  });

  test('the node returns with its containers, and status gives the command', async () => {
    const world = await upgradedWithout();
    const hash = (await servingHashes(world))[2];
    await switchOn(world);
    expect((await world.at(h3).status())?.serving).toEqual({ hash, healthy: true, ready: true });
    expect(await faultsIn(world)).toMatchObject([
      { code: 'release-differs', node: h3, todo: expect.stringContaining('upgrade FILE') },
    ]);
    await krillmanager(world, h1, 'upgrade next');
    await expectUniform(world, 'next');
  });

  test('if the release then fails on that node, the others keep it', async () => {
    const world = await upgradedWithout();
    await switchOn(world);
    world.releases.set('next', { ...release, release: 'next', problem: 'its disk is too small' });
    await expect(krillmanager(world, h1, 'upgrade next')).rejects.toThrow('disk is too small');
    expect(installed(world)).toEqual(['next', 'next', former]);
  });

  test('if its services then fail, the others keep the release, also in a second run', async () => {
    const world = await upgradedWithout();
    await switchOn(world);
    const repair = await breakNextServices(world, h3);
    for (const _run of [1, 2]) {
      await expect(krillmanager(world, h1, 'upgrade next')).rejects.toThrow('services do not work');
      expect(installed(world)).toEqual(['next', 'next', 'next']);
    }
    repair();
    await krillmanager(world, h1, 'upgrade next');
    await expectUniform(world, 'next');
  });

  test('if only init can repair that node, the refusal says how to get there', async () => {
    const world = await upgradedWithout();
    await switchOn(world);
    const statusOf = world.at(h3).status.bind(world.at(h3));
    world.at(h3).status = async () => {
      const status = await statusOf();
      return status && { ...status, storage: 'down' };
    };
    await expect(krillmanager(world, h1, 'upgrade next')).rejects.toMatchObject(
      refusal(`${h3} is unhealthy`, 'install the release there by hand'),
    );
  });

  test('its return in the middle of the upgrade rolls nothing back', async () => {
    const world = await switchOff(await prepare());
    const replace: Conditions['replace'] = (machine) => ({
      installed: {
        ...machine.installed,
        run: (argv) => switchOn(world).then(() => machine.installed.run(argv)),
      },
    });
    await expect(
      krillmanager(world, h1, `upgrade next --without ${h3}`, { replace }),
    ).rejects.toMatchObject({ message: expect.stringContaining(`${h3} has returned`) });
    expect(installed(world)).toEqual(['next', 'next', former]);
    await krillmanager(world, h1, 'upgrade next');
    await expectUniform(world, 'next');
  });

  test('a new server at its address gets the present release', async () => {
    const world = await upgradedWithout();
    world.at(h3).installation.present = { ...release, release: 'next' };
    await world.at(h3).replaceMachine();
    await initWith(world, nodes);
    await expectUniform(world, 'next');
  });

  test('a release that does not work is rolled back without it', async () => {
    const world = await switchOff(await prepare());
    await expect(krillmanager(world, h1, `upgrade broken --without ${h3}`)).rejects.toThrow(
      'NGINX does not start',
    );
    await switchOn(world);
    await expectUniform(world, former);
  });

  test('it can die anywhere', async () => {
    await crashAnywhere({
      prepare: async () => switchOff(await prepare()),
      command: (world, conditions) =>
        krillmanager(world, h1, `upgrade next --without ${h3}`, conditions),
      check: async (world) => {
        expect(installed(world)).toEqual(['next', 'next', former]);
        expect(await assignment(world, h2)).toContain('/next/');
        expect(await assignment(world, h3)).not.toContain('/next/');
        expect(await labelledNodes(world)).toEqual([h1, h2]);
      },
    });
  });
});

test.each([h1, h3])('an interrupted upgrade still rolls back if %s fails with it', async (ip) => {
  const world = await prepare();
  await breakNextServices(world, ip);
  await interruptUpgrade(world, 'upgrade next');
  await expect(krillmanager(world, h1, 'upgrade next')).rejects.toThrow('does not work here');
  await expectUniform(world, former);
});

test('undrain lets Krill run on a node while others already have the next package', async () => {
  const world = await prepare();
  await krillmanager(world, h1, `drain ${h3}`);
  world.at(h1).installation.present = { ...release, release: 'next' };
  await krillmanager(world, h1, `undrain ${h3}`);
  expect(await labelledNodes(world)).toEqual(nodes);
});

describe('upgrade --without refuses', () => {
  test('a Krill that would convert the data', async () => {
    const world = await switchOff(await prepare());
    world.releases.set('newer', { ...release, release: 'newer', krillVersion: '0.17.0' });
    await expect(
      krillmanager(world, h1, `upgrade --yes newer --without ${h3}`),
    ).rejects.toMatchObject({ exitCode: 2, message: expect.stringContaining('convert') });
    expect(installed(world)).toEqual([former, former, former]);
  });

  test('a node that works', async () => {
    await expect(
      krillmanager(await prepare(), h1, `upgrade next --without ${h3}`),
    ).rejects.toMatchObject(refusal(`${h3} answers`));
  });

  test.each([
    [`next --without ${h1}`, 'is this server'],
    ['next --without 10.55.0.9', 'is not a node'],
    ['next --without h3', 'h3'],
    [`--without ${h3}`, 'needs a file or --rollback'],
  ])('"%s"', async (words, message) => {
    await expect(krillmanager(await prepare(), h1, `upgrade ${words}`)).rejects.toMatchObject({
      exitCode: 2,
      message: expect.stringContaining(message),
    });
  });
});

describe('upgrade --rollback', () => {
  test('leaves out a dead node, which follows after its return', async () => {
    const world = await prepare();
    await krillmanager(world, h1, 'upgrade next');
    await switchOff(world);
    await krillmanager(world, h1, `upgrade --rollback --without ${h3}`);
    await switchOn(world);
    expect(installed(world)).toEqual([former, former, 'next']);
    expect(await faultsIn(world)).toMatchObject([
      { code: 'release-differs', node: h3, todo: expect.stringContaining('upgrade --rollback') },
    ]);
    await krillmanager(world, h1, 'upgrade --rollback');
    await expectUniform(world, former);
  });

  test.each(['dead', 'back'])('undoes an upgrade whose left-out node is %s', async (state) => {
    const world = await upgradedWithout();
    if (state === 'back') await switchOn(world);
    await krillmanager(world, h1, `upgrade --rollback --without ${h3}`);
    if (state === 'dead') await switchOn(world);
    await expectUniform(world, former);
  });

  test('a node keeps its containers if another release has assigned it others', async () => {
    const world = await prepare();
    const [hash] = await servingHashes(world);
    const { spec } = JSON.parse((await assignment(world, h3)) ?? '');
    const record = JSON.stringify({ hash: 'other', release: 'other', spec });
    await world.at(h1).files.write(onVolume.wanted(h3), record, rootOnly);
    await world.settle();
    expect((await servingHashes(world))[2]).toBe(hash);
  });
});

describe('beside a node that is shut out', () => {
  /** Its agent answers, but its mount reaches only its own brick. @returns its readmission */
  async function shutOut(world: FakeWorld): Promise<() => Promise<void>> {
    const { mount } = world.at(h3);
    Object.defineProperty(mount, 'tree', { value: null, configurable: true });
    for (const node of world.nodes) {
      const statusOf = node.status.bind(node);
      node.status = async () => {
        const status = await statusOf();
        const isOut = Object.hasOwn(mount, 'tree');
        return status && isOut ? { ...status, shutOut: { kind: 'node', nodes: [h3] } } : status;
      };
    }
    await world.settle();
    return async () => {
      Reflect.deleteProperty(mount, 'tree');
      await world.settle();
    };
  }

  test('init does all its steps, and the node follows after its readmission', async () => {
    const world = await prepare();
    const [before] = await servingHashes(world);
    const readmit = await shutOut(world);
    await initWith(world, nodes, newSetting);
    const [after] = await servingHashes(world);
    expect(after).not.toBe(before);
    expect(await servingHashes(world)).toEqual([after, after, before]);
    expect(await world.at(h1).files.read(onVolume.configuration)).toContain('123');
    expect(await initWith(world, nodes, newSetting)).toBe(0);
    expect(await faultsIn(world)).not.toContainEqual(
      expect.objectContaining({ code: 'init-unfinished' }),
    );
    await readmit();
    await expectUniform(world, former);
  });

  test('init also goes on if the node is shut out after the plan was made', async () => {
    const world = await prepare();
    const [before] = await servingHashes(world);
    let readmit: (() => Promise<void>) | undefined;
    const replace: Conditions['replace'] = ({ files }) => ({
      files: {
        ...files,
        write: async (path, ...rest) => {
          if (path === onVolume.settings) readmit ??= await shutOut(world);
          return files.write(path, ...rest);
        },
      },
    });
    await initWith(world, nodes, { ...newSetting, replace });
    const [after] = await servingHashes(world);
    expect(after).not.toBe(before);
    expect(await servingHashes(world)).toEqual([after, after, before]);
    expect(await world.at(h1).files.read(onVolume.configuration)).toContain('123');
    await readmit?.();
    await expectUniform(world, former);
  });

  test('restart does not wait for it', async () => {
    const world = await prepare();
    await shutOut(world);
    expect((await krillmanager(world, h1, 'restart nginx')).code).toBe(0);
  });

  test('upgrade can leave it out', async () => {
    const world = await prepare();
    const readmit = await shutOut(world);
    await expect(krillmanager(world, h1, 'upgrade next')).rejects.toMatchObject(
      refusal(`${h3} is shut out`, `--without ${h3}`),
    );
    await krillmanager(world, h1, `upgrade next --without ${h3}`);
    await readmit();
    await krillmanager(world, h1, 'upgrade next');
    await expectUniform(world, 'next');
  });

  test('an interrupted upgrade that leaves it out still rolls back', async () => {
    const world = await prepare();
    const current = 'between';
    world.releases.set(current, { ...release, release: current });
    await krillmanager(world, h1, `upgrade ${current}`);
    await shutOut(world);
    await breakNextServices(world, h2);
    const line = `upgrade next --without ${h3}`;
    await interruptUpgrade(world, line);
    await expect(krillmanager(world, h1, line)).rejects.toThrow('does not work here');
    expect(installed(world)).toEqual([current, current, current]);
  });

  test('it gets a new HTTPS certificate from the others', async () => {
    const world = await prepare();
    const pairAt = (ip: Ip) =>
      Promise.all(
        ['pem', 'key'].map((type) =>
          world.at(ip).local.read(`${paths.serving}/tls/server.${type}`),
        ),
      );
    const before = await pairAt(h3);
    await shutOut(world);
    await world.at(h1).files.remove(onVolume.certificate);
    await initWith(world, nodes);
    await world.settle();
    expect(await pairAt(h1)).not.toEqual(before);
    expect(await pairAt(h3)).toEqual(await pairAt(h1));
  });
});
