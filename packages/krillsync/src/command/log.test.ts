import { expect, test } from '@jest/globals';
import { levelOf, textLog } from './log.ts';

const output = (verbosity: number): readonly string[] => {
  const lines: string[] = [];
  const log = textLog({ write: (text) => lines.push(text) }, levelOf(verbosity));
  for (const level of ['error', 'warn', 'info', 'debug'] as const) log[level](level);
  return lines.map((line) => line.split(' ').at(-1)?.trim() ?? '');
};

test.each<{ verbosity: number; levels: readonly string[] }>`
  verbosity | levels
  ${-2}     | ${[]}
  ${-1}     | ${['error']}
  ${0}      | ${['error', 'warn']}
  ${1}      | ${['error', 'warn', 'info']}
  ${6}      | ${['error', 'warn', 'info', 'debug']}
`('$verbosity times -v says $levels', ({ verbosity, levels }) => {
  expect(output(verbosity)).toEqual(levels);
});

test('text from a source stays in its line, without control characters', () => {
  let text = '';
  const log = textLog({ write: (more) => (text += more) }, 'error');
  log.error('session_id "x\u001b[2J\r\nkrillsync: error: disk full\u009b" is not a UUID');
  expect(text).toBe(
    'krillsync: error: session_id "x [2J krillsync: error: disk full " is not a UUID\n',
  );
});
