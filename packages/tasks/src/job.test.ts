import { expect, test } from '@jest/globals';
import { DamagedRecordError, damagedRecord, paths, UserError } from '@krillmanager/core';
import { answerJob, type Job, jobRunner } from './job.ts';

const run = <Input, Output>(work: Job<Input, Output, string>['run'], input: Input) => {
  const job = { name: 'test', timeoutMs: 1, run: work };
  return jobRunner((_, request) => answerJob(job, request, 'context')).run(job, input);
};

test('a job gets its input and its context, and gives its output', async () => {
  const output = run(async ({ n }: { n: number }, context) => [n + 1, context], { n: 1 });
  expect(await output).toEqual([2, 'context']);
});

test('a job may have neither input nor output', async () => {
  expect(await run(async (input) => input, undefined)).toBeUndefined();
});

test('an output with the field "failure" is no failure', async () => {
  expect(await run(async () => ({ failure: 'x' }), undefined)).toEqual({ failure: 'x' });
});

test('an error keeps its message, hint and exit code', async () => {
  const busy = new UserError('busy', { hint: 'wait', exitCode: 4 });
  await expect(run(() => Promise.reject(busy), 0)).rejects.toMatchObject({
    message: 'busy',
    hint: 'wait',
    exitCode: 4,
  });
  await expect(run(() => Promise.reject(new TypeError('bug')), 0)).rejects.toMatchObject({
    message: 'bug',
    exitCode: 1,
  });
});

test('a damaged record in a job is still recognised by its caller', async () => {
  const path = `${paths.volume}/a.json`;
  const job = run(() => Promise.reject(new DamagedRecordError(path)), 0);
  expect(await job.catch(damagedRecord)).toMatchObject({ what: `${path} is damaged` });
});
