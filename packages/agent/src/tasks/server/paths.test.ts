import { expect, test } from '@jest/globals';
import { dayMs, fault, hourMs, minuteMs, type PathProblem, paths } from '@krillmanager/core';
import type { RepairRequest } from '@krillmanager/host';
import { tryTasks } from '../testing/try-tasks.ts';
import { keepPaths } from './paths.ts';

const wrongRow: PathProblem = { path: paths.publish, kind: 'permissions', what: 'belongs to 0' };
const tally = { count: 3, example: `${paths.publish} belongs to 0` };

async function openServer() {
  const server = {
    wrong: 'nothing' as 'nothing' | 'row' | 'file',
    isImmutable: false,
    isComplete: true,
    mayRepair: true,
  };
  const walks: RepairRequest[] = [];
  const events: string[] = [];
  const tried = tryTasks(keepPaths, {
    brick: { report: async () => ({ complete: server.isComplete, aheadOf: [] }) },
    actions: { permits: () => server.mayRepair, record: (_name, text) => void events.push(text) },
    server: {
      inspectPaths: async () => (server.wrong === 'row' ? [wrongRow] : []),
      repairPermissions: async (request: RepairRequest) => {
        walks.push(request);
        if (server.wrong === 'nothing') return {};
        if (!request.mayRepair || server.isImmutable) return { unrepaired: tally };
        server.wrong = 'nothing';
        return { repaired: tally };
      },
    },
  });
  Object.assign(tried.ports.state.storage, { health: 'ok', allRun: true });
  const pass = async (ms: number) => {
    for (let minute = 0; minute < ms / minuteMs; minute += 1) await tried.after(minuteMs);
  };
  await tried.after(0);
  await pass(hourMs);
  walks.length = 0;
  return { server, walks, events, tried, pass };
}

test('at rest, it walks the directories once a day, and so finds a single file', async () => {
  const { server, walks, events, pass } = await openServer();
  await pass(2 * dayMs);
  expect([walks.length, events]).toEqual([2, []]);
  server.wrong = 'file';
  await pass(dayMs);
  expect(events).toHaveLength(1);
});

test('a wrong row is repaired within a minute, checked again, and noted for a day', async () => {
  const { server, walks, events, tried, pass } = await openServer();
  server.wrong = 'row';
  await pass(minuteMs);
  expect(events).toEqual([`repaired the owner or mode of 3 files (${tally.example})`]);
  // The other tool has gone on below the rows.
  server.wrong = 'file';
  await pass(10 * minuteMs);
  expect([walks.length, events.length, tried.faults, tried.notes.length]).toEqual([3, 2, [], 1]);
  await pass(dayMs);
  expect(tried.notes).toEqual([]);
});

test('a failing service brings the walk forward, but only once an hour', async () => {
  const { walks, tried, pass } = await openServer();
  await pass(hourMs);
  tried.ports.state.nodeFaults = [fault('krill-ends', 'Krill exits', 'see its log')];
  await pass(minuteMs);
  expect(walks).toHaveLength(1);
  await pass(hourMs);
  expect(walks).toHaveLength(2);
});

test('past its budget it names the path, and repairs as soon as it may', async () => {
  const { server, walks, events, tried, pass } = await openServer();
  Object.assign(server, { wrong: 'row', mayRepair: false });
  await pass(5 * minuteMs);
  expect([walks.length, events]).toEqual([1, []]);
  expect(tried.faults).toEqual([
    {
      code: 'permissions-wrong',
      what: expect.stringContaining(tally.example),
      todo: expect.stringContaining('5 times in'),
    },
  ]);
  server.mayRepair = true;
  await pass(minuteMs);
  expect([tried.faults, events.length]).toEqual([[], 1]);
});

test('a repair that fails spends no budget, and its fault ends with a repair by hand', async () => {
  const { server, walks, events, tried, pass } = await openServer();
  Object.assign(server, { wrong: 'row', isImmutable: true });
  await pass(hourMs);
  expect([walks.length, events, tried.faults.length]).toEqual([6, [], 1]);
  server.wrong = 'nothing';
  await pass(minuteMs);
  expect(tried.faults).toEqual([]);
});

test('a brick that is being filled is left out', async () => {
  const { server, walks, pass } = await openServer();
  Object.assign(server, { wrong: 'row', isComplete: false });
  await pass(minuteMs);
  expect(walks).toEqual([{ hasBrick: false, mayRepair: true }]);
});

test.each([
  ['heals', { health: 'healing', allRun: true }, false],
  ['has just been down', { health: 'down', allRun: false }, false],
  ['only waits for an absent one', { health: 'healing', allRun: false }, true],
] as const)('a brick that %s', async (_what, storage, hasBrick) => {
  const { server, walks, tried, pass } = await openServer();
  Object.assign(tried.ports.state.storage, storage);
  server.wrong = 'row';
  await pass(minuteMs);
  expect(walks).toEqual([{ hasBrick, mayRepair: true }]);
});
