import { expect, jest, test } from '@jest/globals';
import { dayMs, hourMs, type Ip, minuteMs, paths, rootOnly } from '@krillmanager/core';
import { leaveEvent, timeInName } from '@krillmanager/host';
import { addresses, formedWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { krillmanager } from './run-command.ts';
import type { Conditions } from './simulated-machine.ts';

const [h1, h2, h3] = addresses(3) as unknown as [Ip, Ip, Ip];

const pausedOn = (world: FakeWorld) =>
  Promise.all(world.nodes.map(async (node) => (await node.status())?.pause !== undefined));

function stopAgent(world: FakeWorld, ip: Ip): void {
  world.at(ip).agentActive = false;
  world.at(ip).endAgent();
}

/** @returns the restarts of this node's NGINX, which stays unhealthy */
function breakNginx(world: FakeWorld, ip: Ip) {
  const { containers } = world.at(ip).machine;
  const list = containers.list.bind(containers);
  containers.list = async () =>
    (await list()).map((each) => (each.name === 'nginx' ? { ...each, health: 'unhealthy' } : each));
  return jest.spyOn(containers, 'restart');
}

test('a long event has no paragraph, and no errno', async () => {
  const world = await formedWorld(1);
  const text = `ENOTCONN: socket is not connected, open '/a'; ${'it fails again, '.repeat(40)}`;
  world.at(h1).agent.actions?.record('service-restart', text);
  const { stdout } = await krillmanager(world, h1, 'events');
  expect(stdout).toContain('service-restart: the volume is not connected to enough bricks (/a);\n');
  expect(Math.max(...stdout.split('\n').map(({ length }) => length))).toBeLessThan(330);
});

test('one timeline has the commands, faults, actions and failovers of all nodes', async () => {
  const world = await formedWorld(3);
  const krill = world.krillAt();
  await krillmanager(world, h2, `drain ${krill} --yes`);
  await krillmanager(world, h2, 'stop --dry-run');
  breakNginx(world, h3);
  await world.pass(3 * minuteMs);
  await world.settle();
  const { code, stdout } = await krillmanager(world, h1, 'events');
  expect(code).toBe(0);
  expect(stdout).toMatch(
    new RegExp(
      [
        `${h1}  command  alice: krillmanager \\S+ init`,
        `${h2}  command  alice: krillmanager drain`,
        `krill-start: Krill starts here: a failover from ${krill}`,
        `${h3}  action   service-restart: restarting nginx: it is unhealthy`,
      ].join('.*'),
      's',
    ),
  );
  expect(stdout).toContain(`${h3}  fault    service-unhealthy`);
  expect(stdout).not.toMatch(/dry-run|krillmanager events/);
});

test('the commands of a server outlive it, and are shown once', async () => {
  const world = await formedWorld(3);
  await krillmanager(world, h3, 'pause --for=1m');
  await world.settle();
  const commandsOfH3 = async () =>
    (await krillmanager(world, h1, 'events')).stdout.match(/command +alice: .*(pause|resume)/g);
  expect(await commandsOfH3()).toHaveLength(1);
  // A new server has the address, and none of the files.
  stopAgent(world, h3);
  for (const name of await world.at(h3).local.list(paths.events))
    await world.at(h3).local.remove(`${paths.events}/${name}`);
  expect(await commandsOfH3()).toHaveLength(1);
  world.at(h3).agentActive = true;
  await world.settle();
  await krillmanager(world, h3, 'resume');
  await world.settle();
  stopAgent(world, h3);
  expect(await commandsOfH3()).toHaveLength(2);
});

test('a password in a URL is not recorded', async () => {
  const world = await formedWorld(1);
  await expect(
    krillmanager(world, h1, 'roas apply roas.csv --server https://ci:secret@krill.lab'),
  ).rejects.toThrow('has a login');
  const { stdout } = await krillmanager(world, h1, 'events');
  expect(stdout).toContain('--server https://ci:[removed]@krill.lab');
  expect(stdout).not.toContain('secret@');
});

test('a new cluster has no faults in its timeline', async () => {
  const { stdout } = await krillmanager(await formedWorld(3), h1, 'events');
  expect(stdout).toContain('krill-start');
  expect(stdout).not.toMatch(/ {2}(fault|cleared) /);
});

test('a fault is one event and its end another, and a node at rest adds none', async () => {
  const world = await formedWorld(1);
  await world.pass(hourMs);
  const { freeBytes } = world.at(h1);
  for (const free of [2 ** 20, 2 ** 21, freeBytes, freeBytes]) {
    world.at(h1).freeBytes = free;
    await world.settle();
    await world.settle();
  }
  world.at(h1).endAgent();
  await world.settle();
  const { stdout } = await krillmanager(world, h1, 'events --since=30m --json');
  expect(
    stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line)),
  ).toMatchObject([{ node: h1, kind: 'fault' }, { kind: 'cleared' }]);
});

