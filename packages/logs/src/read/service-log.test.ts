import { expect, test } from '@jest/globals';
import type { Frame } from '@krillmanager/docker';
import { containerLines } from './service-log.ts';

const at = (second: number): string => `2026-11-21T20:10:0${second}.000000001Z`;
const frame = (second: number, text: string | Buffer, error = false): Frame => ({
  error,
  bytes: Buffer.concat([Buffer.from(`${at(second)} `), Buffer.from(text)]),
});

async function lines(...frames: readonly Frame[]) {
  async function* log() {
    yield frames;
  }
  const found: unknown[][] = [];
  for await (const entries of containerLines(log())) {
    found.push(...entries.map(({ at, error, line }) => [at, error, line]));
  }
  return found;
}

test('a line has the time of its frame', async () => {
  expect(await lines(frame(1, 'first é\n'), frame(2, '\n', true))).toEqual([
    [at(1), false, 'first é'],
    [at(2), true, ''],
  ]);
});

test('a long line is one, also when it was divided in a letter and between others', async () => {
  const [before, after] = [Buffer.from('é').subarray(0, 1), Buffer.from('é\n').subarray(1)];
  const found = await lines(frame(1, before), frame(1, 'other\n', true), frame(2, after));
  expect(found).toEqual([
    [at(1), true, 'other'],
    [at(1), false, 'é'],
  ]);
});

test('the last line may lack its end', async () => {
  expect(await lines(frame(1, 'cut'))).toEqual([[at(1), false, 'cut']]);
});
