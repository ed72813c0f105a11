import { expect, test } from '@jest/globals';
import { lineTime } from './log-entry.ts';

test.each([
  ['192.0.2.1 [2026-11-21T20:10:00.123+00:00] h "GET / HTTP/1.1" 200', '20:10:00.123'],
  ['2001:db8::1 [2026-11-21T20:10:00+00:00] h "GET / HTTP/1.1" 200', '20:10:00.000'],
  ['2026/11/21 20:10:00 [error] 7#7: *1 open() failed', '20:10:00.000'],
  ['2026/11/21 20:10:00 [32363] rsync on repo/ from localhost', '20:10:00.000'],
])('%s', (line, time) => expect(lineTime(line)).toBe(`2026-11-21T${time}000000Z`));

test('a line without a time has none', () => {
  expect(lineTime('nginx: [emerg] 2026/11/21 20:10:00')).toBeNull();
});
