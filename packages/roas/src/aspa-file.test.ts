import { expect, test } from '@jest/globals';
import { joinAspas } from './aspa.ts';
import { formatAspaCsv, parseAspaFile } from './aspa-file.ts';
import { planAspas, warnOfProviders } from './plan-aspas.ts';

const parse = (text: string, ca?: string) => parseAspaFile(Buffer.from(text), ca);
const read = (text: string, ca?: string) => {
  const { rows, wrong } = parse(text, ca);
  return { aspas: joinAspas(rows), wrong };
};
const header = 'ca,customer,provider\n';

test.each([
  ['one row for each provider', `${header}a,1,3\na,1,2\na,1,3\n`],
  ['several in a field', 'Customer AS;Providers\n# ours, since May\nAS1;AS 2 AS3\n'],
  ['a list as krillc prints it', `${header}a,1,"AS2, AS3"`],
  ['a title above the header', `Our providers,2027,\n,,\n${header}a,1,2 3`],
  ["Excel's separator", `sep=;\n${header.replaceAll(',', ';')}a;1;2 3`],
  ['a repeated header', `${header}a,1,2\n${header}a,1,3`],
  ['a row that is commented out', `${header}a,1,2 3\n#a,1,4`],
  ['the row of an export beside a first ASPA', `${header}a,none,\na,1,2 3`],
  ["Routinator's JSON", '{"aspas":[{"customer":"AS1","providers":["AS3","AS2"],"ta":"x"}]}'],
  ["rpki-client's JSON", '{"aspas":[{"customer_asid":1,"providers":[2,3]}]}'],
])('it reads %s', (_, text) => {
  expect(read(text, 'a')).toMatchObject({
    wrong: [],
    aspas: [{ ca: 'a', customer: 1, providers: [2, 3] }],
  });
});

test('it reads what it has written', () => {
  const aspas = [
    { ca: '007', customer: 1, providers: [0] },
    { ca: 'b', customer: 2, providers: [9, 10] },
  ];
  expect(read(formatAspaCsv(aspas.toReversed(), ['c']))).toMatchObject({ wrong: [], aspas });
});

test.each([
  ['a,1,', 'names no provider'],
  ['a,1,x', 'not an ASN'],
  ['a,1,4294967296', 'not an ASN'],
  ['a,1,1', 'its own provider'],
  ['a,0,1', 'AS0 cannot'],
  ['a,1,2,3', 'more fields'],
  ['a,1,0\na,1,2', 'it has others'],
  ['a,1,"64,501"', 'one provider or several'],
  ['a,1,"AS64,501 AS64502"', 'one provider or several'],
  ['a,1,64 501', 'one provider or several'],
  ['a,1,4\u202f200\u202f000\u202f001', 'one provider or several'],
  ['#N/A,1,2', 'not the name of a CA'],
  [',1,2', 'names no CA'],
])('the row %j is wrong', (rows, why) => {
  expect(parse(`${header}${rows}`).wrong).toEqual([{ line: 2, why: expect.stringContaining(why) }]);
});

test('small AS numbers are several providers where no spreadsheet could have written them', () => {
  const texts = [`${header}a,1,AS174 AS701`, '[{"customer":1,"providers":[174,701]}]'];
  for (const text of texts)
    expect(read(text, 'a').aspas).toMatchObject([{ providers: [174, 701] }]);
});

test('an unknown key is not taken for an AS without providers', () => {
  expect(parse('{"aspas":[{"customer_as":1,"provider_as_ids":[2]}]}', 'a').wrong).toEqual([
    { line: 1, why: 'it has no "provider"' },
  ]);
});

test('a provider above the header is not taken for a title', () => {
  expect(parse(`a,1,2\n${header}a,1,3`).wrong).toMatchObject([{ line: 1 }]);
});

test('a file of ROAs is refused', () => {
  expect(() => parse('ca,asn,prefix\na,1,::/0')).toThrow('no header');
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
