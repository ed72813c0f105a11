import { expect, test } from '@jest/globals';
import type { Ip } from '@krillmanager/core';
import { describeDoubts } from '@krillmanager/storage/survivors/describe-doubt';
import type { StatusJson } from '../harness/cluster.ts';
import { confirmed, remediesIn, remedyTimer } from './remedies.ts';

const decision = 'krillmanager compare-copies --from 10.0.0.3';
const backup = 'krillmanager backup';
const removal = 'krillmanager --slave-ips=10.0.0.2 init';

test.each([
  ['survivors-differ', `If you cannot, run "${decision}", which asks`, true, [{ line: decision }]],
  ['backup-fails', `run "${backup}" on this node`, true, [{ line: backup, ip: '10.0.0.2' }]],
  ['survivors-differ', `run "${decision}"`, false, []],
  ['copies-differ', 'see "krillmanager compare-copies"', true, []],
  ['init-unfinished', `run "${removal}"`, false, [{ line: removal }]],
  ['init-unfinished', `run "${removal}"`, true, []],
  ['volume-no-quorum', 'run "krillmanager recover" on 10.0.0.2', true, []],
  ['node-shut-out', 'run "krillmanager undrain 10.0.0.2"', false, []],
])('%s says: %s (a node is absent: %s)', (code, remedy, hasAbsent, remedies) => {
  const faults = [{ code, nodes: ['10.0.0.2'], what: 'a fault', todo: remedy }];
  const status = { ok: false, copiesWhole: true, nodes: [], faults } as unknown as StatusJson;
  expect(remediesIn(status, hasAbsent)).toEqual(remedies);
});

test('the brick with the most recent file is chosen', () => {
  const holdings = [
    { node: '10.0.0.1' as Ip, isUnblamed: false, fileCount: 0, newest: null },
    {
      node: '10.0.0.2' as Ip,
      isUnblamed: false,
      fileCount: 9,
      newest: { path: 'krill/a', modifiedMs: 1 },
    },
    {
      node: '10.0.0.3' as Ip,
      isUnblamed: false,
      fileCount: 1,
      newest: { path: 'krill/b', modifiedMs: 2 },
    },
  ];
  const advice = describeDoubts({ doubts: [{ path: 'krill/a', cause: 'corrupt' }], holdings });
  const faults = [{ code: 'survivors-differ', nodes: ['10.0.0.2'], ...advice }];
  const status = { ok: false, copiesWhole: true, nodes: [], faults } as unknown as StatusJson;
  expect(remediesIn(status, true)).toEqual([{ line: decision }]);
});

test.each([
  ['krillmanager init', false, true],
  ['krillmanager init', true, false],
  ['krillmanager accept', true, true],
  [decision, true, true],
])('%s (a node is absent: %s) gets --yes: %s', (line, hasAbsent, isConfirmed) => {
  expect(confirmed(line, hasAbsent)).toBe(isConfirmed ? `${line} --yes` : line);
});

test.each([
  ['krillmanager init', [46]],
  [decision, [6, 53]],
])('"%s" is recommended for a minute, and runs after %j s', (line, times) => {
  const nextRemedy = remedyTimer();
  const seconds = Array.from({ length: 60 }, (_, second) => second);
  expect(seconds.filter((second) => nextRemedy([{ line }], second * 1000))).toEqual(times);
});
