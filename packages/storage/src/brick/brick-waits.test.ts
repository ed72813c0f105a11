import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { parseFrames } from './brick-waits.ts';

/** Read 1.5 s after a mkdir began, while the third brick's disk was frozen. */
const frames = readFileSync(
  `${import.meta.dirname}/fixtures/frames-stalled-mkdir-10.3.txt`,
  'utf8',
);
const brickWaits = (text: string) =>
  [...parseFrames(text)].filter(([translator]) => translator.includes('-client-'));

test('only the brick that has not answered has a wait', () => {
  expect(brickWaits(frames)).toEqual([['krillmanager-client-2', expect.closeTo(1500, -2)]]);
});

test.each(['lk', 'entrylk', 'finodelk'])('a wait for %s blames no brick', (lock) => {
  expect(brickWaits(frames.replaceAll('fops->mkdir', `fops->${lock}`))).toEqual([]);
});

test('a list without times, or cut off anywhere, blames no other brick', () => {
  expect(brickWaits(frames.replace(/.*Creation_time.*/g, ''))).toEqual([]);
  const names = [...frames].flatMap((_, end) =>
    brickWaits(frames.slice(0, end)).map(([name]) => name),
  );
  expect(new Set(names)).toEqual(new Set(['krillmanager-client-2']));
});
