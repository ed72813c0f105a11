import { expect, test } from '@jest/globals';
import { parseLogTime } from './parse-time.ts';

const now = new Date(2026, 10, 21, 20, 10, 5);
const local = (...parts: [number, number, number, number, number, number]): string =>
  new Date(...parts).toISOString().replace('Z', '000000Z');

test.each([
  ['now', local(2026, 10, 21, 20, 10, 5)],
  ['5s', local(2026, 10, 21, 20, 10, 0)],
  ['1h10m', local(2026, 10, 21, 19, 0, 5)],
  ['2d', local(2026, 10, 19, 20, 10, 5)],
  ['today', local(2026, 10, 21, 0, 0, 0)],
  ['yesterday', local(2026, 10, 20, 0, 0, 0)],
  ['19:30', local(2026, 10, 21, 19, 30, 0)],
  ['2026-11-01', local(2026, 10, 1, 0, 0, 0)],
  ['2026-11-01 12:00', local(2026, 10, 1, 12, 0, 0)],
  ['2026-11-01T12:00:00Z', '2026-11-01T12:00:00.000000000Z'],
  ['2026-11-01T12:00:00.123456789Z', '2026-11-01T12:00:00.123000000Z'],
  ['2026-11-01 12:00:00 +02:00', '2026-11-01T10:00:00.000000000Z'],
])('%s', (text, expected) => expect(parseLogTime('--since', text, now)).toBe(expected));

test.each(['', '2', '2x', 'tomorrow', '2026-13-01', '2026-11-01 25:00', '1.5h', '-2h'])(
  '"%s" is not a time',
  (text) => expect(() => parseLogTime('--since', text, now)).toThrow(`--since=${text} is not a`),
);
