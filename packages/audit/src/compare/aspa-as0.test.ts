import { expect, test } from '@jest/globals';
import { aspaText } from '../payload-text.ts';
import { findAs0BesideProviders } from './aspa-as0.ts';

test.each([
  [aspaText(7, [9, 0]), true],
  [aspaText(7, [0]), false],
  [aspaText(7, [10, 20]), false],
  ['192.0.2.0/24 => 0', false],
])('%s has AS0 beside providers: %s', (payload, has) => {
  expect(findAs0BesideProviders(payload, 'ca') !== null).toBe(has);
});
