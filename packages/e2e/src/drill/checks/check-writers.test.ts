import { expect, test } from '@jest/globals';
import type { Entry } from '../history.ts';
import { writersGoOn } from './check-writers.ts';

const [unknown, away, twice] = [502, 503, 400].map((status) => `Krill answers ${status} to /`);

test.each([
  ['restart', 'h3', 'h2', 30, undefined, 0],
  ['restart', 'h3', 'h2', 1, unknown, 1],
  ['drain', 'h1', 'h2', 1, unknown, 1],
  ['power-one', 'h3', 'h2', 19, unknown, 0],
  ['power-one', 'h3', 'h2', 21, unknown, 1],
  ['power-one', 'h1', 'h2', 59, unknown, 0],
  ['power-one', 'h3', 'h2', 5, away, 1],
  ['power-one', 'h3', 'h2', 5, twice, 1],
  ['power-one', 'h3', 'h1', 130, 'aborted', 0],
  ['disk-stalls-at-krill', 'h3', 'h1', 44, unknown, 0],
  ['disk-stalls-at-krill', 'h3', 'h1', 130, 'aborted', 1],
])(
  '%s at h1, %s leads, a call through %s ends after %i s with %s: %i violations',
  (fault, leader, host, seconds, error, violations) => {
    const entries = [
      { kind: 'calling', leader, atMs: 0 },
      { kind: 'struck', fault, hosts: ['h1'], atMs: 0 },
      { kind: 'called', host, beganMs: 0, error, atMs: seconds * 1000 },
    ] as Entry[];
    expect([...writersGoOn(entries)]).toHaveLength(violations);
  },
);

test.each([
  ['h1', true, 0],
  ['h1', false, 1],
  ['h2', true, 1],
])('h1 stalls, %s refuses a call, aside is %s: %i violations', (host, isAside, violations) => {
  const error = 'connect ECONNREFUSED 192.0.2.1:443';
  const entries = [
    { kind: 'calling', leader: 'h3', atMs: 0 },
    { kind: 'struck', fault: 'disk-stalls-at-krill', hosts: ['h1'], atMs: 0 },
    { kind: 'called', host, beganMs: 149_000, error, isAside, atMs: 150_000 },
  ] as Entry[];
  expect([...writersGoOn(entries)]).toHaveLength(violations);
});

test.each([
  [[149, 150], 0],
  [[149, 156, 200], 2],
])(
  'h1 steps aside, and refuses calls that begin after %j s: %i violations',
  (starts, violations) => {
    const refusal = { kind: 'called', host: 'h1', error: 'connect ECONNREFUSED', isAside: true };
    const entries = [
      { kind: 'calling', leader: 'h3', atMs: 0 },
      { kind: 'struck', fault: 'disk-stalls-at-krill', hosts: ['h1'], atMs: 0 },
      ...starts.map((seconds) => ({ ...refusal, beganMs: seconds * 1000, atMs: seconds * 1000 })),
    ] as Entry[];
    expect([...writersGoOn(entries)]).toHaveLength(violations);
  },
);
