import { describe, expect, jest, test } from '@jest/globals';
import { errorText } from '@krillmanager/cli/render/report-error';
import type { Ip, ServiceName } from '@krillmanager/core';
import { dayMs, inNoSwarm, minuteMs, paths, rootOnly } from '@krillmanager/core';
import { addresses, formedWorld, freshWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { initWith, krillmanager } from './run-command.ts';
import type { SimulatedNode } from './simulated-node.ts';

const [h1, h2, h3] = addresses(3) as unknown as [Ip, Ip, Ip];

async function statusAfter(world: FakeWorld, ms = 0) {
  await world.pass(ms);
  await world.settle();
  const { ok, faults, nodes } = (await krillmanager(world, h1, 'status --json')).json;
  return { ok, faults, notes: nodes.flatMap(({ notes }: { notes: string[] }) => notes).join() };
}

const outputOf = (world: FakeWorld, line: string): Promise<string> =>
  krillmanager(world, h1, line).then(({ stderr }) => stderr, errorText);

async function changeResolver({ local, machine }: SimulatedNode, resolvConf: string) {
  const [krill] = await machine.containers.singletons();
  await local.write(
    `/var/lib/docker/containers/${krill?.id}/resolv.conf`,
    'nameserver 192.0.2.1\n',
    rootOnly,
  );
  await local.write('/etc/resolv.conf', resolvConf, rootOnly);
}

async function changeHosts({ local, machine }: SimulatedNode, before: string, after: string) {
  const [krill] = await machine.containers.singletons();
  await local.write(`/var/lib/docker/containers/${krill?.id}/hosts`, before, rootOnly);
  await local.write('/etc/hosts', after, rootOnly);
}

test.each<[string, (world: FakeWorld) => unknown]>([
  [
    'since its start: moved.example, added.example, removed.example',
    (world) =>
      changeHosts(
        world.at(world.krillAt() as Ip),
        '192.0.2.1 same.example moved.example removed.example',
        '192.0.2.1 same.example\n192.0.2.2 moved.example added.example',
      ),
  ],
  [
    'krill still uses the DNS resolver 192.0.2.1',
    (world) =>
      changeResolver(
        world.at(world.krillAt() as Ip),
        '#nameserver 192.0.2.1\nnameserver 192.0.2.2',
      ),
  ],
  [
    'has autolock',
    (world) => Object.assign(world.at(h1).machine.swarm, { hasAutolock: async () => true }),
  ],
  [
    `cannot reach ${h3}`,
    (world) =>
      Object.assign(world.at(h2), { routes: [{ network: `${h3}/32`, device: 'docker0' }] }),
  ],
  ['has 1024 MiB of memory', (world) => Object.assign(world.at(h2), { memoryBytes: 2 ** 30 })],
])('status and init both say "%s", and the cluster stays healthy', async (text, change) => {
  const world = await formedWorld(3);
  await change(world);
  expect(await statusAfter(world, 5 * minuteMs)).toMatchObject({
    ok: true,
    notes: expect.stringContaining(text),
  });
  expect(await outputOf(world, 'init --dry-run')).toContain(text);
});

test('an arbiter with too little memory for Krill is accepted with a warning', async () => {
  const world = freshWorld({ nodes: 3 });
  world.at(h3).memoryBytes = 2 ** 30;
  await initWith(world, [h1, h2, h3], { more: { storage: { arbiter: h3 } } });
  const warning = expect.stringContaining('has 1024 MiB of memory');
  expect(await statusAfter(world)).toMatchObject({ ok: true, notes: warning });
  expect(await outputOf(world, 'init --dry-run')).toEqual(warning);
});

test('a node whose memory has shrunk does not keep init from a repair', async () => {
  const world = await formedWorld(1);
  world.at(h1).memoryBytes = 2 ** 30;
  expect((await krillmanager(world, h1, 'init')).code).toBe(0);
});

test.each([
  ['a further resolver', 'nameserver 192.0.2.2\nnameserver 192.0.2.1', '{}'],
  ['a resolv.conf that is just being written', '', '{}'],
  ["Docker's own resolver", 'nameserver 192.0.2.2', '{"dns": ["192.0.2.1"]}'],
])('%s is not reported', async (_what, resolvConf, daemonJson) => {
  const world = await formedWorld(1);
  await world.at(h1).local.write(paths.dockerConfiguration, daemonJson, rootOnly);
  await changeResolver(world.at(h1), resolvConf);
  expect((await statusAfter(world)).notes).not.toContain('resolver');
});

test('a new node, a comment or another order in /etc/hosts is not reported', async () => {
  const world = await formedWorld(1);
  const after = '10.0.0.9 km-10-0-0-9\n192.0.2.1\tB.example a.example # c.example';
  await changeHosts(world.at(h1), '192.0.2.1 a.example b.example', after);
  expect((await statusAfter(world)).notes).not.toContain('/etc/hosts');
});

test.each([1, 3])('status and commands name the remedy for a locked Swarm of %i', async (size) => {
  const world = await formedWorld(size);
  world.at(h1).machine.swarm.membership = async () => ({ ...inNoSwarm, state: 'locked' });
  expect((await statusAfter(world)).faults).toMatchObject([{ code: 'swarm-locked' }]);
  for (const line of ['init --dry-run', 'start'])
    expect(await outputOf(world, line)).toContain('"docker swarm unlock"');
});

test('status reports a node that is outside the Swarm', async () => {
  const world = await formedWorld(3);
  const { swarm } = world.at(h2).machine;
  swarm.join = async () => undefined;
  await swarm.leave();
  expect(await statusAfter(world, 10_000)).toMatchObject({
    ok: false,
    faults: [{ code: 'swarm-fails', nodes: [h2] }],
  });
});

test('status advises init if the Swarm is gone, and init brings Krill back', async () => {
  const world = await formedWorld(1);
  await world.at(h1).machine.swarm.leave();
  expect((await statusAfter(world)).faults).toMatchObject([
    { todo: expect.stringContaining('"krillmanager init"') },
  ]);
  await krillmanager(world, h1, 'init --yes');
  expect((await statusAfter(world)).faults).toEqual([]);
});

test.each([
  ['nginx', 80],
  ['rsyncd', 873],
])('a node is not ready while another program has the port of %s', async (service, port) => {
  const world = await formedWorld(3);
  const node = world.at(h2);
  const { containers } = node.machine;
  const all = await containers.list();
  const crashing = all.map((each) => ({ ...each, running: each.name !== service }));
  const list = jest.spyOn(containers, 'list').mockResolvedValue(crashing);
  node.foreignPorts = [22, 80, 873];
  const text = `another program listens on port ${port} of`;
  expect((await statusAfter(world)).faults).toMatchObject([
    { node: h2, what: expect.stringContaining(text) },
  ]);
  expect((await node.status())?.serving.ready).toBe(false);
  expect(await outputOf(world, 'init')).toContain(text);
  list.mockRestore();
  expect((await statusAfter(world)).faults).toEqual([]);
});

describe('a damaged image', () => {
  async function damaged(service: ServiceName) {
    const world = await formedWorld(3);
    await statusAfter(world, 10 * minuteMs);
    const krill = world.krillAt();
    const spare = krill === h3 ? h2 : h3;
    const {
      machine: { containers },
      installation,
    } = world.at(spare);
    containers.damagedImages.add(installation.present.images[service]);
    return { world, krill, spare, containers, before: await containers.list() };
  }

  test('is loaded again within a day, while the node serves', async () => {
    const { world, containers, before } = await damaged('krill');
    expect((await statusAfter(world, dayMs)).faults).toEqual([]);
    expect(containers.damagedImages.size).toBe(0);
    expect(await containers.list()).toEqual(before);
  });

  test('is loaded again at once if its service is down', async () => {
    const { world, containers } = await damaged('nginx');
    await containers.remove('nginx');
    expect((await statusAfter(world)).faults).toEqual([]);
  });

  test('of another service never ends a Krill that is still starting', async () => {
    const { world, containers } = await damaged('nginx');
    const discard = jest.spyOn(containers, 'discardImages');
    await statusAfter(world, dayMs);
    expect(discard).toHaveBeenCalledWith(expect.anything(), expect.arrayContaining(['krill']));
  });

  test('of a running service is a fault, and is replaced only after drain', async () => {
    const { world, spare, containers, before } = await damaged('nginx');
    const discard = jest.spyOn(containers, 'discardImages');
    await statusAfter(world, dayMs);
    expect((await statusAfter(world, 10 * minuteMs)).faults).toMatchObject([
      { code: 'image-damaged', node: spare },
    ]);
    expect(discard).toHaveBeenCalledTimes(1);
    expect(await containers.list()).toEqual(before);
    await krillmanager(world, h1, `drain ${spare}`);
    expect((await statusAfter(world)).faults).toEqual([]);
  });

  test('is only reported during a pause, and its reload is an event', async () => {
    const { world, containers } = await damaged('nginx');
    await krillmanager(world, h1, 'pause --for=1h');
    await containers.remove('nginx');
    expect(JSON.stringify((await statusAfter(world)).faults)).toContain('image-damaged');
    expect((await statusAfter(world, 60 * minuteMs)).faults).toEqual([]);
    expect((await krillmanager(world, h1, 'events')).stdout).toContain('image of nginx is damaged');
  });

  test('keeps drain from stopping the good Krill', async () => {
    const { world, krill, spare } = await damaged('krill');
    for (const line of [`drain ${krill} --dry-run`, `drain ${krill}`])
      expect(await outputOf(world, line)).toContain(`Krill's image does not run on ${spare}`);
    expect(world.krillAt()).toBe(krill);
  });
});

test('drain names a node that cannot check its image, and goes on', async () => {
  const world = await formedWorld(3);
  const replace = () => ({ tryKrillImage: () => Promise.reject(new Error('an older release')) });
  expect(await krillmanager(world, h1, `drain ${world.krillAt()}`, { replace })).toMatchObject({
    code: 0,
    stderr: expect.stringContaining("Krill's image was not checked"),
  });
});

test("at rest, the checks start no container, and rarely ask for Docker's setup", async () => {
  const world = await formedWorld(1);
  await statusAfter(world, 10 * minuteMs);
  const node = world.at(h1);
  const [tried, asked] = [
    jest.spyOn(node, 'tryImage'),
    jest.spyOn(node.machine.containers, 'info'),
  ];
  for (let poll = 0; poll < 60; poll += 1) await world.pass(10_000);
  expect(tried).not.toHaveBeenCalled();
  expect(asked.mock.calls.length).toBeLessThanOrEqual(3);
});
