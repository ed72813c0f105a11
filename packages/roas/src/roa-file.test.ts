import { gzipSync } from 'node:zlib';
import { expect, test } from '@jest/globals';
import { UserError } from '@krillmanager/core';
import * as fc from 'fast-check';
import { planRoas } from './plan-roas.ts';
import { type Roa, roaText } from './roa.ts';
import { formatRoaCsv, parseRoaFile, type RoaFile } from './roa-file.ts';

const header = 'ca,asn,prefix,max_length,comment\n';
const roa: Roa = { ca: 'a', asn: 64_496, prefix: '192.0.2.0/24', max_length: 24, comment: 'Köln' };
const plain = `${header}a,64496,192.0.2.0/24,24,Köln\n`;
const read = (text: string | Buffer, ca?: string) => parseRoaFile(Buffer.from(text), ca);

const remedies = { unknownCa: '', unheldResource: String };
const plan = (file: RoaFile, current: readonly Roa[], isHeld = true) =>
  planRoas(file, new Map([['a', { current, holds: () => isHeld }]]), remedies);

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
  expect(formatRoaCsv(rows)).toBe(`${header}${sorted.join('\n')}\n`);
  expect(formatRoaCsv([])).toBe(header);
});

test.each(['=1+1', '+49 30', '-x', '@x', '007', '1/2', 'TRUE', 'Mar 1', "'x"])(
  'the comment %s stays text in a spreadsheet',
  (comment) => expect(formatRoaCsv([{ ...roa, comment }])).toContain(`,24,'${comment}\n`),
);

