import { describe, expect, test } from '@jest/globals';
import { preflight } from '../checks/preflight.ts';
import { planInit } from '../plans/plan-init.ts';
import { questionsOf } from '../steps/handlers.ts';
import { brief } from '../testing/init-steps.ts';
import * as three from '../testing/observations.ts';
import type { Observed } from './observed.ts';

const { desired, except, factsOf, formed, h1, h2, h3 } = three;
const identity = { uuid: 'uuid-1', opVersion: 100_000 };
const gluster = { version: '10.3', peers: [], connected: [], family: 'ipv4' } as const;

/** A new server has the address of the third one. */
const renewed: Observed = {
  ...formed,
  ...three.thirdIsDead,
  facts: new Map([
    [h1, factsOf(h1, { ...formed.facts.get(h1), gluster: { ...gluster, ...identity } })],
    ...[...formed.facts].filter(([ip]) => ip === h2),
    [h3, factsOf(h3)],
  ]),
  joinSecrets: new Map([[h3, three.joinSecret]]),
  peers: [three.peer(h2), { ...three.peer(h3), state: 'rejected' }],
};

describe('a new server with the address of a lost one', () => {
  const { steps } = planInit(renewed, desired);

  test('takes its place in the Swarm, the pool and among the bricks', () => {
    expect(preflight(renewed, desired)).toEqual([]);
    expect(steps.map(brief)).toEqual([
      'node.enrol 3',
      'node.replace 3',
      'pool.readmit 3',
      'peers.await 2',
      'peers.await 3',
      'volume.resetBrick',
      'join.open',
      'member.await 3',
      'join.close',
      'swarm.label 3',
      'serving.assign',
      'swarm.promote 3',
      'serving.await 3',
    ]);
  });

  test('ends the shut-out of its address, while a degraded member stays shut out', () => {
    const shutOut = { kind: 'node', nodes: [h3] } as const;
    const stepsFor = (observed: Observed) => {
      const status = new Map([...observed.status].map(([ip, each]) => [ip, { ...each, shutOut }]));
      return planInit({ ...observed, status }, desired).steps.map(brief);
    };
    expect(stepsFor(renewed).slice(2, 4)).toEqual(['node.readmit 3', 'pool.readmit 3']);
    expect(stepsFor(formed)).toEqual([]);
  });

  test('gets the identity by which the pool knows the lost one', () => {
    const others = [h2, h3].map((ip) => ({ ip, uuid: `uuid-${ip}` }));
    const members = [{ ip: h1, uuid: identity.uuid }, ...others];
    expect(steps[2]).toMatchObject({ pool: { opVersion: identity.opVersion, members } });
  });

  test('needs only one confirmation', () => {
    const asked = steps.filter((step) => 'destructive' in step);
    expect(questionsOf(asked)).toEqual([{ title: `Replacing ${h3}`, word: `replace ${h3}` }]);
  });

  test('is completed after an interrupted run', () => {
    const joined = { ...renewed, peers: formed.peers, swarmNodes: formed.swarmNodes.slice(0, 2) };
    const members = except(three.contents.members, h3, null);
    const seen = { ...joined, contents: { ...three.contents, members } };
    expect(planInit(seen, desired).steps.map(brief).slice(0, 3)).toEqual([
      'node.enrol 3',
      'volume.resetBrick',
      'join.open',
    ]);
  });
});
