import { expect, test } from '@jest/globals';
import type { LabHost } from '@krillmanager/testkit/lab';
import type { StatusJson } from '../harness/cluster.ts';
import type { Happening } from './history.ts';
import { backoffMs, followReadmissions } from './readmissions.ts';

const shutOuts = (count: number, ...hosts: LabHost[]): Happening[] =>
  Array(count).fill({ kind: 'shut-out', part: 'node', hosts });
const byTimer: Happening = { kind: 'readmitted', host: 'h1', by: 'timer' };
const byUndrain: Happening = { ...byTimer, by: 'undrain' };

test.each<readonly [string, number, readonly Happening[]]>([
  ['a first fault', 20, shutOuts(1, 'h1')],
  ['two relapses', 80, [...shutOuts(2, 'h1'), byTimer, ...shutOuts(1, 'h1')]],
  ['many relapses', 1800, shutOuts(12, 'h1')],
  [
    'relapses of its link and of another node',
    20,
    [...shutOuts(3, 'h1', 'h2'), ...shutOuts(3, 'h2')],
  ],
  ['an undrain', 20, [...shutOuts(3, 'h1'), byUndrain, ...shutOuts(1, 'h1')]],
])('after %s, a node may wait for %i s', (_what, seconds, entries) => {
  expect(backoffMs(entries, ['h1'])).toBe(seconds * 1000);
});

/** h1 has these faults, 15 s apart. h2 is a worker. @returns the commands and the new entries */
async function follow(past: readonly Happening[], codes: readonly string[]) {
  const entries = [...past];
  const commands: string[] = [];
  const poll = followReadmissions(
    { hostOf: (ip) => `h${Number(ip.at(-1))}` },
    { entries, record: (entry) => entries.push(entry) },
    async (host, line) => commands.push(`${host}: ${line}`) > 0,
  );
  const nodes = ['manager', 'worker', 'manager'].map((swarm, at) => ({ ip: `::${at + 1}`, swarm }));
  for (const [at, code] of codes.entries())
    await poll({ nodes, faults: [{ code, nodes: ['::1'] }] } as unknown as StatusJson, at * 15_000);
  return [...commands, ...entries.slice(past.length)];
}

const waitThenHeal = [...Array(3).fill('node-shut-out'), 'volume-not-mounted'];

test('the first readmission is left to the timer, and so is each short wait', async () => {
  expect(await follow(shutOuts(5, 'h1'), waitThenHeal)).toEqual([byTimer]);
  expect(await follow([byTimer, ...shutOuts(2, 'h1')], waitThenHeal)).toEqual([byTimer]);
});

test('a later long wait is ended on another manager', async () => {
  expect(await follow([byTimer, ...shutOuts(3, 'h1')], waitThenHeal)).toEqual([
    'h3: krillmanager undrain ::1',
    byUndrain,
  ]);
});

test('a node that fails again while it waits is not readmitted', async () => {
  const codes = ['node-shut-out', 'disk-stalls', 'node-shut-out', 'node-shut-out'];
  expect(await follow([byTimer, ...shutOuts(3, 'h1')], codes)).toEqual([]);
});