test('events and logs tell people which time they have understood', async () => {
  const world = await formedWorld(1);
  const { stderr } = await krillmanager(world, h1, 'events --since=2999-01-01T02:00+02:00');
  expect(stderr).toContain(' is 2999-01-01T00:00:00Z, which is in the future\nNo events');
  expect((await krillmanager(world, h1, 'events --since=10min --json')).stderr).toBe('');
  expect((await krillmanager(world, h1, 'logs nginx --since=1hour --until=10min')).stderr).toMatch(
    /^--since=1hour is \S+Z\n--until=10min is \S+Z\n/,
  );
});

test("without agents, this server's events come from its disk", async () => {
  const world = await formedWorld(3);
  for (const ip of [h1, h2, h3]) stopAgent(world, ip);
  expect(await krillmanager(world, h1, 'events')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('alice'),
    stderr: expect.stringContaining(`${h3}: its agent does not answer`),
  });
  await expect(krillmanager(world, h1, 'pause')).rejects.toThrow('no agent has taken the order');
});

test('--follow prints each event once, also across a restart of an agent', async () => {
  const world = await formedWorld(3);
  const steps = [
    () => krillmanager(world, h2, 'pause'),
    () => world.at(h2).endAgent(),
    () => world.settle(),
    () => krillmanager(world, h2, 'resume'),
  ];
  const replace: Conditions['replace'] = ({ clock, stdout }) => {
    const sleep = async () => {
      // As Ctrl-C would.
      if (steps.length === 0) throw Object(stdout).text.match(/alice: krillmanager \w+/g);
      await steps.shift()?.();
    };
    return { clock: { now: clock.now, sleep } };
  };
  await expect(krillmanager(world, h1, 'events -f', { replace })).rejects.toEqual([
    'alice: krillmanager pause',
    'alice: krillmanager resume',
  ]);
});

test('a pause needs no volume, shows in status, and prevents repairs until it expires', async () => {
  const world = await formedWorld(3);
  for (const { mount } of world.nodes) await mount.unmount();
  const { json } = await krillmanager(world, h2, 'pause --for=2d --json');
  expect((await krillmanager(world, h2, 'events')).code).toBe(0);
  await world.settle();
  expect((await krillmanager(world, h1, 'status --json')).json).toMatchObject({
    ok: true,
    pausedUntil: json.pausedUntil,
    notes: expect.arrayContaining([expect.stringContaining('paused by alice')]),
  });
  const restarts = breakNginx(world, h3);
  const { corruptFiles } = world.at(h2).ownBrick;
  corruptFiles.add('cluster.json');
  await world.pass(1.5 * dayMs);
  await world.settle();
  expect([restarts.mock.calls, corruptFiles.size]).toEqual([[], 1]);
  expect((await krillmanager(world, h1, 'status --json')).stdout).toContain('copies-differ');
  await world.pass(dayMs);
  await world.settle();
  expect([restarts.mock.calls, corruptFiles.size]).toEqual([[['nginx']], 0]);
  expect((await krillmanager(world, h3, 'events')).stdout).toContain(
    `file-replace: replacing one file of the brick on ${h2}`,
  );
});

