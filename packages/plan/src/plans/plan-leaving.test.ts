import { describe, expect, test } from '@jest/globals';
import { hostName, type PoolPeer } from '@krillmanager/core';
import { h1, h2, h3 } from '@krillmanager/core/testing/three-nodes';
import type { Observed } from '../state/observed.ts';
import { describe as describeStep } from '../steps/handlers.ts';
import { desired, except, formed, thirdIsDead } from '../testing/observations.ts';
import { planLeaving } from './plan-leaving.ts';

/** How a third node with a peer in this state is removed from the pool; undefined if not at all. */
function detached(state: PoolPeer['state'] | null) {
  const others = formed.peers.filter(({ hosts }) => !hosts.includes(hostName(h3)));
  const third = formed.peers.find(({ hosts }) => hosts.includes(hostName(h3))) as PoolPeer;
  const peers = state === null ? others : [...others, { ...third, state }];
  const steps = planLeaving({ ...formed, peers }, { ...desired, nodes: [h1, h2] });
  return steps.find(({ kind }) => kind === 'pool.detach');
}

test.each(['member', 'joining', 'rejected'] as const)(
  'a removed node is also detached from the pool as %s',
  (state) => {
    expect(detached(state)).toMatchObject({ node: h3, host: hostName(h3) });
  },
);

test('a node that has left the pool is not detached again', () => {
  expect(detached(null)).toBeUndefined();
});

test('a node that leaves, alive or dead, loses its right to mount the volume', () => {
  const allow = { 'auth.allow': [h1, h2].join() };
  const volume = { ...desired.volume, options: allow };
  const wanted = { ...desired, nodes: [h1, h2], volume };
  const closing = (observed: Observed) =>
    planLeaving(observed, wanted).filter(({ kind }) => kind === 'volume.set');
  // An earlier run removed its access because it did not answer.
  const struckOff = { ...formed, volume: { ...volume, status: 'started' } } as const;
  const closed = [{ kind: 'volume.set', volume: volume.name, options: allow }];
  expect(closing(struckOff)).toEqual(closed);
  expect(closing({ ...struckOff, ...thirdIsDead })).toEqual(closed);
});

describe('a node whose agent does not answer is removed by force, and the operator sees', () => {
  const without3 = { ...desired, nodes: [h1, h2] };
  const silent = { ...formed, facts: except(formed.facts, h3, null) };
  const output = (observed: Observed): readonly string[] =>
    planLeaving(observed, without3)
      .filter((step) => 'destructive' in step)
      .map(describeStep);

  test('that it is up and goes on serving', () => {
    expect(output(silent)).toEqual([
      'remove 10.55.0.3 from the Swarm',
      'remove 10.55.0.3 from the GlusterFS pool by force: it is up, but its agent does not answer; it keeps serving old data until its agent runs again',
    ]);
  });

  test('the same when only Swarm knows that it is up', () => {
    const { peers } = { ...formed, ...thirdIsDead };
    expect(output({ ...silent, peers })[1]).toContain('it is up');
  });

  test('that it does not answer, if neither glusterd nor Swarm sees it', () => {
    expect(output({ ...formed, ...thirdIsDead })[1]).toMatch(
      /by force: it does not answer, so its disk keeps/,
    );
  });
});
