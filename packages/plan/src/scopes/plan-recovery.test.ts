import { describe, expect, test } from '@jest/globals';
import { noSwarmLeader } from '@krillmanager/core';
import { h1, h2, h3, statusOf } from '@krillmanager/core/testing/three-nodes';
import type { Observed } from '../state/observed.ts';
import { desired, except, formed, peer } from '../testing/observations.ts';
import { checkRecoveryNeeded, recovery } from './plan-recovery.ts';

const wanted = { ...desired, nodes: [h1] };
const { bricks } = desired.volume;
const headless = { ...formed.swarm, clusterId: null, leader: false, problem: 'no leader' };
const scope = recovery({ lost: [h2, h3], epoch: 2 });

/** The second and third server are gone: Swarm has no leader, and the volume cannot be read. */
const alone: Observed = {
  ...formed,
  facts: except(except(formed.facts, h2, null), h3, null),
  status: except(except(formed.status, h2, null), h3, null),
  peers: [h2, h3].map((ip) => ({ ...peer(ip), connected: false })),
  online: bricks.slice(0, 1),
  swarm: headless,
  swarmNodes: [],
  services: [],
  mounted: false,
  contents: null,
};
const readable: Observed = { ...alone, mounted: true, contents: formed.contents };
const kinds = (observed: Observed) => scope.plan(observed, wanted).steps.map(({ kind }) => kind);

test('a barred brick whose server is up is not kept', () => {
  const faults = [{ code: 'brick-barred', what: '', todo: '', about: [h3] }];
  const status = new Map([
    [h1, { ...statusOf(h1), faults }],
    [h3, statusOf(h3, { brick: { complete: true, aheadOf: [] } })],
  ]);
  const errors = recovery({ lost: [h2], epoch: 2 }).check(
    { ...alone, status },
    { ...desired, nodes: [h1, h3] },
  );
  expect(errors.map(({ message }) => message)).toEqual([
    expect.stringContaining(`${h3} is barred`),
  ]);
});

describe('a cluster that lost two of three servers', () => {
  test('first removes the lost bricks', () => {
    expect(scope.plan(alone, wanted).steps).toMatchObject([
      { kind: 'volume.removeBrick', brick: bricks[2], replica: 2 },
      { kind: 'volume.removeBrick', brick: bricks[1], replica: 1 },
      { kind: 'volume.mount' },
    ]);
  });

  test('then begins an epoch before it makes a new Swarm', () => {
    const plan = kinds(readable);
    expect(plan[0]).toBe('cluster.renew');
    expect(plan).toEqual(expect.arrayContaining(['swarm.init', 'pool.detach']));
  });

  test('repeats the new epoch until the local agent has adopted it', () => {
    const cluster = { id: 'c1', epoch: 2 };
    const contents = formed.contents && { ...formed.contents, cluster };
    expect(kinds({ ...readable, contents })).toContain('cluster.renew');
    const status = new Map([[h1, statusOf(h1, { cluster })]]);
    expect(kinds({ ...readable, contents, status })).not.toContain('cluster.renew');
  });
});

const refusal = (observed: Observed, nodes = [h1]) =>
  [
    ...scope.check(observed, { ...wanted, nodes }),
    ...checkRecoveryNeeded(observed, { ...wanted, nodes }),
  ]
    .map(({ message }) => message)
    .join();

test.each<[string, Observed, string]>([
  ['two of three servers are gone', alone, ''],
  ['only the managers are gone', readable, ''],
  [
    'a lost server answers again',
    { ...alone, facts: except(formed.facts, h3, null) },
    '10.55.0.2 answers again',
  ],
  [
    'the leader accepts no change',
    {
      ...readable,
      swarm: formed.swarm,
      status: new Map([[h1, statusOf(h1, { faults: [noSwarmLeader] })]]),
    },
    '',
  ],
  ['nothing is lost', { ...readable, swarm: formed.swarm }, 'the cluster has its quorum'],
  [
    'the volume hangs, but a majority of the servers is there',
    {
      ...alone,
      swarm: formed.swarm,
      volume: { ...desired.volume, bricks: bricks.slice(0, 1) } as never,
    },
    'the cluster has its quorum',
  ],
  [
    'only an arbiter is left',
    {
      ...alone,
      volume: { ...desired.volume, arbiter: true, bricks: bricks.toReversed() } as never,
    },
    'no server that answers has a brick',
  ],
  [
    'Docker does not answer here',
    { ...alone, facts: new Map([[h1, { ...formed.facts.get(h1), docker: null } as never]]) },
    'Docker does not answer on 10.55.0.1',
  ],
])('the checks of recover when %s', (_what, observed, message) => {
  if (message === '') expect(refusal(observed)).toBe('');
  else expect(refusal(observed)).toContain(message);
});

test.each([
  ['a stale brick', {}, { aheadOf: [h1] }, 'the brick on 10.55.0.1 lacks changes'],
  ['an incomplete brick', { complete: false }, {}, 'the brick on 10.55.0.1 lacks changes'],
  ['an incomplete arbiter', {}, { complete: false }, 'the arbiter was never completely filled'],
  ['good bricks', {}, {}, null],
])('recover beside a surviving arbiter, with %s', (_what, data, arbiter, text) => {
  const report = (ip: typeof h1, change: object) =>
    [ip, statusOf(ip, { brick: { complete: true, aheadOf: [], ...change } })] as const;
  const observed: Observed = {
    ...formed,
    facts: except(formed.facts, h2, null),
    status: new Map([report(h1, data), report(h3, arbiter)]),
    volume: { ...desired.volume, status: 'started', arbiter: true },
  };
  const { check } = recovery({ lost: [h2], epoch: 2, isLastBrick: true });
  expect(check(observed, { ...desired, nodes: [h1, h3] }).map(({ message }) => message)).toEqual(
    text === null ? [] : [expect.stringContaining(text)],
  );
});
