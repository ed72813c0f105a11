import { expect, test } from '@jest/globals';
import type { Ip } from '../base/ip.ts';
import { h1, h2 } from '../testing/three-nodes.ts';
import { type FaultAt, foldFaults } from './fold-faults.ts';

const at = (node: Ip | null, code: string, what = code): FaultAt => ({
  code,
  node,
  what,
  todo: 'act',
});
const shown = (...found: readonly FaultAt[]) =>
  foldFaults(found).map(({ code, node, nodes }) => [code, node, nodes]);

test('a fault of one node has this node, and its place in the manual', () => {
  expect(foldFaults([at(h1, 'disk-full')])).toEqual([
    { ...at(h1, 'disk-full'), nodes: [h1], manual: 'docs/runbooks/disk-full.md' },
  ]);
});

test('the same fault on several nodes is one, whenever they have noticed it', () => {
  const since = (time: string) => `nothing new since 2026-12-23T07:${time}.000Z`;
  const found = [at(h1, 'nothing-new', since('26:12')), at(h2, 'nothing-new', since('27:01'))];
  expect(shown(...found)).toEqual([['nothing-new', null, [h1, h2]]]);
});

test('faults with one code that say different things stay apart', () => {
  const found = [at(h1, 'port-closed', 'port 443'), at(h1, 'port-closed', 'port 873')];
  expect(foldFaults(found).map(({ what }) => what)).toEqual(['port 443', 'port 873']);
});

test('a cause hides its consequences on its own node only', () => {
  expect(shown(at(h1, 'volume-silent'), at(h1, 'copy-down'), at(h2, 'copy-down'))).toEqual([
    ['volume-silent', h1, [h1]],
    ['copy-down', h2, [h2]],
  ]);
});

test('a fault of the cluster hides its consequences on all nodes, and nothing else', () => {
  expect(shown(at(h1, 'volume-full'), at(h2, 'volume-no-writes'), at(h2, 'clock-wrong'))).toEqual([
    ['volume-full', null, [h1]],
    ['clock-wrong', h2, [h2]],
  ]);
});

test.each(['hsm-away', 'constructor'])('the unknown code %s is shown', (code) => {
  expect(foldFaults([at(h1, code)])).toEqual([
    { ...at(h1, code), nodes: [h1], manual: 'docs/runbooks/other.md' },
  ]);
});

test('a hold hides no fault of the audit', () => {
  const codes = ['update-held', 'roas-invalid', 'ca-cannot-sign', 'audit-fails'];
  expect(shown(...codes.map((code) => at(h1, code))).map(([code]) => code)).toEqual(codes);
});
