import { expect, test } from '@jest/globals';
import { minuteMs, parseIp } from '@krillmanager/core';
import { tryTasks } from '@krillmanager/tasks/testing/try-tasks';
import { absentBrickTasks } from './absent-brick.ts';

const ips = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map(parseIp);
const absence = { entries: 9000, connected: 2, allRun: false, isDegraded: false };

function survivor() {
  const node = { ...absence, sweeps: 'usual', fullHeals: [] as string[] };
  const tried = tryTasks(absentBrickTasks, {
    storage: {
      backlog: {
        hasAtLeast: async (entries) => node.entries >= entries,
        orderFullHeals: async (id) => node.fullHeals.push(id),
      },
      setHealSweeps: async (interval: string) => {
        node.sweeps = interval;
        return false;
      },
    },
    survivors: {
      find: async () => ({
        running: new Map(ips.slice(0, node.connected).map((ip, at) => [ip, `v-client-${at}`])),
        absent: new Map(ips.map((ip, at) => [ip, `v-client-${at}`] as const).slice(node.connected)),
      }),
    },
  });
  return async (change: Partial<typeof absence>) => {
    Object.assign(node, change);
    tried.changeStorage({ allRun: node.allRun });
    tried.setDegraded(node.isDegraded);
    await tried.after(10_000);
    node.fullHeals = [];
    await tried.after(10 * minuteMs);
    return [node.sweeps, ...node.fullHeals];
  };
}

test.each<[string, Partial<typeof absence>, readonly string[]]>([
  ['a long absence', {}, ['hourly', 'v-client-2']],
  ['a brick that is shut out', { allRun: true, isDegraded: true }, ['hourly', 'v-client-2']],
  ['a short absence', { entries: 99 }, ['usual']],
  ['a return that the client has not noticed', { allRun: true }, ['usual']],
  ['a return that glusterd has not reported', { connected: 3 }, ['usual']],
  ['a slow disk whose brick heals', { allRun: true, isDegraded: true, connected: 3 }, ['usual']],
])('sweeps and full heals after %s', async (_what, change, expected) => {
  const after = survivor();
  expect(await after(change)).toEqual(expected);
  expect(await after({ allRun: true, isDegraded: false })).toEqual(['usual']);
});

test('a client that does not answer changes nothing', async () => {
  const after = survivor();
  expect(await after({ connected: 0 })).toEqual(['usual']);
  await after({ connected: 2 });
  expect(await after({ connected: 0 })).toEqual(['hourly', 'v-client-2']);
});
