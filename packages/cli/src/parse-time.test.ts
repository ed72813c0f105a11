import { expect, test } from '@jest/globals';
import { describeLogTime, parseLogTime } from './parse-time.ts';

const now = new Date(2026, 10, 21, 20, 10, 5);
const local = (...parts: [number, number, number, number, number, number]): string =>
  new Date(...parts).toISOString().replace('Z', '000000Z');

test.each([
  ['now', local(2026, 10, 21, 20, 10, 5)],
  ['5s', local(2026, 10, 21, 20, 10, 0)],
  ['1h10m', local(2026, 10, 21, 19, 0, 5)],
  ['10min', local(2026, 10, 21, 20, 0, 5)],
  ['1 hour ago', local(2026, 10, 21, 19, 10, 5)],
  ['2 days 1h 5 seconds ago', local(2026, 10, 19, 19, 10, 0)],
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

test.each([
  '',
  '2',
  '2x',
  'tomorrow',
  '2026-13-01',
  '2026-11-01 25:00',
  '1.5h',
  '-2h',
  '1 month ago',
  '5ms',
  '1M',
  'ago',
])('"%s" is not a time', (text) =>
  expect(() => parseLogTime('--since', text, now)).toThrow(`--since=${text} is not a`),
);

test.each([
  [
    '2026-11-21 20:08',
    ", read in this server's time zone, is 2026-11-21T23:08:00Z, which is in the future",
  ],
  ['today', ", read in this server's time zone, is 2026-11-21T03:00:00Z"],
  ['2026-11-21T20:08:00Z', ' is 2026-11-21T20:08:00Z'],
  ['2026-11-21 19:08-01:00', ' is 2026-11-21T20:08:00Z'],
  ['10min', ' is 2026-11-21T20:00:00Z'],
])('west of UTC, %s%s', (text, meaning) => {
  process.env['TZ'] = 'America/Sao_Paulo';
  expect(describeLogTime('--since', text, new Date('2026-11-21T20:10Z'))).toBe(
    `--since=${text}${meaning}`,
  );
});
