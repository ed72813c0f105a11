import { expect, test } from '@jest/globals';
import { onChange } from './until.ts';

test('a line is reported if it differs from the last one; undefined is ignored', () => {
  const told: string[] = [];
  const tell = onChange((line) => void told.push(line));
  for (const line of [undefined, 'a', 'a', undefined, 'a', 'b', 'a', undefined]) tell(line);
  expect(told).toEqual(['a', 'b', 'a']);
});
