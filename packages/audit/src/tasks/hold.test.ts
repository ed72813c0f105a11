import { expect, jest, test } from '@jest/globals';
import {
  defaultsVersion,
  type HeldUpdate,
  type HoldReview,
  minuteMs,
  type NodeStatus,
  onVolume,
  parseIp,
  usualSettings,
} from '@krillmanager/core';
import type { NodeView } from '@krillmanager/tasks';
import { jobDoes, tryTasks } from '@krillmanager/tasks/testing/try-tasks';
import { withRestoreLease } from '../hold/restore-lease.ts';
import { reviewHoldJob } from '../jobs.ts';
import { watchHold } from './hold.ts';

const beganMs = Date.parse('2026-12-01T12:00:00Z');
const at = (minutes: number): string => new Date(beganMs + minutes * minuteMs).toISOString();
const ips = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map((ip) => parseIp(ip));
const harmful: HoldReview = {
  isHarmless: false,
  losses: [],
  points: [],
  example: null,
  waiting: 0,
};

/** Three agents, whose nodes serve serial 6 and hold serial 7. They publish what is accepted. */
function holdingCluster(changes: object = {}) {
  const volume = new Map<string, string>();
  const settings = { ...usualSettings, krill: {}, nodes: ips, defaultsVersion, ...changes };
  const note = { session: 's', of: 13, removed: 12, points: [], since: at(0), endsAt: at(1200) };
  const scene = {
    nowMs: beganMs,
    offered: 7,
    review: async () => harmful,
    reviews: [] as { by: number; asksParents: boolean }[],
  };
  const nodeAt = (index: number) => {
    const node = { serial: 6, isUp: true, release: 'r', copies: [] as string[] | undefined };
    const held = (): HeldUpdate | undefined =>
      node.serial < scene.offered ? { ...note, serial: scene.offered } : undefined;
    const ports = {
      files: {
        read: async (path: string) => volume.get(path) ?? null,
        write: async (path: string, text: string) => void volume.set(path, text),
      } as never,
      local: {
        list: async () =>
          ['100000', '110000', '120500'].map((time) => `backup-20261201-${time}.tgz`),
      },
      clock: { now: () => scene.nowMs },
      agents: { status: async (ip: string) => statusOf(ip) },
      served: {
        held: async () => held() ?? null,
        rrdp: async () => ({ session: 's', serial: node.serial }),
      },
      jobs: jobDoes(reviewHoldJob, ({ asksParents }) => {
        scene.reviews.push({ by: index, asksParents });
        return scene.review();
      }),
    };
    const keeper = tryTasks(watchHold, ports);
    const view = { addresses: [ips[index]], localState: { settings } } as unknown as NodeView;
    return Object.assign(node, {
      held,
      keeper,
      view,
      shown: () => ({ ...held(), ...keeper.ports.state.holdReview }),
    });
  };
  const nodes = [nodeAt(0), nodeAt(1), nodeAt(2)] as const;
  function statusOf(ip: string): NodeStatus | null {
    const node = nodes[ips.indexOf(parseIp(ip))];
    return node?.isUp ? ({ ...node, session: 's', held: node.held() } as never) : null;
  }
  /** @returns the serials that the nodes serve then */
  const pass = async (minutes: number) => {
    for (const end = scene.nowMs + minutes * minuteMs; scene.nowMs < end; scene.nowMs += 10_000) {
      const up = nodes.filter(({ isUp }) => isUp);
      for (const node of up) if (node.release === 'r') await node.keeper.poll(node.view);
      const { serial = 0 } = JSON.parse(volume.get(onVolume.accepted) ?? '{}');
      for (const node of up) node.serial = Math.max(node.serial, serial);
    }
    return nodes.map(({ serial }) => serial);
  };
  const find = (found: Partial<HoldReview>) => {
    scene.review = async () => ({ ...harmful, ...found });
  };
  return { note, scene, nodes, pass, find };
}

test('one agent accepts a harmless update for all nodes, at its first check', async () => {
  const { scene, pass, find } = holdingCluster();
  find({ isHarmless: true });
  expect(await pass(0.1)).toEqual([7, 7, 7]);
  expect(scene.reviews).toEqual([{ by: 0, asksParents: true }]);
});

test.each([
  ['is down', { isUp: false }],
  ['lacks the volume', { copies: undefined }],
  ['has an earlier release', { release: 'earlier' }],
  ['serves an older serial', { serial: 2 }],
  ['is new, and serves the update', { serial: 7 }],
])('if the first node %s, the second one decides', async (_what, change) => {
  const { scene, nodes, pass } = holdingCluster();
  Object.assign(nodes[0], change);
  expect((await pass(0.5)).slice(1)).toEqual([6, 6]);
  expect(scene.reviews).toMatchObject([{ by: 1 }]);
});

test('an update that only removes stays held, until a new certificate makes it harmless', async () => {
  const { scene, nodes, pass, find } = holdingCluster();
  expect(await pass(60)).toEqual([6, 6, 6]);
  expect(scene.reviews.filter(({ asksParents }) => asksParents)).toHaveLength(30);
  const backup = `${usualSettings.backup.directory}/backup-20261201-110000.tgz`;
  expect(nodes[2].shown()).toMatchObject({ endsAt: at(1200), review: harmful, backup });
  find({ isHarmless: true });
  expect(await pass(1)).toEqual([7, 7, 7]);
});

test('a new payload waits 30 minutes at most, also if the deciding node dies', async () => {
  const { scene, nodes, pass, find } = holdingCluster();
  await pass(60);
  scene.offered = 8;
  find({ waiting: 1 });
  await pass(10);
  expect(nodes.map((node) => node.shown().endsAt)).toEqual([at(89), at(89), at(89)]);
  nodes[0].isUp = false;
  scene.offered = 9;
  expect(await pass(18)).toEqual([6, 6, 6]);
  expect(await pass(1)).toEqual([6, 9, 9]);

  // The next hold does not inherit that deadline.
  scene.offered = 10;
  find({});
  expect(await pass(60)).toEqual([6, 9, 9]);
});

