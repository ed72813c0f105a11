import { expect, test } from '@jest/globals';
import { wrapText } from './wrap-text.ts';

test.each([
  ['one line', 80, 'one line'],
  ['to be or not to be', 10, 'to be or\nnot to be'],
  ['to be or not\n\nto be', 8, 'to be or\nnot\n\nto be'],
  ['a https://rpki.example.net/rrdp/ b c', 12, 'a\nhttps://rpki.example.net/rrdp/\nb c'],
])('%j in %i columns', (text, columns, wrapped) => {
  expect(wrapText(text, columns)).toBe(wrapped);
});
