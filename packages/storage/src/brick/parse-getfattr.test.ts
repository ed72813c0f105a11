import { expect, test } from '@jest/globals';
import { isGfid, parseGetfattr } from './parse-getfattr.ts';

const hex = '0123456789abcdef'.repeat(2);

test.each([
  ['krill/a b', 'krill/a b'],
  ['./krill/a', 'krill/a'],
  ['/brick/a\\012b', '/brick/a\\012b'],
  ['a\u2028b', 'a\u2028b'],
  [`trusted.gfid=0x${hex}`, `trusted.gfid=0x${hex}`],
])('each attribute belongs to the file above it: %j', (printedPath, path) => {
  const output = `# file: first\nuser.a=0x\n\n# file: ${printedPath}\nuser.a=0x01\nuser.b=0x02\n\n`;
  expect(parseGetfattr(output)).toEqual([
    { path: 'first', name: 'user.a', hex: '' },
    { path, name: 'user.a', hex: '01' },
    { path, name: 'user.b', hex: '02' },
  ]);
});

test.each([
  [`trusted.gfid=0x${hex}`, true],
  [`trusted.gfid=0x${hex.slice(2)}`, false],
  [`trusted.gfid2path=0x${hex}`, false],
  [`${hex}${hex}  ./trusted.gfid=0x${hex}`, false],
])('%s is a GFID: %s', (line, hasGfid) => {
  expect(parseGetfattr(`# file: a\n${line}\n`).some(isGfid)).toBe(hasGfid);
});