test.each([
  [{ defaultsVersion: 2 }, 6],
  [{ defaultsVersion: 2, hold: { maxDelayMinutes: 45 } }, 7],
  [{ hold: { maxDelayMinutes: 0 } }, 6],
])('with %j and a new payload, serial %d is served after an hour', async (settings, serial) => {
  const { pass, find } = holdingCluster(settings);
  find({ waiting: 1 });
  expect(await pass(44)).toEqual([6, 6, 6]);
  expect(await pass(16)).toEqual([serial, serial, serial]);
});

test('a node that comes back does not hold what the others serve', async () => {
  const { nodes, pass } = holdingCluster();
  [nodes[0].serial, nodes[1].serial] = [7, 7];
  expect(await pass(0.1)).toEqual([7, 7, 7]);
});

test('a failed review is reported, publishes nothing, and keeps the deadline', async () => {
  const { scene, nodes, pass, find } = holdingCluster();
  find({ waiting: 1 });
  await pass(1);
  scene.review = () => Promise.reject(new Error('no snapshot'));
  expect(await pass(20)).toEqual([6, 6, 6]);
  expect(nodes[0].keeper.notes.join()).toMatch(/cannot be reviewed.*: no snapshot$/);
  expect(await pass(10)).toEqual([7, 7, 7]);
  expect(nodes[0].keeper.notes).toEqual([]);
});

test('a new session does not restart the 30 minutes', async () => {
  const { note, pass, find } = holdingCluster();
  find({ waiting: 1 });
  await pass(20);
  note.session = 'next';
  expect([await pass(9), await pass(1)]).toEqual([
    [6, 6, 6],
    [7, 7, 7],
  ]);
});

test('a later hold in another session has its own 30 minutes', async () => {
  const { note, pass, find } = holdingCluster();
  find({ waiting: 1 });
  await pass(20);
  Object.assign(note, { session: 'restored', since: at(20) });
  expect(await pass(29)).toEqual([6, 6, 6]);
});

test('a restore postpones the deadline, but does not cancel it', async () => {
  const { nodes, pass, find } = holdingCluster();
  find({ waiting: 1 });
  await pass(28);
  const timers = jest.spyOn(globalThis, 'setInterval');
  await withRestoreLease(nodes[1].keeper.ports, async () => {
    for (let minutes = 0; minutes < 20; minutes++) {
      expect(await pass(1)).toEqual([6, 6, 6]);
      timers.mock.calls[0]?.[0]();
    }
  }).finally(() => timers.mockRestore());
  expect([await pass(4), nodes[2].shown().endsAt]).toEqual([[6, 6, 6], at(53)]);
  expect(await pass(1)).toEqual([7, 7, 7]);
});

test.each([
  ['during', 5, 6],
  ['before', -5, 7],
])(
  'two nodes that have joined %s the hold (minute %i) bring the first to serial %i',
  async (_when, minute, serial) => {
    const { nodes, pass } = holdingCluster();
    await pass(5);
    for (const node of nodes.slice(1))
      Object.assign(node, { serial: 7, servingSinceMs: Date.parse(at(minute)) });
    expect(await pass(10)).toEqual([serial, 7, 7]);
  },
);

test('a hold and its end are one event each', async () => {
  const { nodes, pass, find } = holdingCluster();
  find({ waiting: 1 });
  await pass(40);
  expect(nodes[0].keeper.actions.recorded).toEqual(['hold', 'hold-end']);
});

test.each([
  ['has skipped what the first one serves', 5, 6],
  ['has served it, too', 6, 7],
  ['does not tell what it has served', undefined, 6],
])('one node is silent, and the one with the update %s', async (_what, to, serial) => {
  const { nodes, pass } = holdingCluster();
  nodes[1].isUp = false;
  const servedRanges = to && [{ session: 's', from: 1, to }];
  Object.assign(nodes[2], { serial: 7, servedRanges });
  expect(await pass(10)).toEqual([serial, 6, 7]);
});

test('the review of a node that is behind does not release silent nodes that serve more', async () => {
  const { nodes, pass, find } = holdingCluster();
  [nodes[0].serial, nodes[1].isUp, nodes[2].isUp] = [2, false, false];
  find({ isHarmless: true });
  await pass(0.1);
  const acceptance = await nodes[0].keeper.ports.files.read(onVolume.accepted);
  expect(JSON.parse(acceptance ?? '')).toMatchObject({ serial: 7, maxServedSerial: 2 });
});

test.each([
  [defaultsVersion, []],
  [5, ['hold', 'hold-end']],
])(
  'with defaults %i, an update that passes its review has the events %j',
  async (version, events) => {
    const { nodes, pass, find } = holdingCluster({ defaultsVersion: version });
    find({ isHarmless: true });
    await pass(2);
    expect(nodes[0].keeper.actions.recorded).toEqual(events);
  },
);

test('a node that follows the others before its hold is reported leaves no event', async () => {
  const { nodes, pass } = holdingCluster();
  for (const node of nodes.slice(1)) node.serial = 7;
  expect(await pass(0.5)).toEqual([7, 7, 7]);
  expect(nodes[0].keeper.actions.recorded).toEqual([]);
});

test("a backup from within a large repository's serial interval may lack the ROAs already", async () => {
  const { note, nodes, pass } = holdingCluster();
  Object.assign(note, { since: at(6), of: 100_000 });
  await pass(7);
  expect(nodes[0].shown().backup).toContain('110000');
});
