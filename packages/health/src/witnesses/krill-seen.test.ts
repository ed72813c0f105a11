import { expect, test } from '@jest/globals';
import type { ComponentStatus, NodeStatus } from '@krillmanager/core';
import { glusterdPort, usualSettings } from '@krillmanager/core';
import { tryTasks } from '../testing/try-tasks.ts';
import { recordKrillSeen } from './krill-seen.ts';

test('a node that stays up forgets Krill after a long loss of the volume, but not at a failover', async () => {
  const files = new Set<string>();
  let isPortOpen = false;
  let parts: ComponentStatus[] = [];
  const { after } = tryTasks(recordKrillSeen, {
    agents: { status: async () => ({ parts }) as unknown as NodeStatus },
    local: {
      write: async (path) => void files.add(path),
      remove: async (path) => void files.delete(path),
    },
    network: { answers: async () => isPortOpen },
    peers: { report: async () => null },
  });
  const isSeenAfter = (seconds: number, view = {}) =>
    after(seconds * 1000, view).then(() => files.size > 0);
  expect(await isSeenAfter(0)).toBe(false);
  isPortOpen = true;
  // So far, it is another program that has Krill's port.
  expect(await isSeenAfter(1)).toBe(false);
  parts = [{ name: 'krill', id: 'k', running: true, healthy: true }];
  expect(await isSeenAfter(1)).toBe(true);
  const withoutVolume = { volume: null };
  expect(await isSeenAfter(1, withoutVolume)).toBe(true);
  expect(await isSeenAfter(10, withoutVolume)).toBe(true);
  expect(await isSeenAfter(10, withoutVolume)).toBe(false);
});

const witness = { hasSeenKrill: true };
const rebootedNode = { hasSeenKrill: false };
const unverifiedWitness = { unverified: witness };

test.each([
  { when: 'all mounts stall', reports: [witness, witness], keepsSession: true },
  { when: 'one node is down, and the mounts stall', reports: [witness, null], keepsSession: true },
  { when: 'both other nodes are down', reports: [null, null], keepsSession: false },
  { when: 'both have booted', reports: [rebootedNode, rebootedNode], keepsSession: false },
  { when: 'both have an earlier release', reports: [{}, {}], keepsSession: false },
  {
    when: 'both answer only on the plain port',
    reports: [unverifiedWitness, unverifiedWitness],
    keepsSession: false,
  },
  {
    when: 'GlusterFS is stopped, as for a revert of its disks',
    reports: [witness, witness],
    runsGluster: false,
    keepsSession: false,
  },
])(
  'if $when, the session goes on: $keepsSession',
  async ({ reports, runsGluster = true, keepsSession }) => {
    const files = new Set<string>();
    const { after } = tryTasks(recordKrillSeen, {
      agents: {
        status: async () => ({ parts: [{ name: 'krill', running: true, healthy: true }] }) as never,
      },
      local: {
        write: async (path) => void files.add(path),
        remove: async (path) => void files.delete(path),
      },
      network: {
        answers: async (_ip: string, port: number) => port !== glusterdPort || runsGluster,
      },
      peers: { report: async (ip: string) => reports[Number(ip)] },
    });
    const view = {
      addresses: ['2'],
      localState: { settings: { ...usualSettings, krill: {}, nodes: ['0', '1', '2'] } },
    };
    await after(0, view);
    expect(files.size).toBe(1);
    for (const ms of [1000, 20_000, 60_000]) await after(ms, { ...view, volume: null });
    expect(files.size > 0).toBe(keepsSession);
  },
);
