import { expect, test } from '@jest/globals';
import { inNoSwarm } from '@krillmanager/core';
import { h1, h2, h3 } from '@krillmanager/core/testing/three-nodes';
import type { Observed } from '../state/observed.ts';
import { desired, formed, swarmNode } from '../testing/observations.ts';
import { planMembers } from './plan-members.ts';

const unlabelled = { swarmNodes: [h1, h2, h3].map((ip) => swarmNode(ip, { labels: {} })) };
const two = { ...desired, nodes: [h1, h2] };

test.each<[string, Partial<Observed>, typeof desired, readonly string[]]>([
  ['who founds the Swarm', { swarm: inNoSwarm, swarmNodes: [] }, desired, ['leads', 'ok', 'ok']],
  ['who founded it, and died then', unlabelled, desired, ['leads', 'ok', 'ok']],
  [
    'another manager',
    { ...unlabelled, swarm: { ...formed.swarm, leader: false } },
    desired,
    ['ok', 'ok', 'ok'],
  ],
  ['who has only one beside it', { swarm: inNoSwarm, swarmNodes: [] }, two, ['ok', 'ok']],
  ['all have their labels', {}, desired, []],
])('init sets the initial Krill labels: %s', (_what, change, wanted, values) => {
  const steps = planMembers({ ...formed, ...change }, wanted);
  expect(steps.flatMap((step) => (step.kind === 'swarm.label' ? [step.value] : []))).toEqual(
    values,
  );
});
