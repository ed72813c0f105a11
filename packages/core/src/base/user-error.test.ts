import { expect, test } from '@jest/globals';
import { messageOf } from './user-error.ts';

test('if no address of a host answers, the error names each address', () => {
  const refused = ['192.0.2.1:443', '[2001:db8::1]:443'].map((at) => new Error(`refused by ${at}`));
  expect(messageOf(new AggregateError(refused))).toBe(
    'refused by 192.0.2.1:443; refused by [2001:db8::1]:443',
  );
});

test("Node's advice about its own option is left out, because operators cannot give that", () => {
  const advice = 'if the root CA is installed locally, try running Node.js with --use-system-ca';
  expect(messageOf(new Error(`self-signed certificate; ${advice}`))).toBe(
    'self-signed certificate',
  );
});
