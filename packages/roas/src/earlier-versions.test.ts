import { expect, test } from '@jest/globals';
import { joinAspas } from './aspa.ts';
import { readEarlierVersions } from './earlier-versions.ts';
import { aspaKind, roaKind } from './payload-kinds.ts';
import { findAppliedVersion } from './pipeline/applied-version.ts';
import { consentLine, pendingConsent } from './pipeline/file-lines.ts';

const roas = (...rows: string[]) =>
  Buffer.from(['ca,asn,prefix,max_length,comment', ...rows].join('\n'));
const row = (asn: number, comment = '') => `a,${asn},10.0.0.0/8,8,${comment}`;

test('every row of every version counts, whatever form it had', async () => {
  const unreadable: string[] = [];
  const versions = [
    roas(row(1), row(2, '"two\n"'), 'a,x,,,'),
    roas(row(1), row(2, '"two\n"'), row(3), `# ${row(4)}`),
    Buffer.from('<<<<<<< HEAD'),
    Buffer.from('\ufeffPrefix\tMax Length\tASN\tCA\r\n10.0.0.0/8\t8\t5\tb', 'utf16le'),
    Buffer.from(''),
  ];
  const { cas, keys } = await readEarlierVersions(roaKind, versions, undefined, ({ message }) =>
    unreadable.push(message),
  );
  expect([...cas]).toEqual(['a', 'b']);
  expect([...keys].map((key) => key.split(' ').at(-1))).toEqual(['1', '2', '3', '5']);
  expect(unreadable).toHaveLength(1);
});

test.each([
  ['a provider that was added by hand stays', [2, 3, 9], [2, 3], [2], [2, 9]],
  ['so does an ASPA', [8, 9], null, null, [8, 9]],
  ['a removed ASPA does not shrink to such a provider', [2, 9], [2], null, null],
  ['such a provider displaces AS0', [9], [0], [0], [9]],
  ['AS0 is no provider', [0], null, [2], [2]],
])('%s', (_, inKrill, before, now, result) => {
  const aspas = (providers: number[] | null) =>
    providers ? [{ ca: 'a', customer: 1, providers }] : [];
  const listedKeys = new Set([...aspas(before), ...aspas(now)].flatMap(aspaKind.keysOf));
  const unlisted = aspaKind.findUnlisted(aspas(inKrill), aspas(now), listedKeys);
  expect(joinAspas([...aspas(now), ...unlisted])).toEqual(aspas(result));
});

const consent = '# allow-invalid 10.0.0.0/8 from AS1';
test.each([
  ['a new consent counts', [[row(2), consent], [row(1)]], 1, true],
  ['also as a spreadsheet saves it', [[row(2), `${consent},,,,`], [row(1)]], 1, true],
  ['also after the refused commit', [[row(2), consent], [row(2)], [row(1)]], 1, true],
  ['also behind a skipped job', [[row(2), row(3), consent], [row(2), consent], [row(1)]], 1, true],
  ['also in a retry', [[row(2), consent], [row(1)]], 2, true],
  [
    'an applied one does not',
    [[row(9), consent], [row(1), consent], [row(2), consent], [row(1)]],
    1,
    false,
  ],
  ['unless it is given again', [[row(2), consent, consent], [row(1), consent], [row(1)]], 1, true],
])('%s', async (_, versions, asnInKrill, counts) => {
  const files = versions.map((rows) => roas(...rows));
  const file = { bytes: files[0] as Buffer, onlyCa: undefined };
  const applied = await findAppliedVersion(
    roaKind,
    file,
    files,
    new Set([`a 10.0.0.0/8 => ${asnInKrill}`]),
  );
  expect(pendingConsent(file.bytes, applied.bytes).map(consentLine)).toEqual(
    counts ? [consent] : [],
  );
});
