import { expect, jest, test } from '@jest/globals';
import { hostName, parseIp } from '@krillmanager/core';
import type { NodeView } from '@krillmanager/tasks';
import { problemIn } from '@krillmanager/tasks/testing/problem-in';
import { tryTasks } from '@krillmanager/tasks/testing/try-tasks';
import { pollStorage, storagePollMs } from './poll-storage.ts';
import type { StorageTaskPorts } from './ports.ts';
import { storageTasks } from './storage.ts';

const view = { mount: { mounted: false, answering: false, sinceMs: 0 } } as NodeView;
const lookUpUnhealed = jest.fn(async () => undefined);
const brick = { report: async () => ({ complete: true, aheadOf: [] }), lookUpUnhealed };
const volumeOf = (bricks: readonly object[]) => ({
  name: 'v',
  status: 'started',
  replica: bricks.length,
  bricks,
  options: {},
});

function storageWatch(ports: StorageTaskPorts) {
  let isPoller = false;
  const tried = tryTasks(storageTasks, { ...ports, isChosen: () => isPoller });
  const pollAs = (view: NodeView, polls: boolean) => {
    isPoller = polls;
    return tried.poll(view);
  };
  return Object.assign(tried, { pollAs });
}

const settled = () => new Promise((resolve) => setImmediate(resolve));

test('glusterd gets no new question before it has answered the last one', async () => {
  let now = 1_000_000;
  const asked: (() => void)[] = [];
  const answer = () => new Promise<null>((resolve) => asked.push(() => resolve(null)));
  const ports = {
    brick,
    clock: { now: () => now },
    pool: { volume: answer },
  } as unknown as StorageTaskPorts;
  const watch = storageWatch(ports);
  for (let poll = 0; poll < 10; poll += 1) {
    watch.pollAs(view, true);
    await settled();
    now += storagePollMs;
  }
  expect(asked).toHaveLength(1);
  asked[0]?.();
  await settled();
  watch.pollAs(view, true);
  await settled();
  expect(asked).toHaveLength(2);
});

test('a copy counts as down after two failed questions, not after one', async () => {
  let now = 1_000_000;
  let fails = false;
  const volume = async () => {
    if (fails) throw new Error('Another transaction is in progress');
    return null;
  };
  const ports = {
    brick,
    clock: { now: () => now },
    pool: { volume },
  } as unknown as StorageTaskPorts;
  const watch = storageWatch(ports);
  const seen: string[] = [];
  for (fails of [false, true, true, false, true]) {
    watch.pollAs(view, true);
    await settled();
    seen.push(watch.ports.state.storage.health);
    now += storagePollMs;
  }
  expect(seen).toEqual(['absent', 'absent', 'down', 'absent', 'absent']);
});

test('a node that has just joined is not called without a copy for long', async () => {
  const self = parseIp('10.55.0.1');
  const bricks = [{ host: hostName(self), path: '/brick' }];
  let now = 1_000_000;
  const report = {
    volume: volumeOf(bricks),
    online: bricks,
    healPending: 0,
  };
  const read = async () => JSON.stringify({ ...report, atMs: now });
  const ports = {
    brick,
    clock: { now: () => now },
    pool: { peers: async () => [] },
    files: { read },
  } as unknown as StorageTaskPorts;
  const watch = storageWatch(ports);
  const seen: string[] = [];
  for (const settings of [null, { nodes: [self] }]) {
    const mount = { mounted: true, answering: true, sinceMs: 0 };
    watch.pollAs(
      { mount, addresses: [self], localState: { settings } } as unknown as NodeView,
      false,
    );
    await settled();
    seen.push(watch.ports.state.storage.health);
    now += storagePollMs / 6;
  }
  expect(seen).toEqual(['absent', 'ok']);
});

test('a full volume is reported, and its copies still count as up', async () => {
  const self = parseIp('10.55.0.1');
  const bricks = [{ host: hostName(self), path: '/brick' }];
  let now = 1_000_000;
  let full = false;
  const ports = {
    brick,
    clock: { now: () => now },
    pool: {
      volume: async () => volumeOf(bricks),
      onlineBricks: async () => bricks,
      healPending: async () => 0,
      peers: async () => [],
    },
    files: { write: async () => (full ? Promise.reject(new Error('ENOSPC')) : undefined) },
  } as unknown as StorageTaskPorts;
  const mounted = {
    mount: { mounted: true, answering: true, sinceMs: 0 },
    addresses: [self],
    localState: { settings: { nodes: [self] } },
  } as unknown as NodeView;
  const watch = storageWatch(ports);
  const seen: unknown[] = [];
  for (full of [false, true, true, true, false]) {
    watch.pollAs(mounted, true);
    await settled();
    seen.push([watch.ports.state.storage.health, problemIn(watch)]);
    now += storagePollMs;
  }
  const problem = expect.stringMatching(
    /^the volume takes no writes: ENOSPC; .*\[volume-no-writes\]$/,
  );
  expect(seen).toEqual([null, null, problem, problem, null].map((told) => ['ok', told]));
});

