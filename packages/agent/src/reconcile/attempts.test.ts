import { expect, test } from '@jest/globals';
import type { ContainerSpec } from '@krillmanager/core';
import { type Action, describeAction } from './action.ts';
import { newAttempts } from './attempts.ts';

const reload: Action = { do: 'reload', hash: 'f1' };
const mount: Action = { do: 'mount' };
const rest: Action = { do: 'rest' };
const done = null;

type Tries = readonly (readonly [Action, string | null])[];
test.each<[string, Tries, readonly Action[]]>([
  ['what failed', [[reload, 'no']], [reload]],
  [
    'one action failed, then another succeeded',
    [
      [reload, 'no'],
      [mount, done],
    ],
    [reload],
  ],
  [
    'two different actions failed',
    [
      [reload, 'no'],
      [mount, 'no'],
    ],
    [reload, mount],
  ],
  [
    'nothing else was left to do',
    [
      [reload, 'no'],
      [rest, done],
    ],
    [],
  ],
  [
    'the only remaining action failed again',
    [
      [reload, 'no'],
      [mount, 'no'],
      [mount, 'no'],
    ],
    [mount],
  ],
  [
    'the only remaining action succeeded',
    [
      [mount, 'no'],
      [mount, done],
    ],
    [],
  ],
])('the actions to skip: %s', (_what, tries, left) => {
  const attempts = newAttempts(() => 0);
  for (const [action, error] of tries) attempts.recordAction(action, error);
  const expected = left.map((action) => ({ what: describeAction(action), error: 'no' }));
  expect(attempts.history().failed).toMatchObject(expected);
});

test('records when a service was started or restarted, even if that failed', () => {
  let now = 1000;
  const attempts = newAttempts(() => now);
  expect(attempts.history().restartedAgoMs).toEqual({});
  attempts.recordAction({ do: 'restart', name: 'nginx', because: 'it is unhealthy' }, null);
  now += 500;
  attempts.recordAction({ do: 'restart', name: 'krillsync', because: 'it is unhealthy' }, 'no');
  attempts.recordAction(
    { do: 'startContainer', container: { name: 'rsyncd' } as ContainerSpec },
    null,
  );
  now += 1;
  expect(attempts.history().restartedAgoMs).toEqual({ nginx: 501, krillsync: 1 });
  expect(attempts.history().startedAgoMs).toEqual({ nginx: 501, krillsync: 1, rsyncd: 1 });
});