test('a node that was away learns of a pause before it acts, and does not bring it back', async () => {
  const world = await formedWorld(3);
  await world.pass(hourMs);
  const restarts = breakNginx(world, h3);
  for (const isPause of [true, false]) {
    stopAgent(world, h3);
    const { json } = await krillmanager(world, h1, isPause ? 'pause --json' : 'resume --json');
    expect(json).toMatchObject({ ok: true, nodes: [{}, {}, { state: 'unreachable' }] });
    world.at(h3).agentActive = true;
    await world.settle();
    expect(await pausedOn(world)).toEqual([isPause, isPause, isPause]);
    expect(restarts).toHaveBeenCalledTimes(isPause ? 0 : 1);
  }
});

test('a pause in a plain answer is not taken', async () => {
  const world = await formedWorld(3);
  const atMs = world.cluster.clock.now();
  const peerReport = {
    ...world.at(h3).peerReport,
    pause: { version: 1, atMs, untilMs: atMs + dayMs, login: 'a' },
  };
  stopAgent(world, h3);
  world.at(h3).impostor = {
    peerReport,
    facts: () => world.at(h3).facts(),
    status: async () => null,
  };
  await world.settle();
  expect(await pausedOn(world)).toEqual([false, false, false]);
});

test('an agent that fails to take the order is reported by pause and by status', async () => {
  const world = await formedWorld(3);
  world.at(h3).askControl = async () => ({ status: 500, body: '' });
  expect(await krillmanager(world, h1, 'pause')).toMatchObject({
    code: 0,
    stderr: expect.stringContaining(`${h3}: its agent does not answer`),
  });
  expect((await krillmanager(world, h1, 'status --json')).json.notes.join()).toContain(
    `but not on ${h3}`,
  );
});

test('a pause from a clock that is far ahead fails, and blocks no later one', async () => {
  const world = await formedWorld(1);
  const replace: Conditions['replace'] = ({ clock }) => ({
    clock: { sleep: clock.sleep, now: () => clock.now() + dayMs },
  });
  expect(await krillmanager(world, h1, 'pause', { replace })).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('timedatectl'),
  });
  for (const duration of ['0m', '8d', '2', 'ever'])
    await expect(krillmanager(world, h1, `pause --for=${duration}`)).rejects.toMatchObject({
      exitCode: 2,
    });
  await krillmanager(world, h1, 'pause');
  expect(await pausedOn(world)).toEqual([true]);
});

test('logs of plans and replaced files go after 90 days', async () => {
  const world = await formedWorld(1);
  const { local } = world.at(h1);
  const [old = [], recent = []] = [91, 89].map((days) => {
    const time = timeInName(new Date(world.cluster.clock.now() - days * dayMs));
    return [
      `${paths.logs}/init-${time}.jsonl`,
      `${paths.brick}/.glusterfs/krillmanager-damaged/a.json.${time}`,
    ];
  });
  const kept = [...recent, `${paths.logs}/notes`];
  for (const path of [...old, ...kept]) await local.write(path, '', rootOnly);
  await world.pass(hourMs);
  expect([...old, ...kept].filter((path) => local.exists(path))).toEqual(kept);
});

test.each(['swordfish', 'sword/fish@1'])(
  "nor is %s in a command's failure, or in another process's event",
  async (password) => {
    const world = await formedWorld(1);
    const url = `sftp://alice:${password}@127.0.0.1/x.tgz`;
    for (const line of [`restore ${url} --yes`, `restore ${url} --dry-run`, `backup ${url}`])
      await expect(krillmanager(world, h1, line)).rejects.toThrow();
    await leaveEvent(world.at(h1).local, {
      atMs: world.at(h1).machine.host.clock.now(),
      kind: 'change',
      code: 'x',
      text: `copying to ${url}`,
    });
    const { stdout } = await krillmanager(world, h1, 'events');
    expect(stdout).toContain('restore has failed');
    expect(stdout).toContain('copying to');
    expect(
      `${stdout}${(await krillmanager(world, h1, 'backup list --json')).stdout}`,
    ).not.toContain('fish');
  },
);
