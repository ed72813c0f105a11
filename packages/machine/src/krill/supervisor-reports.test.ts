import { globSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { fault, supervisorReports } from '@krillmanager/core';
import { krillPathsBelow } from '@krillmanager/supervisor/paths';
import { reportFaults } from '@krillmanager/supervisor/records';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import {
  hasFreshTroubles,
  readCaReport,
  readKrillTroubles,
  readSupervisorActions,
} from './supervisor-reports.ts';

let directory: string;
const file = () => join(directory, 'troubles.json');
const read = (nowMs = Date.now()) => readKrillTroubles(nowMs, directory);
const nothing = { faults: [], notes: [] };

beforeEach(() => {
  directory = temporaryDirectory();
});

const ends = (what: string) => fault('krill-ends', what, 'see its log');
const report = (...problems: readonly string[]): Promise<void> =>
  reportFaults({ ...krillPathsBelow('/'), troubles: file() }, problems.map(ends), null);

test('problems of the supervisor are read while they last', async () => {
  expect(await read()).toEqual(nothing);
  await report('a\u001b[2Jb');
  expect(await read()).toEqual({ faults: [ends('a [2Jb')], notes: [] });
  expect(await read(Date.now() + 100_000)).toEqual(nothing);
});

test('a report without problems differs from an old one, and from none', async () => {
  expect(await hasFreshTroubles(Date.now(), directory)).toBe(false);
  await report();
  expect(await hasFreshTroubles(Date.now(), directory)).toBe(true);
  expect(await hasFreshTroubles(Date.now() + 100_000, directory)).toBe(false);
});

test("Krill's silence is read while it is repeated, and its replacement for an hour", async () => {
  const faults = [fault('krill-silent', 'silent', 'wait')];
  await writeFile(join(directory, 'silence.json'), JSON.stringify({ faults, atMs: 0 }));
  await writeFile(join(directory, 'replaced.json'), '{"notes":["hung"],"atMs":0}');
  expect(await read(0)).toEqual({ faults, notes: ['hung'] });
  expect(await read(3_000_000)).toEqual({ faults: [], notes: ['hung'] });
  expect(await read(3_600_000)).toEqual(nothing);
});

test('of many problems, some are listed', async () => {
  await report(...'abcdefg');
  const { faults } = await read();
  expect(faults.map(({ what }) => what)).toEqual([...'abcde', 'and 2 more problems of Krill']);
});

test.each([
  ['a code of a later release is kept', { code: 'hsm-away', what: 'a', todo: 'b' }, 'hsm-away'],
  ['an invalid code is still a fault', { code: 'a"\n', what: 'a', todo: 'b' }, 'other'],
  ['an invalid fault is still one', null, 'other'],
])('%s', async (_what, written, code) => {
  await writeFile(file(), JSON.stringify({ faults: [written], atMs: 0 }));
  expect((await read(0)).faults).toMatchObject([{ code }]);
});

test('a repository alone reports its publishers, and no CA', async () => {
  await writeFile(join(directory, 'ca.json'), JSON.stringify({ publishers: 0, atMs: 0 }));
  expect(await readCaReport(0, directory)).toEqual({ ...nothing, publishers: 0 });
});

test('the report on a CA is read with a need that this release knows', async () => {
  const ca = (lacks: unknown) =>
    writeFile(join(directory, 'ca.json'), JSON.stringify({ handle: 'main', lacks, atMs: 0 }));
  await ca('parent');
  expect(await readCaReport(0, directory)).toEqual({
    ...nothing,
    ca: { handle: 'main', lacks: 'parent' },
  });
  await ca('a later need');
  expect(await readCaReport(0, directory)).toMatchObject({ ca: { lacks: null } });
  expect(await readCaReport(100_000, directory)).toEqual(nothing);
});

test.each(['{"problems":["x"', '{"problems":["x"]}', 'null', '{"problems":"x","atMs":0}'])(
  '%s counts as nothing',
  async (text) => {
    await writeFile(file(), text);
    expect(await read(0)).toEqual(nothing);
  },
);

test('each action that the supervisor records is read, and no action of the agent', async () => {
  const sources = globSync(join(import.meta.dirname, '../../../supervisor/src/**/*.ts'));
  const text = sources.map((source) => readFileSync(source, 'utf8')).join('');
  const codes = [...new Set(text.match(/(?<=\.record\(\s*')[a-z-]+/g))];
  const actions = [...codes, 'swarm-reset'].map((code, number) => ({
    number,
    atMs: 0,
    code,
    text: '',
  }));
  await writeFile(join(directory, supervisorReports.actions), JSON.stringify({ actions }));
  expect(codes).toContain('task-postpone');
  expect((await readSupervisorActions(directory)).map(({ code }) => code)).toEqual(codes);
});
