import { describe as about, expect, test } from '@jest/globals';
import { parseIp } from '@krillmanager/core';
import { h1, h2, h3 } from '@krillmanager/core/testing/three-nodes';
import type { Plan } from '../steps/step.ts';
import { desired, formed, untouched } from '../testing/observations.ts';
import { planInit } from './plan-init.ts';

const told = ['service.apply', 'swarm.promote', 'swarm.demote', 'krill.await', 'node.evict'];

const order = ({ steps }: Plan): readonly string[] =>
  steps.map(({ kind }) => kind).filter((kind) => told.includes(kind));

const nodes = [h1, h3, parseIp('10.55.0.4')];
const wanted = { ...desired, nodes, settings: { ...desired.settings, nodes } };

about('managers are made', () => {
  test('while Krill starts', () => {
    expect(order(planInit(untouched, desired))).toEqual([
      'service.apply',
      'swarm.promote',
      'swarm.promote',
      'krill.await',
    ]);
  });

  test('before a removed manager is demoted', () => {
    expect(order(planInit(formed, wanted))).toEqual([
      'swarm.promote',
      'swarm.demote',
      'node.evict',
    ]);
  });

  test('after a manager that is down was demoted', () => {
    const swarmNodes = formed.swarmNodes.map((node) => ({ ...node, ready: node.address !== h2 }));
    expect(order(planInit({ ...formed, swarmNodes }, wanted)).slice(0, 2)).toEqual([
      'swarm.demote',
      'swarm.promote',
    ]);
  });
});
