import { expect, test } from '@jest/globals';
import type { HostFiles, Units } from '@krillmanager/core';
import { problemIn } from '@krillmanager/tasks/testing/problem-in';
import { tryTasks } from '@krillmanager/tasks/testing/try-tasks';
import type { StorageTaskPorts } from './ports.ts';
import { prepareStorage } from './prepare-storage.ts';

const volfile = 'volume management\nend-volume\n';
const fails = (why: string) => async () => Promise.reject(new Error(why));

/** A machine with possible faults, and the agent's reaction. */
function preparing(local: object, units: object) {
  const machine = {
    local: {
      directory: async () => undefined,
      read: async () => volfile,
      write: async () => undefined,
      ...local,
    } as unknown as HostFiles,
    units: { restart: async () => undefined, ...units } as unknown as Units,
    storageTls: { facts: async () => null } as unknown as StorageTaskPorts['storageTls'],
    clock: { now: () => nowMs, sleep: async () => undefined },
  };
  let nowMs = 1_000_000;
  const preparation = tryTasks(prepareStorage, {
    ...machine,
    storage: { syncGlusterdWrites: async () => undefined },
  });
  const pollAfter = async (ms: number) => {
    nowMs += ms;
    await preparation.poll();
    return problemIn(preparation);
  };
  return { pollAfter, warnings: preparation.log };
}

const remedy = 'remove the cause: the agent tries again every minute [gluster-unprepared]';

test.each([
  ['nothing', {}, {}, null],
  ["the brick's disk, which is read-only now", { directory: fails('EROFS') }, {}, 'EROFS'],
  ['a full disk', { write: fails('ENOSPC') }, {}, 'ENOSPC'],
  ['glusterd, which does not start', {}, { restart: fails('exit 1') }, 'exit 1'],
])('the agent starts, whatever is broken: %s', async (_what, local, units, why) => {
  const problem = why === null ? null : `GlusterFS is not prepared: ${why}; ${remedy}`;
  expect(await preparing(local, units).pollAfter(0)).toBe(problem);
});

test('what could not be prepared is tried again each minute, until it is', async () => {
  const answers = [fails('exit 1'), fails('exit 1'), async () => undefined];
  let restarts = 0;
  const restart = async () => answers[restarts++]?.();
  const { pollAfter, warnings } = preparing({}, { restart });
  const what = 'GlusterFS is not prepared: exit 1';
  const problem = `${what}; ${remedy}`;
  const seen: unknown[] = [];
  for (const ms of [0, 59_000, 1000, 60_000, 60_000]) seen.push([await pollAfter(ms), restarts]);
  expect(seen).toEqual([
    [problem, 1],
    [problem, 1],
    [problem, 2],
    [null, 3],
    [null, 3],
  ]);
  expect(warnings).toEqual(['task prepare-storage: exit 1']);
});
