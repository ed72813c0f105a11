import { expect, test } from '@jest/globals';
import { minuteMs, usualSettings } from '@krillmanager/core';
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
  });
  const upload = tryTasks(copyLogs, { clock: { now: () => nowMs }, jobs });
  const after = async (minutes: number, remote?: string) => {
    nowMs += minutes * minuteMs;
    await upload.look({ memory: { settings: { log: { ...usualSettings.log, remote } } } });
    return [runs, problemIn(upload)];
  };
  expect(await after(0)).toEqual([0, null]);
  expect(await after(1, 's3:a')).toEqual([1, null]);
  expect(await after(8, 's3:a')).toEqual([1, null]);
  expect(await after(1, 's3:a')).toEqual([2, null]);
  const todo = 'check the remote with "rclone lsd" on this node [logs-not-copied]';
  failure = 'rclone: no route to host';
  expect(await after(50, 's3:a')).toEqual([3, null]);
  expect(await after(10, 's3:a')).toEqual([4, `logs are not copied to s3:a: ${failure}; ${todo}`]);
  expect(await after(1, 's3:a')).toEqual([4, `logs are not copied to s3:a: ${failure}; ${todo}`]);
  failure = null;
  expect(await after(8, 's3:a')).toEqual([5, null]);
  failure = 'rclone: no such remote';
  expect(await after(1, 's3:b')).toEqual([6, `logs are not copied to s3:b: ${failure}; ${todo}`]);
  expect(await after(1)).toEqual([6, null]);
});
