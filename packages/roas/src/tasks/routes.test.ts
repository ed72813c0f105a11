import { expect, jest, test } from '@jest/globals';
import { hourMs, minuteMs } from '@krillmanager/core';
import { settledView } from '@krillmanager/tasks/testing/settled-view';
import { jobDoes, tryTasks } from '@krillmanager/tasks/testing/try-tasks';
import { checkRoutesJob } from '../jobs.ts';
import type { RoutesCheck } from '../routes-record.ts';
import { routeTasks } from './routes.ts';

const route = { ca: 'a', asn: 64_496, prefix: '2001:db8::/48' };
const oneInvalid = { invalid: [route], notChecked: [] };

function agent(check: RoutesCheck, volume = new Map<string, string>(), isChosen = true) {
  const job = jest.fn(async () => check);
  const tried = tryTasks(routeTasks, {
    isChosen: () => isChosen,
    jobs: jobDoes(checkRoutesJob, job),
    files: {
      read: async (path) => volume.get(path) ?? null,
      write: async (path, text) => void volume.set(path, String(text)),
    },
  });
  const pass = async (ms: number, keys: object = {}) => {
    const { localState } = settledView;
    const settings = { ...localState.settings, krill: { mode: 'own', bgp: true, ...keys } };
    for (let left = ms; left > 0; left -= minuteMs)
      await tried.after(minuteMs, { localState: { ...localState, settings } });
    const count = tried.metrics().find(({ name }) => name === 'invalid_routes')?.samples[0]?.[1];
    expect(tried.faults).toEqual([]);
    return { notes: tried.notes, count };
  };
  return { job, pass, volume };
}

const unchecked = (why: string) => ({
  notes: [expect.stringContaining(`not checked: ${why}`)],
  count: undefined,
});

test('an invalid route is a note without a command, on every node', async () => {
  const { pass, volume } = agent(oneInvalid);
  expect(await pass(minuteMs)).toEqual({ notes: [], count: undefined });
  const found = await pass(10 * minuteMs);
  expect(found).toEqual({
    notes: [expect.stringMatching(/2001:db8::\/48 from AS64496 \(CA a\).*can forge/)],
    count: 1,
  });
  expect(found.notes[0]).not.toMatch(/krillc|krillmanager/);
  expect(await agent(oneInvalid, volume, false).pass(minuteMs)).toEqual(found);
});

test('Krill is asked once an hour, also after a restart or a failure', async () => {
  const { job, pass, volume } = agent(oneInvalid);
  job.mockRejectedValue(new Error('no answer'));
  expect(await pass(hourMs)).toEqual(unchecked('no answer'));
  expect(job).toHaveBeenCalledTimes(1);
  const restarted = agent(oneInvalid, volume);
  await restarted.pass(hourMs);
  expect(restarted.job).not.toHaveBeenCalled();
  expect((await restarted.pass(10 * minuteMs)).count).toBe(1);
});

test('an ignored route needs no new check, in any spelling', async () => {
  const { pass } = agent(oneInvalid);
  const ignoring = (text: string) => pass(10 * minuteMs, { ignoredRoutes: [text] });
  expect((await ignoring('2001:db8::/48 => 1')).count).toBe(1);
  expect((await ignoring('2001:db8::/32 => 64496')).count).toBe(1);
  for (const text of [
    '2001:DB8:0::/48=>AS64496',
    '2001:db8::/48 from AS64496',
    ' 2001:db8::/48  => as 64496',
  ])
    expect(await ignoring(text)).toEqual({ notes: [], count: 0 });
});

test('an invalid route outlasts one failed check, but not two', async () => {
  const { job, pass } = agent(oneInvalid);
  await pass(10 * minuteMs);
  job.mockRejectedValue(new Error('no answer'));
  expect((await pass(hourMs)).count).toBe(1);
  expect(await pass(hourMs)).toEqual(unchecked('no answer'));
});

test('a CA that is not checked is never zero, and hides no other', async () => {
  const notChecked = [{ ca: 'b', why: 'too many' }];
  expect(await agent({ invalid: [], notChecked }).pass(hourMs)).toEqual(unchecked('too many'));
  expect((await agent({ invalid: [route], notChecked }).pass(hourMs)).count).toBe(1);
});

test('an old result is "not checked"', async () => {
  const { pass, volume } = agent({ invalid: [], notChecked: [] });
  expect((await pass(10 * minuteMs)).count).toBe(0);
  const other = agent(oneInvalid, volume, false);
  expect(await other.pass(4 * hourMs)).toEqual(unchecked('no comparison'));
});

test('without krill.bgp, nothing is asked or reported', async () => {
  const { job, pass } = agent(oneInvalid);
  await pass(10 * minuteMs);
  expect(await pass(2 * hourMs, { bgp: false })).toEqual({ notes: [], count: undefined });
  expect(job).toHaveBeenCalledTimes(1);
});
