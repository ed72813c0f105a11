import { expect, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { dockerUnit } from '@krillmanager/machine/docker/docker-unit';
import { tryTasks } from '../testing/try-tasks.ts';
import { restartDocker } from './restart-docker.ts';

/** A node whose Docker does not answer, and never starts. @param states of its socket and service */
function withoutDocker(states: string, { hasCrashed = false } = {}) {
  const startedAt: number[] = [];
  let seconds = 0;
  const { after } = tryTasks(restartDocker, {
    docker: {
      unit: dockerUnit(async ([, verb]) => {
        if (verb !== 'start') return { stdout: states.replace(' ', '\n'), stderr: '', exitCode: 0 };
        startedAt.push(seconds);
        throw new Error('Job for docker.service failed');
      }),
      raftState: { hasCrashed: async () => hasCrashed },
    },
  });
  const pass = async (count: number, view: object = {}) => {
    for (const end = seconds + count; seconds < end; seconds += 1) {
      const { faults } = await after(1000, { containers: null, addresses: [], ...view });
      expect(faults).toEqual([]);
    }
  };
  return { startedAt, pass };
}

test('a failed Docker is started at once, and less often if it goes on failing', async () => {
  const { startedAt, pass } = withoutDocker('failed failed');
  await pass(160);
  expect(startedAt).toEqual([0, 10, 30, 70, 150]);
});

test('an address that comes late ends the back-off', async () => {
  const { startedAt, pass } = withoutDocker('failed failed');
  await pass((15 * minuteMs) / 1000);
  await pass(1, { addresses: ['10.55.0.2'] });
  expect(startedAt.slice(-2)).toEqual([630, 900]);
});

test.each([
  ['was stopped', 'inactive inactive'],
  ['was stopped, and had to be killed', 'inactive failed'],
  ['is being started by systemd', 'active activating'],
  ['hangs', 'active active'],
])('a Docker that %s is left alone', async (_what, states) => {
  const { startedAt, pass } = withoutDocker(states);
  await pass(60);
  expect(startedAt).toEqual([]);
});

test('a crash on the Raft log is left to its own repair', async () => {
  const { startedAt, pass } = withoutDocker('failed failed', { hasCrashed: true });
  await pass(60);
  expect(startedAt).toEqual([]);
});

test("a mirror's Docker is started, too", async () => {
  const { startedAt, pass } = withoutDocker('failed failed');
  await pass(1, { role: 'mirror' });
  expect(startedAt).toEqual([0]);
});
