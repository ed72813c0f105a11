import { expect, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import type { StatusJson } from '../../harness/cluster.ts';
import { withJoinSecret } from '../../harness/join-secret.ts';
import { checkHistory } from '../checks/check-history.ts';
import type { Entry } from '../history.ts';
import { problemsIn } from '../remedies.ts';
import { roundsOf } from '../run-drill.ts';
import {
  absentHostFor,
  comeback,
  repairsIn,
  weightsBesideAbsence,
  withoutAbsent,
} from './absence.ts';
import { allFaults, faultsNamed, suitsShape } from './deal-faults.ts';
import type { Scene } from './faults.ts';

const among = allFaults.filter((fault) => suitsShape(fault, { nodes: 3, absent: true }));

test('the seed lets each node with a brick be the absent one', () => {
  expect([270_102, 270_103, 270_104].map(absentHostFor)).toEqual(['h1', 'h2', 'h3']);
});

test('the faults beside an absent node exist, are short, and only three destroy anything', () => {
  expect(among.map(({ name }) => name).toSorted()).toEqual(
    Object.keys(weightsBesideAbsence).toSorted(),
  );
  expect(among.filter((fault) => fault.destroys || fault.isAlone || fault.lastsAt)).toMatchObject([
    { name: 'lost-file' },
    { name: 'lost-command' },
    { name: 'damaged-file' },
  ]);
});

test('more than a quarter of the rounds cut the power of a survivor', () => {
  const plan = { among, absent: true, minutes: 40, seed: 1, log: () => undefined };
  const dealt = roundsOf(plan);
  const rounds = Array.from({ length: 300 }, () => dealt.next().value).flatMap((round) =>
    round ? [round.faults] : [],
  );
  const cuts = rounds.filter((faults) => faults.some(({ name }) => name === 'power-one'));
  expect(cuts.length).toBeGreaterThan(75);
});

test('the absent node stays off after a power cut of all', async () => {
  const booted: string[] = [];
  const lab = { kill: async () => undefined, boot: async (host: string) => booted.push(host) };
  const scene = { cluster: { lab }, hosts: ['h3', 'h2'], layout: { absent: 'h1' } };
  const repair = await faultsNamed('power-all')[0]?.strike(scene as unknown as Scene);
  await repair?.();
  expect(booted).toEqual(['h3', 'h2']);
});

test.each([
  [false, 'boot h1'],
  [true, `kill h1,wipe h1,boot h1,prepare h1,h3 krillmanager init --yes ${withJoinSecret}`],
])('the absent node returns (replaced: %s) by: %s', async (isReplaced, expected) => {
  const calls: string[] = [];
  const call = (name: string) => async (subject: string) => calls.push(`${name} ${subject}`);
  const lab = { kill: call('kill'), wipe: call('wipe'), boot: call('boot') };
  const scene = {
    cluster: { lab, prepareSlave: call('prepare') },
    hosts: ['h1', 'h3', 'h2'],
    layout: { managers: ['h2', 'h3'] },
    command: (host: string, line: string) => call(host)(line),
  };
  await comeback('h1', isReplaced).strike(scene as unknown as Scene);
  expect(calls.join()).toBe(expected);
});

const [absent, survivor] = ['10.0.0.1', '10.0.0.2'];
const faultOf = (code: string, nodes: readonly string[], what = code) => ({ code, nodes, what });
const down = faultOf('node-down', [absent]);
const overBudget = (action: string) =>
  faultOf('action-over-budget', [survivor], `the automatic action "${action}" waits`);
const judge = (faults: readonly object[]) => {
  const status = { ok: faults.length === 0, copiesWhole: false, nodes: [], faults };
  return problemsIn(withoutAbsent(status as unknown as StatusJson, absent));
};

test.each([
  ['only the absent node is down', [down], 0],
  ['a survivor is down, too', [faultOf('node-down', [absent, survivor])], 1],
  ['Krill crashes', [down, faultOf('krill-ends', [survivor])], 1],
  ['the lost quorum hides the absent node', [faultOf('volume-no-quorum', [])], 1],
  ['a new session waits for its budget', [down, overBudget('session-reset')], 0],
  ['a repair waits for its budget', [down, overBudget('survivor-repair')], 1],
])('status if %s', (_case, faults, problems) => expect(judge(faults)).toHaveLength(problems));

test('a status that is healthy beside a dead node does not pass', () => {
  expect(() => judge([])).toThrow('does not report that 10.0.0.1 is down');
});

test('repairs are found among the events, also beside a silent node', () => {
  const lines = [
    { at: '03:10', node: survivor, kind: 'action', code: 'survivor-repair', text: 'a file' },
    { at: '03:11', node: survivor, kind: 'fault', code: 'survivors-differ', text: 'another' },
    { node: absent, problem: 'its agent does not answer' },
  ];
  const output = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
  expect(repairsIn(output)).toEqual(['03:10 10.0.0.2 a file']);
});

const at = (minutes: number, entry: object) => ({ ...entry, atMs: minutes * minuteMs }) as Entry;
const round = (minutes: number, fault: string, host: string) =>
  ['struck', 'repaired'].map((kind) => at(minutes, { kind, fault, hosts: [host] }));
const settled = { kind: 'settled', problems: [] };

test.each([
  [[], 4.9, 0],
  [[], 5.1, 1],
  [[4], 8.9, 0],
  [[4], 9.1, 1],
  [[6], 7, 1],
  // The first one has not helped.
  [[4, 8], 10, 1],
])('decisions after %j minutes, a new ROA after %d: %i violations', (decisions, served, count) => {
  const entries = [
    ...round(10, 'power-one', 'h2'),
    ...decisions.map((minutes) => at(10 + minutes, { kind: 'deciding' })),
    at(10 + served, { kind: 'published' }),
  ];
  expect(checkHistory(entries)).toHaveLength(count);
});

test('the absent node may be shut out until it has recovered, and a survivor may not', () => {
  const shutOut = (minutes: number, host: string) =>
    at(minutes, { kind: 'shut-out', part: 'node', hosts: [host] });
  const entries = [
    ...[...round(0, 'absence', 'h1'), at(1, settled), shutOut(2, 'h1'), shutOut(3, 'h2')],
    ...[...round(4, 'return', 'h1'), shutOut(5, 'h1'), at(6, settled), shutOut(7, 'h1')],
  ];
  expect(checkHistory(entries).map(({ atMs }) => atMs / minuteMs)).toEqual([3, 7]);
});

test('a survivor has to be fresh during the absence, and the absent node three minutes after it', () => {
  const version = (kind: string, minutes: number, host: string, serial: number) =>
    at(minutes, { kind, host, serial, session: 's', hash: String(serial), transport: 'RRDP' });
  const entries = [
    ...[version('served', 0, 'h2', 1), ...round(0, 'absence', 'h1'), version('served', 1, 'h2', 2)],
    version('answered', 5, 'h3', 1),
    ...round(40, 'return', 'h1'),
    ...[version('answered', 42, 'h1', 1), version('answered', 44, 'h1', 1)],
  ];
  expect(checkHistory(entries).map(({ atMs }) => atMs / minuteMs)).toEqual([5, 44]);
});
