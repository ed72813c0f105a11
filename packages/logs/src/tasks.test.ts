import { expect, test } from '@jest/globals';
import { dayMs, minuteMs, usualSettings } from '@krillmanager/core';
import { problemIn } from '@krillmanager/tasks/testing/problem-in';
import { jobDoes, tryTasks } from '@krillmanager/tasks/testing/try-tasks';
import { uploadLogsJob } from './jobs.ts';
import { copyLogs } from './tasks.ts';

test('logs are copied every 9 minutes, and an hour without a copy is a problem', async () => {
  let [nowMs, runs] = [0, 0];
  let failure: string | null = null;
  const jobs = jobDoes(uploadLogsJob, async () => {
    runs += 1;
    if (failure !== null) throw new Error(failure);
    return undefined;
  });
  const upload = tryTasks(copyLogs, {
    clock: { now: () => nowMs },
    jobs,
    local: { read: async () => null },
  });
  const after = async (minutes: number, remote?: string) => {
    nowMs += minutes * minuteMs;
    await upload.poll({ localState: { settings: { log: { ...usualSettings.log, remote } } } });
    return [runs, problemIn(upload)];
  };
  expect(await after(0)).toEqual([0, null]);
  expect(await after(1, 's3:a')).toEqual([1, null]);
  expect(await after(8, 's3:a')).toEqual([1, null]);
  expect(await after(1, 's3:a')).toEqual([2, null]);
  const remedy =
    'the store is unreachable or down: check the remote with "rclone lsf s3:a" on this node [logs-not-copied]';
  failure = 'rclone: no route to host';
  expect(await after(50, 's3:a')).toEqual([3, null]);
  expect(await after(10, 's3:a')).toEqual([
    4,
    `logs are not copied to s3:a: ${failure}; ${remedy}`,
  ]);
  expect(await after(1, 's3:a')).toEqual([4, `logs are not copied to s3:a: ${failure}; ${remedy}`]);
  failure = null;
  expect(await after(8, 's3:a')).toEqual([5, null]);
  failure = 'rclone: no such remote';
  expect(await after(1, 's3:b')).toEqual([6, expect.stringContaining(`to s3:b: ${failure}`)]);
  expect(await after(1)).toEqual([6, null]);
});

const view = { localState: { settings: { log: { ...usualSettings.log, remote: 's3:a' } } } };

test('the hour outlasts a restart of the agent', async () => {
  const record = JSON.stringify({ uploaded: { remote: 's3:a', atMs: dayMs } });
  const jobs = jobDoes(uploadLogsJob, () => Promise.reject(new Error('away')));
  const upload = tryTasks(copyLogs, { jobs, local: { read: async () => record } });
  expect((await upload.after(minuteMs, view)).faults).toEqual([]);
  expect((await upload.after(60 * minuteMs, view)).faults).toHaveLength(1);
});

test('logs that stay on the server are a note', async () => {
  const jobs = jobDoes(uploadLogsJob, async () => ({ whyHere: 'a disk', hasCrypt: false }));
  const upload = tryTasks(copyLogs, { jobs, local: { read: async () => null } });
  expect((await upload.after(0, view)).notes).toEqual(['logs in s3:a are not off site: a disk']);
});
