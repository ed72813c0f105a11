import { describe, expect, test } from '@jest/globals';
import { overlaps, smallestWith } from './prefixes.ts';

describe('two networks overlap', () => {
  test.each([
    ['10.0.0.0/8', '10.255.0.0/16', true],
    ['10.0.0.0/24', '10.0.0.255', true],
    ['10.0.0.0/24', '10.0.1.0/24', false],
    ['10.0.0.128/25', '10.0.0.127', false],
    ['255.255.255.255', '255.0.0.0/8', true],
    ['0.0.0.0/0', '203.0.113.9', true],
    ['fd55::/64', '10.0.0.0/8', false],
  ])('%s and %s: %j', (one, other, expected) => {
    expect(overlaps(one, other)).toBe(expected);
    expect(overlaps(other, one)).toBe(expected);
  });
});

test('a route is the smallest network with the address', () => {
  const routes = ['172.16.0.0/12', '172.17.5.0/24', '172.17.0.0/16'].map((network) => ({
    network,
  }));
  expect(smallestWith(routes, '172.17.5.9')?.network).toBe('172.17.5.0/24');
  expect(smallestWith(routes, '172.17.6.9')?.network).toBe('172.17.0.0/16');
  expect(smallestWith(routes, '10.0.0.1')).toBeUndefined();
});
