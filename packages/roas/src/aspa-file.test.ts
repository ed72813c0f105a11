import { expect, test } from '@jest/globals';
import { formatAspaCsv, parseAspaFile } from './aspa-file.ts';
import { planAspas, warnOfProviders } from './plan-aspas.ts';

const parse = (text: string, ca?: string) => parseAspaFile(Buffer.from(text), ca);
const header = 'ca,customer,provider\n';

test.each([
  ['one row for each provider', `${header}a,1,3\na,1,2\na,1,3\n`],
  ['several in a field', 'Customer AS;Providers\n# ours, since May\nAS1;AS 2 AS3\n'],
  ["Routinator's JSON", '{"aspas":[{"customer":"AS1","providers":["AS3","AS2"],"ta":"x"}]}'],
  ["rpki-client's JSON", '{"aspas":[{"customer_asid":1,"providers":[2,3]}]}'],
])('it reads %s', (_, text) => {
  expect(parse(text, 'a')).toMatchObject({
    wrong: [],
    aspas: [{ ca: 'a', customer: 1, providers: [2, 3] }],
  });
});

test('it reads what it has written', () => {
  const aspas = [
    { ca: '007', customer: 1, providers: [0] },
    { ca: 'b', customer: 2, providers: [9, 10] },
  ];
  expect(parse(formatAspaCsv(aspas.toReversed()))).toMatchObject({ wrong: [], aspas });
});

test.each([
  ['a,1,', 'names no provider'],
  ['a,1,x', 'not an ASN'],
  ['a,1,4294967296', 'not an ASN'],
  ['a,1,1', 'its own provider'],
  ['a,0,1', 'AS0 cannot'],
  ['a,1,2,3', 'more fields'],
  ['a,1,0\na,1,2', 'it has others'],
  ['a,1,2\na,none,', 'has no ASPA'],
  ['#N/A,1,2', 'begins with'],
  [',1,2', 'names no CA'],
])('the row %j is wrong', (rows, why) => {
  expect(parse(`${header}${rows}`).wrong).toEqual([{ line: 2, why: expect.stringContaining(why) }]);
});

test('a file of ROAs is refused', () => {
  expect(() => parse('ca,asn,prefix\na,1,::/0')).toThrow('no column "customer"');
  expect(() => parse('{"roas":[]}')).toThrow('without a list "aspas"');
});

test.each([
  [[2, 3], '2', [/loses the provider AS3/]],
  [[2], '0', [/loses the provider AS2/]],
  [[2], '2 3', []],
  [[0], '2', []],
  [null, '2', [/first ASPA/]],
])('from %j to %s, the plan warns %s', (before, after, warnings) => {
  const current = before ? [{ ca: 'a', customer: 1, providers: before }] : [];
  const observed = new Map([['a', { current, holds: () => true }]]);
  const steps = planAspas(parse(`${header}a,1,${after}`), observed, {
    unknownCa: '',
    unheldResource: String,
  });
  expect(steps).toHaveLength(1);
  expect(steps.flatMap(warnOfProviders)).toEqual(
    warnings.map((each) => expect.stringMatching(each)),
  );
});