test.each([
  ['runs', 2, 'ok'],
  ['is not seen by glusterd', 1, 'rejected'],
])('a server that GlusterFS rejects is told, if its copy %s', async (_what, running, health) => {
  const nodes = [parseIp('10.55.0.1'), parseIp('10.55.0.2')] as const;
  const [other, self] = nodes;
  const bricks = nodes.map((ip) => ({ host: hostName(ip), path: '/brick' }));
  const ports = {
    brick,
    clock: { now: () => 1_000_000 },
    pool: {
      volume: async () => volumeOf(bricks),
      onlineBricks: async () => bricks.slice(0, running),
      healPending: async () => 0,
      peers: async () => [{ state: 'rejected', hosts: [hostName(other), other] }],
    },
    files: { write: async () => undefined },
  } as unknown as StorageTaskPorts;
  const watch = storageWatch(ports);
  const mount = { mounted: true, answering: true, sinceMs: 0 };
  watch.pollAs(
    { mount, addresses: [self], localState: { settings: { nodes } } } as unknown as NodeView,
    true,
  );
  await settled();
  expect(watch.ports.state.storage.health).toBe(health);
  expect(problemIn(watch)).toContain(
    'here and on 10.55.0.1 reject each other; run "krillmanager init"',
  );
});

test('a node whose copy runs asks no glusterd while another agent polls', async () => {
  const self = parseIp('10.55.0.2');
  const bricks = [{ host: hostName(self), path: '/brick' }];
  const report = {
    volume: volumeOf(bricks),
    online: bricks,
    healPending: 0,
    atMs: 1_000_000,
  };
  const ports = {
    brick,
    clock: { now: () => report.atMs },
    pool: {},
    files: { read: async () => JSON.stringify(report) },
  } as unknown as StorageTaskPorts;
  const watch = storageWatch(ports);
  const mount = { mounted: true, answering: true, sinceMs: 0 };
  const localState = { settings: { nodes: [self] } };
  watch.pollAs({ mount, addresses: [self], localState } as unknown as NodeView, false);
  await settled();
  expect([watch.ports.state.storage.health, problemIn(watch)]).toEqual(['ok', null]);
});

test('a copy that is being filled is noted, with what it lacks', async () => {
  const self = parseIp('10.55.0.2');
  const bricks = [{ host: hostName(self), path: '/brick' }];
  let now = 1_000_000;
  let healPending = 12;
  const report = { volume: volumeOf(bricks), online: bricks };
  const ports = {
    brick,
    clock: { now: () => now },
    pool: {},
    files: { read: async () => JSON.stringify({ ...report, healPending, atMs: now }) },
  } as unknown as StorageTaskPorts;
  const watch = storageWatch(ports);
  const mount = { mounted: true, answering: true, sinceMs: 0 };
  const view = { mount, addresses: [self], localState: { settings: { nodes: [self] } } };
  const notes: unknown[] = [];
  for (healPending of [12, 0]) {
    watch.pollAs(view as unknown as NodeView, false);
    await settled();
    notes.push(watch.notes[0] ?? null);
    now += storagePollMs;
  }
  expect(notes).toEqual(['a brick is healing: 12 known files to go', null]);
  expect(lookUpUnhealed).toHaveBeenCalledTimes(1);
});

test.each([
  ['all bricks run, and nothing is left', 2, 0, true],
  ['another brick is down', 1, 0, false],
  ['a brick does not say what it lacks', 2, null, false],
])(
  'a new copy and an older report that all is well: %s',
  async (_what, running, healPending, isMarked) => {
    const nodes = [parseIp('10.55.0.1'), parseIp('10.55.0.2')] as const;
    const bricks = nodes.map((ip) => ({ host: hostName(ip), path: '/brick' }));
    const volume = volumeOf(bricks);
    let complete = false;
    const ports = {
      brick: {
        lookUpUnhealed,
        report: async () => ({ complete }),
        markComplete: async () => (complete = true),
      },
      clock: { now: () => 0 },
      pool: {
        volume: async () => volume,
        onlineBricks: async () => bricks.slice(0, running),
        healPending: async () => healPending,
        peers: async () => [],
      },
      files: {
        read: async () => JSON.stringify({ volume, online: bricks, healPending: 0, atMs: 0 }),
      },
    } as unknown as StorageTaskPorts;
    const watch = storageWatch(ports);
    const mount = { mounted: true, answering: true };
    await watch.pollAs(
      { mount, addresses: [nodes[0]], localState: { settings: { nodes } } } as unknown as NodeView,
      false,
    );
    expect([complete, watch.ports.state.storage.health]).toEqual([
      isMarked,
      isMarked ? 'ok' : 'healing',
    ]);
  },
);

