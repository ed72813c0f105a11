import { mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { copyDescriptors, namedFiles } from './krillc-command.ts';

const root = temporaryDirectory();
const here = join(root, 'here');
mkdirSync(here);
for (const name of ['request.xml', 'here/delta']) writeFileSync(join(root, name), '');

const request = join(root, 'request.xml');
const delta = join(here, 'delta');

test.each([
  [['list'], here, []],
  [['publishers', 'add', '--request', request], here, [request]],
  [['add', `--request=${request}`, '--ca=request.xml'], here, [request]],
  [['add', '-r../request.xml', '-rdelta'], here, [delta, request]],
  [['add', '--request', '../request.xml', request], here, [request]],
  [['--delta', 'delta', './delta', delta], here, [delta]],
  [['--delta', here, root, '/nowhere/file', ''], here, []],
  [['--request', request.slice(1)], '/', [request]],
])('%j in %s names %j', (argv, directory, files) => {
  expect(namedFiles(argv, directory)).toEqual(files);
});

test('what a descriptor has gets a file, and standard input stays as it is', async () => {
  writeFileSync(delta, 'A: 192.0.2.0/25 => 64496');
  const copies = join(root, 'copies');
  const words = await copyDescriptors(
    [`--delta=/dev/fd/${openSync(delta, 'r')}`, '/dev/stdin'],
    copies,
  );
  expect(words).toEqual([`--delta=${copies}/0`, '/dev/stdin']);
  expect(namedFiles(words, here).map((file) => readFileSync(file, 'utf8'))).toEqual([
    'A: 192.0.2.0/25 => 64496',
  ]);
});
