import { expect, test } from '@jest/globals';
import { h2, h3 } from '../testing/three-nodes.ts';
import { describeDistance } from './distance.ts';

test('zones of one region are no reason for a note', () => {
  expect(
    describeDistance(
      new Map([
        [h2, 0.3],
        [h3, 2],
      ]),
    ),
  ).toBeNull();
});

test('a note names the far servers, and what they cost', () => {
  expect(
    describeDistance(
      new Map([
        [h2, 2],
        [h3, 81],
      ]),
    ),
  ).toMatch(
    /^a round trip to 10.55.0.3 takes about 80 ms, so each ROA takes about 20 s longer.*mirrors/,
  );
});
