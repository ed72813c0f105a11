import { expect, test } from '@jest/globals';
import { h1, h3, statusOf } from '@krillmanager/core/testing/three-nodes';
import { desired, formed } from '../testing/observations.ts';
import { newKeys } from './plan-new-keys.ts';

test('a node with a barred brick is refused, because it cannot publish its new key on the volume', () => {
  const faults = [{ code: 'brick-barred', what: '', todo: '', about: [h3] }];
  const status = new Map([
    ...formed.status,
    [h1, { ...statusOf(h1), faults }],
    [h3, statusOf(h3, { brick: { complete: true, aheadOf: [] } })],
  ]);
  const messages = newKeys.check({ ...formed, status }, desired).map(({ message }) => message);
  expect(messages).toContainEqual(expect.stringContaining(`${h3} is barred`));
});
