import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { type HealthQuestion, lineOf, questionSchema, readLines } from './health-frames.ts';

test('a question fills a packet, and is read after any junk and in any pieces', async () => {
  const question = { askedAt: 12.5, lacks: [] };
  const line = lineOf(question, 1500);
  expect(line.length).toBeGreaterThan(1500);
  const isRead = (junk: string, cut: number): void => {
    const taken: HealthQuestion[] = [];
    const read = readLines(questionSchema, (each) => taken.push(each));
    const bytes = Buffer.from(`${junk}\n${line}`);
    read(bytes.subarray(0, cut));
    read(bytes.subarray(cut));
    expect(taken).toEqual([question]);
  };
  const junk = fc.oneof(fc.json(), fc.string({ unit: 'binary' }));
  await fc.assert(fc.property(junk, fc.nat(1600), isRead), { seed: 56 });
});
