import { execFileSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { isProductFile, selectingPaths } from './selects.ts';
import { isInReadme, outsideSample, readSuites, type Suite, unitFiles } from './suites.ts';
import { sumOfMinutes, turnsOf } from './turns.ts';

const suites = readSuites();
const listFiles = ['ls-files', '--cached', '--others', '--exclude-standard'];
const allFiles = execFileSync('git', listFiles, { encoding: 'utf8' }).split('\n');
const names = (some: readonly Suite[]) => some.map(({ name }) => name).toSorted();

test('suites.yaml has a row for each file of a suite, and a file for each row', () => {
  const files = globSync('packages/*/src/**/*.lab.test.ts').toSorted();
  expect(suites.flatMap(({ file }) => file ?? []).toSorted()).toEqual(files);
  expect(names(suites.filter(({ file }) => file === null))).toEqual(['manual', 'unit']);
});

test('each path of suites.yaml exists, so that no move of a file hides it from its suite', () => {
  const gone = suites.flatMap(({ name, paths }) =>
    paths
      .filter((path) => !allFiles.some((file) => file.startsWith(path)))
      .map((path) => `${name}: ${path}`),
  );
  expect(gone).toEqual([]);
});

test('each long file exists, and is in one of four successive samples', () => {
  const samples = suites.flatMap((suite) =>
    [7, 8, 9, 10].flatMap((seed) =>
      suite.longFiles.filter((file) => !outsideSample(suite, seed).includes(file)),
    ),
  );
  expect(samples.toSorted()).toEqual(suites.flatMap(({ longFiles }) => longFiles).toSorted());
  expect(unitFiles()).toEqual(expect.arrayContaining(samples));
});

test("each product file selects a suite beyond the README's, so that no release keeps a stale pass", () => {
  const changes = allFiles.filter(isProductFile).map((path) => ({ path, isCode: true }));
  const coveredPaths = new Set(
    suites.flatMap((suite) => (isInReadme(suite) ? [] : selectingPaths(suite, suites, changes))),
  );
  expect(coveredPaths).toContain('packages/core/src/index.ts');
  expect(changes.filter(({ path }) => !coveredPaths.has(path))).toEqual([]);
});

test("CI's turns reach each suite without a VM once, and none takes more than twenty minutes", () => {
  const turns = turnsOf(suites);
  const others = suites.filter(({ needs }) => !needs.includes('vm'));
  expect(names(turns.flat())).toEqual(
    names(others).filter((name) => name !== 'manual' && name !== 'cluster'),
  );
  expect(turns.filter((turn) => sumOfMinutes(turn) > 20).map(names)).toEqual([]);
});

test('the suites that replace the cluster take three minutes, and need only a Krill', () => {
  const replacements = suites.filter(({ replacesCluster }) => replacesCluster);
  expect(sumOfMinutes(replacements)).toBeLessThanOrEqual(3);
  expect(new Set(replacements.flatMap(({ needs }) => needs))).toEqual(new Set(['krill']));
});
