import { describe, expect, test } from '@jest/globals';
import { hostName, type Ip, type NodeFacts } from '@krillmanager/core';
import { preflight } from '../checks/preflight.ts';
import type { Observed } from '../state/observed.ts';
import * as three from '../testing/observations.ts';
import { planInit } from './plan-init.ts';

const { h1, h2, h3, formed, desired, except } = three;

type Holds = readonly (readonly [Ip, NodeFacts['brick'] | null])[];

/** The copies on these servers are stopped, with this in their directories; null: silent agent. */
function idle(copies: Holds): Observed {
  const hosts = copies.map(([ip]) => hostName(ip));
  const facts = copies.reduce((all, [ip, brick]) => {
    const known = all.get(ip);
    return except(all, ip, brick && known ? { ...known, brick } : null);
  }, formed.facts);
  const online = desired.volume.bricks.filter(({ host }) => !hosts.includes(host));
  return { ...formed, facts, online };
}

const planned = (observed: Observed): readonly string[] =>
  planInit(observed, desired).steps.map((step) => {
    if (step.kind === 'volume.resetBrick') return `fill ${step.brick.host}`;
    if (step.kind !== 'volume.restartBricks') return step.kind;
    return `start ${step.bricks.map(({ host }) => host).join()}`;
  });

const [second, third] = [hostName(h2), hostName(h3)];

describe('a brick that does not run on a server that is up', () => {
  test.each<readonly [string, Holds, readonly string[]]>([
    ['is started', [[h3, 'used']], [`start ${third}`]],
    [
      'is filled anew where its disk was replaced',
      [[h3, 'empty']],
      [`fill ${third}`, 'volume.heal'],
    ],
    [
      'is filled anew where its directory is gone',
      [[h1, 'absent']],
      [`fill ${hostName(h1)}`, 'volume.heal'],
    ],
    [
      'is started after an empty one was filled, which would start with it',
      [
        [h2, 'used'],
        [h3, 'empty'],
      ],
      [`fill ${third}`, `start ${second}`, 'volume.heal'],
    ],
    [
      'is not waited for while another one is away',
      [
        [h2, 'empty'],
        [h3, null],
      ],
      [`fill ${second}`],
    ],
    ['is left alone while nobody says what lies there', [[h3, null]], []],
  ])('%s', (_what, copies, steps) => {
    expect(planned(idle(copies))).toEqual(steps);
  });

  test.each<readonly [NodeFacts['brick'], string]>([
    ['broken', 'cannot be read'],
    ['foreign', 'has other data instead of its brick'],
  ])('is reported if it cannot be repaired: %s', (brick, message) => {
    expect(preflight(idle([[h3, brick]]), desired)).toMatchObject([
      { message: `/srv/krillmanager/brick on ${h3} ${message}` },
    ]);
  });
});

describe('a volume without a majority of its bricks', () => {
  const blind = { mounted: false, contents: null };

  test('is mounted once they run', () => {
    const both = idle([
      [h2, 'used'],
      [h3, 'used'],
    ]);
    expect(planned({ ...both, ...blind })).toEqual([`start ${second},${third}`, 'volume.mount']);
  });

  test('is not started with an empty brick among them', () => {
    const both = idle([
      [h2, 'used'],
      [h3, 'empty'],
    ]);
    expect(planned({ ...both, ...blind })).toEqual(['volume.mount']);
  });
});

test('a brick on a server without power needs no step', () => {
  expect(planned({ ...formed, ...three.thirdIsDead })).toEqual([]);
});
