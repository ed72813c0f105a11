import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { placesBelow } from '../supervisor/paths.ts';
import { reportTroubles } from '../supervisor/records.ts';
import { readCaReport, readKrillTroubles } from './read-reports.ts';

let directory: string;
const file = () => join(directory, 'troubles.json');
const read = (nowMs = Date.now()) => readKrillTroubles(nowMs, directory);
const nothing = { problems: [], notes: [] };

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'troubles-'));
});
afterEach(() => rm(directory, { recursive: true }));

const report = (...problems: readonly string[]): Promise<void> =>
  reportTroubles({ ...placesBelow('/'), troubles: file() }, problems, []);

test('problems of the supervisor are read while they last', async () => {
  expect(await read()).toEqual(nothing);
  await report('a\u001b[2Jb');
  expect(await read()).toEqual({ problems: ['a [2Jb'], notes: [] });
  expect(await read(Date.now() + 100_000)).toEqual(nothing);
});

test('of many problems, some are listed', async () => {
  await report(...'abcdefg');
  const { problems } = await read();
  expect(problems).toEqual([...'abcde', 'and 2 more problems of Krill']);
});

test('a supervisor of an earlier release adds notes', async () => {
  await writeFile(file(), '{"problems":[],"notes":["a note"],"atMs":0}');
  expect(await read(0)).toEqual({ problems: [], notes: ['a note'] });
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
