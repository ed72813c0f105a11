import { describe, expect, test } from '@jest/globals';
import { type GlusterFacts, type Ip, type NodeFacts, parseIp } from '@krillmanager/core';
import { cluster, factsOf, h1, h2, h3, nodes } from '@krillmanager/core/testing/three-nodes';
import { planInit } from '../plans/plan-init.ts';
import type { Observed } from '../state/observed.ts';
import { desired, formed, joinSecret, untouched } from '../testing/observations.ts';
import { preflight } from './preflight.ts';

type Changes = readonly (readonly [Ip, Partial<NodeFacts>])[];

const withFacts = (observed: Observed, changes: Changes): Observed => ({
  ...observed,
  facts: new Map([
    ...observed.facts,
    ...changes.map(([ip, change]) => [ip, { ...factsOf(ip), ...change }] as const),
  ]),
});

/** The findings as the operator reads them. */
const told = (observed: Observed): string =>
  preflight(observed, desired)
    .map(({ message, hint }) => `${message}\n  ${hint}\n`)
    .join('');

const identity = (uuid: string): Partial<NodeFacts> => ({
  gluster: { ...(factsOf(h1).gluster as GlusterFacts), uuid },
});
const recruit = (master: Ip | null): Partial<NodeFacts> => ({
  recruit: { master, proof: 'p' },
});
const { recruit: _, ...unprepared } = factsOf(h2);
const [inside, outside] = [parseIp('192.168.7.2'), parseIp('192.168.7.3')];
const bridge = parseIp('172.17.0.1');

describe('a new cluster is refused if', () => {
  test.each<readonly [string, Changes, Partial<Observed>]>([
    ['a slave accepts another master', [[h2, recruit(h3)]], {}],
    ['a slave has another join secret', [], { joinSecrets: new Map([[h3, joinSecret]]) }],
    [
      'a server waits for no master',
      [],
      { facts: new Map([...untouched.facts, [h2, unprepared]]) },
    ],
    ['two slaves are copies of one server', [h2, h3].map((ip) => [ip, identity('a')]), {}],
    ['a slave has the machine ID of another', [h2, h3].map((ip) => [ip, { machineId: 'a' }]), {}],
    ['all are copies of one server', [h1, h2, h3].map((ip) => [ip, identity('a')]), {}],
    [
      'slaves are listed by addresses of a translation',
      [
        [h1, { addresses: [h1, bridge] }],
        [h2, { addresses: [inside, bridge] }],
        [h3, { addresses: [outside, bridge] }],
      ],
      {},
    ],
    [
      "Docker's bridge lies over another server",
      [[h2, { routes: [{ network: '10.0.0.0/8', device: 'docker0' }] }]],
      {},
    ],
  ])('%s', (_what, changes, seen) => {
    expect(told({ ...withFacts(untouched, changes), ...seen })).toMatchSnapshot();
  });
});

test('a new server that is a clone of a member has to change its identity', () => {
  const changes: Changes = [
    [h2, identity('a')],
    [h3, { ...formed.facts.get(h3), ...identity('a'), cluster }],
  ];
  const [found] = preflight(withFacts(untouched, changes), desired);
  expect(found?.message).toContain(`${h2} and ${h3} have the same identity`);
});

test('existing members may share a machine ID', () => {
  const changes: Changes = nodes.map((ip) => [ip, { ...formed.facts.get(ip), machineId: 'a' }]);
  expect(told(withFacts(formed, changes))).toBe('');
});

describe('a new cluster is allowed if', () => {
  test.each<readonly [string, Changes]>([
    ['slaves wait for this master, and know our secret', [[h2, recruit(h1)]]],
    ['slaves wait for anybody who knows our secret', [[h2, recruit(null)]]],
    ['servers have identities of their own', [h1, h2, h3].map((ip) => [ip, identity(`id-${ip}`)])],
    [
      "Docker's bridge lies over a network in which the others have a smaller one",
      [
        [
          h2,
          {
            routes: [
              { network: '10.0.0.0/8', device: 'br-0123456789ab' },
              { network: '10.55.0.0/24', device: 'eth0' },
            ],
          },
        ],
      ],
    ],
    ['older agents do not tell any of this', []],
  ])('%s', (_what, changes) => {
    expect(told(withFacts(untouched, changes))).toBe('');
  });
});

describe('the Swarm gets addresses that no server uses', () => {
  const to = (network: string): Partial<NodeFacts> => ({ routes: [{ network, device: 'eth0' }] });

  test.each<readonly [string, Changes, string]>([
    ['where nothing is in the way', [], '10.255.0.0/16'],
    ['in the network that Docker would take', [[h2, to('10.0.0.0/24')]], '10.255.0.0/16'],
    ['where all of 10.0.0.0/8 is routed', [[h3, to('10.0.0.0/8')]], '172.16.0.0/16'],
    [
      'that is in it by an address',
      [[h3, { addresses: [parseIp('10.255.1.1')] }]],
      '172.16.0.0/16',
    ],
    [
      'where all private networks are',
      [
        [h1, to('10.0.0.0/8')],
        [h2, to('172.16.0.0/12')],
      ],
      '198.18.0.0/16',
    ],
  ])('%s', (_what, changes, addressPool) => {
    const { steps } = planInit(withFacts(untouched, changes), desired);
    expect(steps).toContainEqual({ kind: 'swarm.init', advertise: h1, addressPool });
  });
});
