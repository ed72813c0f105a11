import { expect, test } from '@jest/globals';
import { newKey } from '../testing/sample-keys.ts';
import { isIntactKey } from './key-file.ts';

const { id, text, damagedText } = newKey(2048);

test('a key is intact only under its own id', () => {
  expect([isIntactKey(id, text), isIntactKey(newKey().id, text)]).toEqual([true, false]);
});

test.each([
  ['empty', ''],
  ['cut short', text.slice(0, -9)],
  ['cut short, and still JSON', `${text.slice(0, -9)}"`],
  ['partly zeros', `${text.slice(0, 200)}${'\0'.repeat(64)}${text.slice(264)}`],
  ['not Base64', `${text.slice(0, 200)} ${text.slice(200)}`],
  ['other JSON', '{}'],
  ['wrong in its last number', damagedText],
])('a file that is %s fails', (_how, content) => {
  expect(isIntactKey(id, content)).toBe(false);
});

test('no wrong byte of any of its numbers passes', () => {
  const der = Buffer.from(JSON.parse(text), 'base64');
  // The bytes before are the header and the version.
  const passing = [...der.keys()].slice(7).filter((at) => {
    const changed = Buffer.from(der).fill((der[at] ?? 0) ^ 0x10, at, at + 1);
    return isIntactKey(id, JSON.stringify(changed.toString('base64')));
  });
  expect(passing).toEqual([]);
});
