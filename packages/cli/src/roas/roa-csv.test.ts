import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { type Roa, roaText } from './roa.ts';
import { formatCsv, parseCsv } from './roa-csv.ts';

const header = 'ca,asn,prefix,max_length,comment\n';
const roa: Roa = { ca: 'a', asn: 64_496, prefix: '192.0.2.0/24', max_length: 24, comment: 'Köln' };
const plain = `${header}a,64496,192.0.2.0/24,24,Köln\n`;
const read = (text: string | Buffer, ca?: string) => parseCsv(Buffer.from(text), ca);

test('rows are sorted by CA, ASN and address, as numbers', () => {
  const sorted = [
    'a,9,9.0.0.0/8,8,',
    'a,9,10.0.0.0/8,9,',
    'a,9,10.0.0.0/8,10,',
    'a,9,10.0.0.0/16,16,',
    'a,9,2001:db8::/32,48,',
    'a,10,1.0.0.0/8,8,',
    'b,0,0.0.0.0/0,0,',
  ];
  const { rows } = read(header + sorted.toReversed().join('\n'));
  expect(formatCsv(rows)).toBe(`${header}${sorted.join('\n')}\n`);
  expect(formatCsv([])).toBe(header);
});

test.each(['=1+1', '+49 30', '-x', '@x', '007', '1/2', 'TRUE', 'Mar 1', "'x"])(
  'the comment %s stays text in a spreadsheet',
  (comment) => expect(formatCsv([{ ...roa, comment }])).toContain(`,24,'${comment}\n`),
);

test('any comment comes back unchanged', () => {
  const unit = fc.constantFrom(...'a1 \t\r\n"\',;=#|\u00a0\u200d\u2028\ufeffé😀');
  fc.assert(
    fc.property(fc.string({ unit }), (comment) => {
      const { rows, wrong } = read(formatCsv([{ ...roa, comment }]));
      expect([rows, wrong]).toEqual([[{ ...roa, comment, line: 2 }], []]);
    }),
    { seed: 1, numRuns: 2000 },
  );
});

test.each<[string, string | Buffer]>([
  ['a BOM and CRLF', `\ufeff${plain.replaceAll('\n', '\r\n')}`],
  ['CR', plain.replaceAll('\n', '\r')],
  ['semicolons', `sep=;\n${plain.replaceAll(',', ';')}`],
  ['tabs in UTF-16', Buffer.from(`\ufeff${plain.replaceAll(',', '\t')}`, 'utf16le')],
  ['Windows-1252', Buffer.from(plain, 'latin1')],
  ['a title, empty rows and remarks', `Our ROAs\n\n${plain},,,,\n# the "end"\n`],
  ['spaces, AS and no length', `${header} a , AS64496 ,\u00a0192.0.2.0/24, , Köln`],
  ['another order', 'Comment,Prefix,maxLength,ASN,CA,\nKöln,192.0.2.0/24,24,64496,a,'],
  ['the same twice', plain + plain],
])('a file with %s is read', (_, text) => {
  expect(read(text)).toMatchObject({ rows: [roa], wrong: [], hasComments: true });
});

test.each([
  ['Routinator', 'ASN,IP Prefix,Max Length,Trust Anchor', ',ripe'],
  ['rpki-client', 'ASN,IP Prefix,Max Length,Trust Anchor,Expires', ',ripe,1800000000'],
  ['FORT', 'ASN,Prefix,Max prefix length', ''],
])('the columns of %s work with --ca', (_, names, more) => {
  const text = `${names}\nAS64496,2001:0DB8:0::/32,48${more}\n`;
  const { rows, hasComments } = read(text, 'a');
  expect([rows.map(roaText), hasComments]).toEqual([['2001:db8::/32-48 => 64496'], false]);
  expect(() => read(text)).toThrow('no column "ca"');
});

test('--ca selects the rows of one CA', () => {
  expect(read(`${plain}b,1,10.0.0.0/8,8,\n`, 'a').rows).toMatchObject([roa]);
  expect(() => read(plain, 'b')).toThrow('no row of CA b');
});

test('all wrong rows are named with their lines', () => {
  const cases = [
    ['a,1.10,10.0.0.0/8,8,', 'ASN'],
    ['a,4294967296,10.0.0.0/8,8,', 'ASN'],
    ['a,,10.0.0.0/8,8,', 'ASN'],
    ['a,1,10.0.0.0/8,8,"open', 'quote'],
    ['a,1,10.0.0.1/8,8,', 'host bits'],
    ['a,1,10.0.0.0,8,"x"', 'not a prefix'],
    ['a,1,10.0.0.0/33,,', 'not a prefix'],
    ['a,1,10.0.0.0/8,7,', 'from 8 to 32'],
    ['a,1,2001:db8::/32,129,', 'from 32 to 128'],
    [',1,10.0.0.0/8,8,', 'CA'],
    ['a,1,10.0.0.0/8', 'too few'],
    ['a,1,10.0.0.0/8,8,x,y', 'more fields'],
    ['a,2,10.0.0.0/8,8,other', 'line 2'],
  ] as const;
  const rows = ['a,2,10.0.0.0/8,8,"two', 'lines"', '', ...cases.map(([row]) => row)];
  expect(read(header + rows.join('\r\n')).wrong).toEqual(
    cases.map(([, why], at) => ({ line: at + 5, why: expect.stringContaining(why) })),
  );
});

test.each(['#REF!', '#N/A', '#NAME?'])("a spreadsheet's %s is not taken for a remark", (cell) => {
  expect(read(`asn,prefix,max_length\n${cell},10.0.0.0/8,8`, 'a').wrong).toHaveLength(1);
});

test('a ROA above the header is not taken for a title', () => {
  expect(read(`a,1,10.0.0.0/8,8,\n${plain}`).wrong).toMatchObject([{ line: 1 }]);
});

test.each([
  ['a,1,10.0.0.0/8,8,', 'no header'],
  ['ca,asn,prefix,max_lenght', 'no column "max_length"'],
  ['ca,asn,prefix,max_length,IP Prefix', '"prefix" twice'],
])('the header %s is refused', (text, why) => expect(() => read(text)).toThrow(why));

test.each(['', '\n', header])('%j has no rows', (text) => {
  expect(read(text, 'a')).toMatchObject({ rows: [], wrong: [] });
});
