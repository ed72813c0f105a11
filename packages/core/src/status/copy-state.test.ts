import { expect, test } from '@jest/globals';
import { parseIp } from '../base/ip.ts';
import { replicaState } from './copy-state.ts';
import type { BrickReport, NodeStatus } from './node-status.ts';

const [a, b] = [parseIp('10.0.0.1'), parseIp('10.0.0.2')];
const even: BrickReport = { complete: true, aheadOf: [] };

test.each<readonly [string | null, Partial<NodeStatus>, BrickReport | undefined]>([
  ['good', { brick: even }, even],
  ['good', { brick: even, copyCount: 1 }, undefined],
  ['behind', { brick: even }, { ...even, aheadOf: [a] }],
  ['incomplete', { brick: { ...even, complete: false } }, even],
  ['incomplete', { brick: null, storage: 'down' }, even],
  ['unknown', { brick: even }, undefined],
  ['unknown', { brick: even }, { ...even, aheadOf: null }],
  ['unknown', { storage: 'ok' }, even],
  [null, { brick: null, storage: 'client' }, even],
])('a copy is %s with %j, beside %j', (state, own, other) => {
  const answers = new Map([
    [a, { faults: [], ...own }],
    [b, { faults: [], brick: other }],
  ]);
  expect(replicaState(a, answers as Map<never, NodeStatus>)).toBe(state);
});

test('a barred brick is no source, and its marks do not count, even if its node knows no bar', () => {
  const c = parseIp('10.0.0.3');
  const faults = [{ code: 'brick-barred', what: '', todo: '', about: [c] }];
  const answers = new Map<unknown, Partial<NodeStatus>>([
    [a, { brick: even, faults }],
    [b, { brick: even, faults: [] }],
    [c, { brick: { ...even, aheadOf: [a, b] }, faults: [] }],
  ]) as Map<never, NodeStatus>;
  expect([a, b, c].map((node) => replicaState(node, answers))).toEqual([
    'good',
    'good',
    'incomplete',
  ]);
});
