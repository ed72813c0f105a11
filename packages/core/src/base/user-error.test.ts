import { expect, test } from '@jest/globals';
import { messageOf } from './user-error.ts';

test('if no address of a host answers, the error names each address', () => {
  const refused = ['192.0.2.1:443', '[2001:db8::1]:443'].map((at) => new Error(`refused by ${at}`));
  expect(messageOf(new AggregateError(refused))).toBe(
    'refused by 192.0.2.1:443; refused by [2001:db8::1]:443',
  );
});
