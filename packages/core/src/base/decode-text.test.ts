import { expect, test } from '@jest/globals';
import { decodeText, typedWord, wordsOfList } from './decode-text.ts';

const text = 'name: Zoë\n';
const little = Buffer.from(text, 'utf16le');
const big = Buffer.from(little).swap16();

test.each([
  ['UTF-8', Buffer.from(text)],
  ['UTF-8 with a byte-order mark', Buffer.from(`\ufeff${text}`)],
  ['UTF-16, little end first', Buffer.concat([Buffer.from([0xff, 0xfe]), little])],
  ['UTF-16, big end first', Buffer.concat([Buffer.from([0xfe, 0xff]), big])],
  ['UTF-16 without a mark, little end first', little],
  ['UTF-16 without a mark, big end first', big],
])('reads %s', (_, bytes) => {
  expect(decodeText(bytes)).toBe(text);
});

test.each(['', 'x'])('reads the short text "%s"', (short) => {
  expect(decodeText(Buffer.from(short))).toBe(short);
});

test.each([
  ['line ends of Windows and of old Macs', 'a\r\nb\rc', 'a\nb\nc'],
  ['spaces of web pages', 'a:\u00a0b\u202fc', 'a: b c'],
  ['what cannot be seen', 'exa\u00admple\u200b.net\ufeff', 'example.net'],
])('removes invisible characters: %s', (_, written, plain) => {
  expect(decodeText(Buffer.from(written))).toBe(plain);
});

test.each(['a,b', 'a, b', 'a; b', 'a b', ' a\u00a0b\u200b\n'])('divides the list "%s"', (list) => {
  expect(wordsOfList(list)).toEqual(['a', 'b']);
});

test('keeps the place of a word that is missing', () => {
  expect(['', 'a,,b', 'a,'].map(wordsOfList)).toEqual([[''], ['a', '', 'b'], ['a', '']]);
});

test.each([
  ['–slave-ips=“10.0.0.2,10.0.0.3”', '--slave-ips=10.0.0.2,10.0.0.3'],
  ['—json', '--json'],
  ['https://a.example/n.xml\u00a0', 'https://a.example/n.xml'],
  ['/etc/a–b', '/etc/a–b'],
])('takes %s from a web page for %s', (pasted, typed) => {
  expect(typedWord(pasted)).toBe(typed);
});