test('any comment comes back, with spaces for control characters, and none begins a formula', async () => {
  const unit = fc.constantFrom(...'a1 \t\r\n\x1b\x9b"\',;=+#|\u00a0\u200d\u2028\ufeffé😀');
  await fc.assert(
    fc.property(fc.string({ unit }), (comment) => {
      const csv = formatRoaCsv([{ ...roa, comment }]);
      expect(csv.slice(header.length, -1)).not.toMatch(/\p{Cc}|;"*[=+]/u);
      const file = read(csv);
      const row = { ...roa, comment: comment.replaceAll(/\p{Cc}/gu, ' '), line: 2 };
      expect([file.rows, file.wrong]).toEqual([[row], []]);
      expect(plan(file, [{ ...roa, comment }])).toEqual([]);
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

test('--ca selects the rows of one CA, and keeps the lines of the others', () => {
  expect(read(`${plain}b,1,10.0.0.0/8,8,\nb,none,,,`, 'a')).toMatchObject({
    rows: [roa],
    skipped: new Map([['b', [3, 4]]]),
  });
});

test('a CA without ROAs has a row, which removes its last one', () => {
  const csv = formatRoaCsv([{ ...roa, ca: 'b' }], ['c', 'a']);
  expect(csv).toBe(`${header}a,none,,,\nb,64496,192.0.2.0/24,24,Köln\nc,none,,,\n`);
  expect([...read(csv).cas.keys()]).toEqual(['a', 'b', 'c']);
  for (const text of [`${header}a,None`, '{"roas": [], "emptyCas": ["a"]}'])
    expect(plan(read(text), [roa])).toMatchObject([{ removed: [roa] }]);
});

test('that row may stay beside a first ROA, but has no prefix itself', () => {
  expect(read(`${plain}a,none,,,`)).toMatchObject({ rows: [roa], wrong: [] });
  expect(read(`${header}a,none,10.0.0.0/8,8,`).wrong).toMatchObject([{ line: 2 }]);
});

test.each([
  ['x'.repeat(501), 'more than 500 characters'],
  ['a\nb', 'control character'],
  ['a\u001b[2K', 'control character'],
])('a comment is refused only if it is new: %#', (comment, why) => {
  const file = read(JSON.stringify([{ ...roa, comment }]));
  for (const current of [[], [roa]])
    expect(() => plan(file, current)).toThrow(
      expect.objectContaining({
        findings: [expect.objectContaining({ message: expect.stringContaining(why) })],
      }),
    );
  expect(plan(file, [{ ...roa, comment }])).toEqual([]);
});

test('500 characters are counted as Krill does', () => {
  expect(plan(read(JSON.stringify([{ ...roa, comment: '😀'.repeat(500) }])), [])).toHaveLength(1);
});

test('another comment on a ROA whose prefix is gone blocks nothing', () => {
  expect(plan(read(plain), [{ ...roa, comment: 'former' }], false)).toEqual([]);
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

const texts = (text: string) => {
  const { rows, wrong, commentLines } = read(text, 'a');
  return { roas: rows.map(roaText), wrong: wrong.map(({ line }) => line), commentLines };
};
const one = { roas: ['10.0.0.0/8-9 => 1'], wrong: [], commentLines: [] };

test.each([
  'comment,asn,prefix,max_length\n#17 new link,1,10.0.0.0/8,9',
  'comment,asn,prefix,max_length\n"# quoted",1,10.0.0.0/8,9',
  'Customer;asn;prefix;max_length\n#NV;1;10.0.0.0/8;9',
  '#,AS,Prefix,Max Length\n7,1,10.0.0.0/8,9',
  '#;AS;Prefix;Max Length\n#7;1;10.0.0.0/8;9',
  '# asn,prefix,max_length\n1,10.0.0.0/8,9',
  'prefix,maximalLength,asn\n10.0.0.0/8,9,AS1',
  'asn,prefix,max_length\n1,10.0.0.0/8-9,',
  'asn,prefix,max_length\n1,10.0.0.0/8-9,9',
  'asn,prefix\n1,10.0.0.0/8–9',
  '[draft]\nasn,prefix,max_length\n1,10.0.0.0/8,9',
  '[{"asn":"AS1","prefix":"10.0.0.0/8","maximalLength":9,"_numberOfValidsCaused":1}]',
  '{"metadata":{},"roas":[{"asn":"AS1","prefix":"10.0.0.0/8","maxLength":9,"source":[{}]}]}',
  '\ufeff{"roas":[{"asn":1,"prefix":"10.0.0.0/8","maxLength":9,"ta":"x"}],"aspas":[]}',
  '[{"asn":1,"prefix":"10.0.0.0/8","max_length":9,"comment":null,"roa_objects":[]}]',
])('%j is read', (text) => expect(texts(text)).toEqual(one));

const errors = ['#N/D', '#NV', '#Н/Д', '#¡REF!', '#HIÁNYZIK', '#####', '#17 ticket', '#'];
test.each(['ca', 'asn', 'prefix', 'max_length'])(
  "a spreadsheet's error in a first column %s is refused in any language",
  (first) => {
    const others = Object.entries({ ca: 'a', asn: 1, prefix: '10.0.0.0/8', max_length: 9 }).filter(
      ([name]) => name !== first,
    );
    const rows = errors.map((cell) => [cell, ...others.map(([, value]) => value)].join(';'));
    expect(texts([[first, ...others.map(([name]) => name)].join(';'), ...rows].join('\n'))).toEqual(
      {
        roas: [],
        wrong: errors.map((_, at) => at + 2),
        commentLines: [],
      },
    );
  },
);

test.each([
  ['asn,prefix,max_length', '#N/D,#N/D,#N/D', 'not an ASN'],
  ['comment,asn,prefix,max_length', '#17 a 19" rack,1,10.0.0.0/8,9', 'quote'],
  ['comment,asn,prefix,max_length', '# office,1,10.0.0.0/8,9', 'may be a row or a comment'],
  ['comment,asn,prefix,max_length', '#office,1,10.0.0.0/8,9', 'may be a row or a comment'],
  ['asn,prefix,max_length', '1,10.0.0.0/8-9,10', 'differs'],
  ['asn,prefix,max_length', '1,10.0.0.0/8-7,', 'from 8 to 32'],
  ['asn,prefix,mask,max_length', '1,10.0.0.0,8,8', 'same field'],
])('below %s, the row %s is refused', (names, row, why) => {
  expect(read(`${names}\n${row}`, 'a').wrong).toEqual([
    { line: 2, why: expect.stringContaining(why) },
  ]);
});

test('comments, and rows that are commented out, are counted', () => {
  const lines = [
    '# We need ca, asn, prefix, max_length',
    header.trim(),
    '#TODO,,,,',
    '#a,2,10.0.0.0/8,8,',
    '# B,2,10.0.0.0/8,8,',
    '# an open quote,"',
    'a,1,10.0.0.0/8,9,',
    '#swallows no row"',
  ];
  expect(texts(lines.join('\n'))).toEqual({ ...one, commentLines: [1, 3, 4, 5, 6, 8] });
  expect(texts('asn,prefix,max_length\n#AS2,10.0.0.0/8,8\n1,10.0.0.0/8,9')).toEqual({
    ...one,
    commentLines: [2],
  });
});

test('the JSON of export comes back unchanged', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: fc.constantFrom(...`'=1 #"\né`) }), (comment) => {
      const roas = [{ ...roa, comment }];
      expect(read(JSON.stringify({ roas }))).toMatchObject({ rows: roas, hasComments: true });
    }),
    { seed: 1, numRuns: 50 },
  );
});

test('wrong entries of a JSON list are named', () => {
  const right = { asn: 1, prefix: '10.0.0.0/8', maxLength: 9 };
  const list = [
    right,
    null,
    { ...right, asn: [1] },
    { ...right, maxLength: undefined, maxLenght: 9 },
    { ...right, max_length: 10 },
  ];
  expect(read(JSON.stringify(list), 'a')).toMatchObject({
    unit: 'entry',
    hasComments: false,
    wrong: [2, 3, 4, 5].map((line) => ({ line })),
  });
  expect(() => read(JSON.stringify([right]))).toThrow('no column "ca"');
});

test.each<[string, string | Buffer]>([
  ['a workbook', 'PK\x03\x04\x14\x00'],
  ['a workbook', Buffer.from('d0cf11e0a1b11ae1', 'hex')],
  ['gzip', gzipSync(plain)],
  ['PDF', '%PDF-1.7'],
  ['DER', Buffer.from('308206f206092a864886f70d010702', 'hex')],
  ['XML', '<?xml version="1.0"?><roas/>'],
  ['"krillc roas list"', '10.0.0.0/8-9 => 1 # office\n'],
  ['BIRD', 'route 10.0.0.0/8 max 9 as 1;\n'],
  ['OpenBGPD', 'roa-set {\n\t10.0.0.0/8 maxlen 9 source-as 1\n}'],
  ['RPSL', 'route: 10.0.0.0/8\norigin: AS1\n'],
  ['YAML', 'roas:\n  - asn: 1\n    prefix: 10.0.0.0/8\n'],
  ['SLURM', '{"slurmVersion":1,"locallyAddedAssertions":{}}'],
  ['JSON without a list', '{"version":1,"steps":[]}'],
  ['JSON with a comment', '// ours\n[{"prefix": "10.0.0.0/8"}]'],
  ['JSON Lines', '{"asn":1}\n{"asn":2}\n'],
  ['JSON with an error', '{"roas":[{"asn":1,'],
  ['spaces', 'ASN  Prefix  Max Length\n1  10.0.0.0/8  9\n'],
])('another form is called by its name: %s', (name, content) => {
  expect(() => read(content, 'a')).toThrow(name);
});

test('whatever is in the first cell, a row is read, refused or counted', async () => {
  const cell = fc.string({ unit: fc.constantFrom(...'#"1aN/ !\t'), maxLength: 5 });
  const first = fc.constantFrom('ca', 'comment', '#', 'Customer');
  await fc.assert(
    fc.property(first, fc.array(cell, { maxLength: 4 }), (name, cells) => {
      // Two quotes may make one field of several lines.
      fc.pre(cells.filter((each) => each.includes('"')).length < 2);
      const lines = cells.map((each, at) => `${each},${at},10.0.0.0/8,8`);
      const text = [`${name},asn,prefix,max_length`, ...lines].join('\n');
      const { rows, wrong, commentLines } = read(text, name === 'ca' ? undefined : 'a');
      const seen = [...rows, ...wrong].map(({ line }) => line).concat(commentLines);
      expect(seen.sort()).toEqual(cells.map((_, at) => at + 2));
      if (name !== 'ca') expect(commentLines).toEqual([]);
    }),
    { seed: 1, numRuns: 300 },
  );
});

test('a damaged file gives valid ROAs or a message, and cut JSON is never read', async () => {
  const json = JSON.stringify({ roas: [roa, { ...roa, prefix: '2001:db8::/32', max_length: 48 }] });
  const csv = `# list\n${plain}#a,1,::/0,0,\na,1,2001:db8::/32-48,,"x,y"\n`;
  const piece = fc.constantFrom(...'#"\n,;:/-.[]{}09\0é', '', 'null', '%1', '::');
  const edits = fc.array(fc.tuple(fc.nat(200), fc.nat(3), piece), { maxLength: 4 });
  await fc.assert(
    fc.property(fc.constantFrom(json, csv), edits, (whole, changes) => {
      const text = changes.reduce(
        (now, [at, cut, put]) => now.slice(0, at) + put + now.slice(at + cut),
        whole,
      );
      let rows: readonly Roa[] = [];
      try {
        rows = read(text).rows;
      } catch (error) {
        if (!(error instanceof UserError)) throw error;
      }
      const again = read(JSON.stringify(rows));
      expect([again.rows.map(roaText), again.wrong]).toEqual([rows.map(roaText), []]);
    }),
    { seed: 1, numRuns: 400 },
  );
  for (let end = 1; end < json.length; end += 1)
    expect(() => read(json.slice(0, end))).toThrow('JSON with an error');
});

test.each([',,,,\r\n', '\n'])('a million empty rows %j at the end are skipped', (row) => {
  expect(read(plain + row.repeat(1_000_000))).toEqual(read(plain));
});

test.each([
  ['lines', header + 'a,1,10.0.0.0/8,8,\n'.repeat(150_001)],
  ['entries', JSON.stringify(Array(150_001).fill({}))],
])('too many %s are refused before they are read', (units, text) => {
  expect(() => read(text)).toThrow(`the file has more than 150,000 ${units}`);
});

test('only the first wrong rows are listed, and the others are counted', () => {
  expect(() => plan(read(header + 'a,x,,,\n'.repeat(250)), [])).toThrow(
    expect.objectContaining({
      message: expect.stringContaining('these rows and 150 others'),
      findings: Array(100).fill(expect.any(UserError)),
    }),
  );
});
