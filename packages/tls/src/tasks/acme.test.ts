import { expect, test } from '@jest/globals';
import { namesWatch } from './acme.ts';

test('a name that gets a new address has moved, but only a few times', async () => {
  const answers = [1, 1, 2, 1, 3, 4, 5, 6];
  const hasMoved = namesWatch(async () => [`192.0.2.${answers.shift()}`]);
  const found: boolean[] = [];
  while (answers.length > 0) found.push(await hasMoved(['rrdp.example.net']));
  expect(found).toEqual([false, false, true, false, true, true, true, false]);
});
