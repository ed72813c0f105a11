import { describe, expect, test } from '@jest/globals';
import { krillsync, nginx, running, serving } from '@krillmanager/tasks/testing/settled-view';
import { newAttempts } from '../attempts.ts';
import {
  failed,
  fresh,
  pool,
  type Row,
  settled,
  slave,
  unmounted,
  volume,
} from '../testing/settled-node.ts';
import type { LagView, View } from '../view.ts';
import { nextAction, nodeRemovedFault } from './next-action.ts';

const rows: readonly Row[] = [
  ['a healthy node', {}, { do: 'rest' }],
  [
    "the volume's client is dead, and krillsync does not run",
    {
      mount: { mounted: true, answering: false, sinceMs: 1000 },
      volume: null,
      pool,
      containers: [{ ...running(krillsync), running: false }, running(nginx)],
    },
    { do: 'mount' },
  ],
  [
    'another stack wanted than the one that cannot be served',
    {
      containers: [running(krillsync)],
      volume: volume({ wanted: { ...serving, hash: 's2' } }),
    },
    { do: 'adopt', wanted: { ...serving, hash: 's2' } },
  ],
  [
    'another stack wanted by a cluster that is not ours',
    {
      containers: [running(krillsync)],
      volume: volume({
        cluster: { id: 'c2', epoch: 1 },
        wanted: { ...serving, hash: 's2' },
      }),
    },
    { do: 'startContainer', container: nginx },
  ],
  [
    'a container that could not be started, and the volume not mounted',
    {
      containers: [running(krillsync)],
      attempts: failed('starting nginx'),
      mount: unmounted,
      volume: null,
      pool,
    },
    { do: 'mount' },
  ],
  [
    'another stack wanted, and no room for it on the disk',
    {
      containers: [running(krillsync)],
      volume: volume({ wanted: { ...serving, hash: 's2' } }),
      attempts: failed('adopting serving stack s2'),
    },
    { do: 'startContainer', container: nginx },
  ],
  [
    'cut off: nginx serves',
    { mount: unmounted, volume: null, pool: null, swarm: null, containers: [] },
    { do: 'startContainer', container: nginx },
  ],
  [
    'removed while it was without power: the volume is closed to it, and the others say so',
    { mount: unmounted, volume: null, pool, standing: { is: 'removed', epoch: 2 } },
    { do: 'suspend', former: { cluster: { id: 'c1', epoch: 2 }, nodes: expect.any(Array) } },
  ],
  ['evicted', { volume: volume({ evicted: true }) }, { do: 'leave', cluster: 'c1' }],
  [
    'evicted from a cluster that is not ours',
    {
      ...slave,
      volume: volume({ evicted: true, cluster: { id: 'c2', epoch: 1 }, settings: null }),
    },
    { do: 'wait', for: 'the master to publish the settings' },
  ],
  [
    'left, the pool still lists it',
    { ...slave, localState: { ...fresh, left: 'c1' }, pool, mount: unmounted, volume: null },
    { do: 'wait', for: 'the storage pool to remove this node' },
  ],
  [
    'left because the cluster went on without it',
    { ...slave, localState: { ...fresh, left: 'c1', outlived: true }, pool, mount: unmounted },
    { do: 'refuse', because: expect.stringContaining(nodeRemovedFault.what) },
  ],
  [
    'left, and alone again',
    {
      ...slave,
      localState: { ...fresh, left: 'c1' },
      pool: { ...pool, peers: [], volumeExists: false },
      mount: unmounted,
      volume: null,
    },
    { do: 'deleteClusterData' },
  ],
];

describe('the next action of a node', () => {
  test.each(rows)('%s', (_what, change, action) => {
    expect(nextAction({ ...settled, ...change })).toEqual(action);
  });
});

const behind: LagView = {
  own: { session: 's', serial: 5 },
  other: { session: 's', serial: 6 },
  forMs: 20_000,
  isSyncing: false,
  runsKrill: false,
};

test.each<[string, Partial<View>, string]>([
  ['for 20 s', { lag: behind }, 'catchUp'],
  ['for less', { lag: { ...behind, forMs: 19_000 } }, 'rest'],
  ['while krillsync works', { lag: { ...behind, isSyncing: true } }, 'rest'],
  [
    'while krillsync never finishes its update',
    { lag: { ...behind, isSyncing: true, forMs: 120_000 } },
    'catchUp',
  ],
  ['while the volume is not mounted', { lag: behind, mount: unmounted, volume: null }, 'wait'],
])('a node that is behind %s', (_what, change, expected) => {
  expect(nextAction({ ...settled, ...change }).do).toBe(expected);
});

/** The renewals, with their seconds, on a node that stays behind whatever the agent does. */
function renewals(hours: number, runsKrill: boolean): readonly string[] {
  let second = 0;
  const attempts = newAttempts(() => second * 1000);
  const done: string[] = [];
  for (; second < hours * 3600; second += 10) {
    const lag = { ...behind, forMs: second * 1000, runsKrill };
    const action = nextAction({ ...settled, lag, attempts: attempts.history() });
    attempts.recordAction(action, null);
    if (action.do === 'catchUp') done.push(`${action.what} ${second}`);
  }
  return done;
}

test('restarts krillsync, then remounts the volume, then waits for an hour', () => {
  expect(renewals(1, false)).toEqual(['krillsync 20', 'mount 80']);
  expect(renewals(2, false)).toHaveLength(4);
});

test('keeps its mount where Krill runs', () => {
  expect(renewals(1, true)).toEqual(['krillsync 20']);
});
