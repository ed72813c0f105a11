import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { faultCodes, rowOf } from './fault-codes.ts';

const codes = Object.keys(faultCodes);

test('all codes are in kebab-case', () => {
  expect(codes.filter((code) => !/^[a-z]+(-[a-z]+)*$/.test(code))).toEqual([]);
});

test('the glossary has each word of a code', () => {
  const terms = readFileSync('docs/glossary.md', 'utf8').match(/\*\*.+?\*\*/g) ?? [];
  const known = [...terms.join().toLowerCase().split(/\W+/), 'no', 'not', 'cannot', 'too', 'over'];
  expect(codes.flatMap((code) => code.split('-')).filter((word) => !known.includes(word))).toEqual(
    [],
  );
});

test('no fault explains itself through others, because then none of them would be shown', () => {
  const isCircular = (code: string, before: readonly string[]): boolean =>
    before.includes(code) ||
    (rowOf(code).explains ?? []).some((effect) => isCircular(effect, [...before, code]));
  expect(codes.filter((code) => isCircular(code, []))).toEqual([]);
});

const file = 'docs/reference.md';
const [begin, end] = ['<!-- codes -->', '<!-- end of codes -->'];

/**
 * With KRILLMANAGER_WRITE=1, the test writes the table instead of comparing it. The test of all
 * links, references.test.ts, then finds a place in the manual that does not exist.
 */
test('the reference has the table of all codes', () => {
  const rows = Object.entries(faultCodes).map(
    ([code, { means, manual }]) => `| [\`${code}\`](${manual}) | ${means} |`,
  );
  const table = [begin, '| code | meaning |', '|---|---|', ...rows, end].join('\n');
  const text = readFileSync(file, 'utf8');
  expect(text).toContain(begin);
  const current = text.replace(new RegExp(`${begin}[\\s\\S]*${end}`), () => table);
  if (process.env['KRILLMANAGER_WRITE'] === '1') writeFileSync(file, current);
  else expect(text).toBe(current);
});
