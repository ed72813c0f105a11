import { appendFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import type { LogStream } from '../log-entry.ts';
import { fileLog } from '../log-file.ts';

const name = 'nginx.log';
let directory: string;
beforeEach(() => {
  directory = temporaryDirectory();
});

const at = (second: number): string => `2026-11-21T20:10:${String(second).padStart(2, '0')}`;
const line = (second: number): string => `192.0.2.1 [${at(second)}.000+00:00] "GET /${second}"\n`;
const write = (file: string, ...seconds: readonly number[]): void =>
  appendFileSync(join(directory, file), seconds.map(line).join(''));

/** Seconds of the lines, until `enough` says that these are all. */
async function secondsOf(log: LogStream, enough = (_seconds: readonly number[]) => false) {
  const found: number[] = [];
  for await (const entries of log) {
    found.push(...entries.map((entry) => Number(entry.at.slice(17, 19))));
    if (enough(found)) break;
  }
  return found;
}

const open = (happens: readonly (() => void)[] = []) => {
  const left = [...happens];
  const sleep = async (): Promise<void> => left.shift()?.();
  const signal = new AbortController().signal;
  return fileLog({ directory, name, clock: { sleep }, signal });
};
const everything = { tail: null, since: null, until: null };

test.each([
  ['all', {}, [1, 2, 3, 4, 5, 6]],
  ['none', { tail: 0 }, []],
  ['the last of the newest file', { tail: 1 }, [6]],
  ['the last of several files', { tail: 3 }, [4, 5, 6]],
  ['more than there are', { tail: 9 }, [1, 2, 3, 4, 5, 6]],
  ['those before a time', { until: `${at(4)}.000000000Z` }, [1, 2, 3]],
  ['the last before a time', { until: `${at(4)}.000000000Z`, tail: 2 }, [2, 3]],
  ['those since a time', { since: `${at(5)}.000000000Z` }, [4, 5, 6]],
  ['those before everything', { until: `${at(0)}.000000000Z` }, []],
])('%s', async (_what, query, expected) => {
  write(`${name}-20261120T000000000Z`, 1, 2);
  write(`${name}-20261121T000000000Z`, 3, 4);
  write(name, 5, 6);
  write('rsyncd.log', 9);
  expect(await secondsOf(open().past({ ...everything, ...query }))).toEqual(expected);
});

test('it is followed over rotations, with lines that are still written to the old file', async () => {
  write(name, 1);
  const log = open([
    () => {
      write(name, 2);
      renameSync(join(directory, name), join(directory, `${name}-20261121T000000000Z`));
      writeFileSync(join(directory, name), '');
    },
    () => {
      write(`${name}-20261121T000000000Z`, 3);
      write(name, 4);
    },
  ]);
  expect(await secondsOf(log.past({ ...everything, tail: 0 }))).toEqual([]);
  expect(await secondsOf(log.follow(), ({ length }) => length === 3)).toEqual([2, 3, 4]);
});

test('a line that is still being written is given when it is whole', async () => {
  appendFileSync(join(directory, name), line(1).slice(0, 20));
  const log = open([() => appendFileSync(join(directory, name), line(1).slice(20))]);
  expect(await secondsOf(log.past(everything))).toEqual([]);
  expect(await secondsOf(log.follow(), ({ length }) => length === 1)).toEqual([1]);
});