test('a copy that does not run is noticed while the volume lacks its quorum', async () => {
  const self = parseIp('10.55.0.1');
  const bricks = [{ host: hostName(self), path: '/brick' }];
  const ports = {
    brick,
    clock: { now: () => 1_000_000 },
    pool: {
      volume: async () => volumeOf(bricks),
      onlineBricks: async () => [],
      healPending: async () => null,
      peers: async () => [],
    },
    files: { read: () => Promise.reject(new Error('ENOTCONN')) },
  } as unknown as StorageTaskPorts;
  const watch = storageWatch(ports);
  const mount = { mounted: true, answering: true, sinceMs: 0 };
  await watch.pollAs(
    { mount, localState: { settings: { nodes: [self] } }, addresses: [self] } as never,
    false,
  );
  await settled();
  expect(watch.ports.state.storage).toMatchObject({ health: 'down', isBrickDown: true });
});

test.each([
  ['stalls beside a brick that runs', true, 'h1', true, 'healing'],
  ['is missing beside a brick that runs', false, 'h1', true, 'healing'],
  ['stalls beside a brick that is down', true, 'h1', false, 'down'],
  ['stalls on a node without a brick', true, 'h2', true, 'client'],
])('the brick is judged by glusterd if the mount %s', async (_, mounted, at, runs, health) => {
  const [h1, h2] = [parseIp('10.55.0.1'), parseIp('10.55.0.2')];
  const bricks = [{ host: hostName(at === 'h1' ? h1 : h2), path: '/brick' }];
  const watch = storageWatch({
    brick,
    pool: {
      volume: async () => volumeOf(bricks),
      onlineBricks: async () => (runs ? bricks : []),
      peers: async () => [],
    },
  } as unknown as StorageTaskPorts);
  const mount = { mounted, answering: false };
  const localState = { settings: { nodes: [h1, h2] } };
  await watch.pollAs({ mount, localState, addresses: [h1] } as never, false);
  // No heal was counted, so none is announced.
  expect([watch.ports.state.storage.health, watch.notes]).toEqual([health, []]);
});

test('while a brick is down, its growing backlog is written once a minute, and news at once', async () => {
  const nodes = ['10.55.0.1', '10.55.0.2', '10.55.0.3'].map(parseIp);
  const bricks = nodes.map((ip) => ({ host: hostName(ip), path: '/brick' }));
  const reports: string[] = [];
  let now = 0;
  const ports = {
    brick,
    clock: { now: () => now },
    pool: {
      volume: async () => volumeOf(bricks),
      onlineBricks: async () => (now < 140_000 ? bricks.slice(0, 2) : bricks.slice(1)),
      healPending: async () => now / 1000 || null,
      peers: async () => [],
    },
    files: {
      read: async () => reports.at(-1) ?? null,
      write: async (_path: string, text: string) => void reports.push(text),
    },
  } as unknown as StorageTaskPorts;
  const watch = storageWatch(ports);
  const mount = { mounted: true, answering: true };
  const view = { mount, addresses: [nodes[0]], localState: { settings: { nodes } } };
  for (; now <= 150_000; now += 10_000) await watch.pollAs(view as unknown as NodeView, true);
  expect(reports.map((text) => JSON.parse(text).atMs / 1000)).toEqual([0, 60, 120, 140]);
});

test.each([
  [0, ['10.55.0.2'], 1],
  [0, [], 0],
  [3, ['10.55.0.2'], 0],
])(
  'with %d entries to heal and marks against %j, full heals are renewed %d times',
  async (healPending, aheadOf, times) => {
    const bricks = [{ host: 'km-10-55-0-1', path: '/brick' }];
    const report = { volume: volumeOf(bricks), online: bricks, healPending, atMs: 0 };
    const renewFullHeals = jest.fn(async () => undefined);
    const ports = {
      brick: { lookUpUnhealed, renewFullHeals, report: async () => ({ complete: true, aheadOf }) },
      clock: { now: () => 0 },
      files: { read: async () => JSON.stringify(report) },
    } as unknown as StorageTaskPorts;
    const [mount, nodes] = [{ mounted: true, answering: true }, ['10.55.0.1']];
    const view = { mount, addresses: nodes, localState: { settings: { nodes } } };
    await pollStorage(ports, view as unknown as NodeView, false);
    expect(renewFullHeals).toHaveBeenCalledTimes(times);
  },
);

test('a disconnected peer that is no node is noted, until it is detached', async () => {
  const peerAt = (ip: string, connected = false) => ({
    uuid: ip,
    hosts: [hostName(parseIp(ip))],
    state: 'member' as const,
    connected,
  });
  // A node that is down, and a server that is just joining.
  const others = [peerAt('10.55.0.1'), peerAt('10.55.0.3', true)];
  let peers = [...others, peerAt('10.55.0.9')];
  const pool = { volume: async () => null, peers: async () => peers };
  const tried = storageWatch({ brick, pool } as unknown as StorageTaskPorts);
  const detach = `"gluster peer detach ${hostName(parseIp('10.55.0.9'))} force"`;
  expect((await tried.after(0)).notes).toEqual([expect.stringContaining(detach)]);
  peers = others;
  expect((await tried.after(storagePollMs)).notes).toEqual([]);
});
