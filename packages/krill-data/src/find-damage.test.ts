import { writeFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { describeDamage, findDamage, findRecentDamage } from './find-damage.ts';
import { closeGaps } from './restore/close-gaps.ts';
import { put, root } from './testing/test-directory.ts';

const command = (number: number) => `cas/ca/command-${number}.json`;
const changeSet = (number: number) => `pubd_objects/0/wal-${number}.json`;
const filesOf = (names: readonly string[]) =>
  Object.fromEntries(names.map((name) => [name, { time: '2027-01-02T03:04:05.678Z', version: 1 }]));

test('the search on the volume skips old commands, and that of a backup does not', async () => {
  await put('data', { [command(5000)]: {}, 'cas/ca/snapshot.json': { version: 4999 } });
  for (const number of [0, 7, 4999]) writeFileSync(`${root}/data/${command(number)}`, '');
  expect((await findRecentDamage(`${root}/data`)).emptyFiles).toEqual([command(0), command(4999)]);
  expect(describeDamage(await findDamage(`${root}/data`))).toContain(
    `${command(0)} and 2 other files are empty`,
  );
});

test.each([
  ['all numbers', [0, 1, 2].map(command), {}, []],
  ['no snapshot', [0, 1, 4].map(command), {}, [2, 3].map(command)],
  [
    'a gap before the snapshot',
    [0, 9, 10].map(command),
    { 'cas/ca/snapshot.json': { version: 9 } },
    [],
  ],
  [
    'a gap just after it',
    [0, 10].map(command),
    { 'cas/ca/snapshot.json': { version: 9 } },
    [command(9)],
  ],
  ['a CA that is being deleted', [0, 2].map(command), { 'cas/ca/deleting.json': {} }, []],
  [
    'a signer',
    ['signers/a/command-0.json', 'signers/a/command-2.json'],
    {},
    ['signers/a/command-1.json'],
  ],
  [
    'a compaction',
    [3, 7, 8].map(changeSet),
    { 'pubd_objects/0/snapshot.json': { revision: 7 } },
    [],
  ],
  [
    'a lost change set',
    [7, 9].map(changeSet),
    { 'pubd_objects/0/snapshot.json': { revision: 7 } },
    [changeSet(8)],
  ],
])('with %s, both searches agree on the gaps', async (_, names, others, missing) => {
  await put('data', { ...filesOf(names), ...others });
  for (const search of [findDamage, findRecentDamage])
    expect((await search(`${root}/data`)).gaps.map(({ file }) => file)).toEqual(missing);
});

test('a file that appears during the search is no gap', async () => {
  await put('data', filesOf([0, 2].map(command)));
  const lister = `${root}/find`;
  const script = `#!/bin/sh\n/usr/bin/find "$@"; echo {} >${root}/data/${command(1)}\n`;
  writeFileSync(lister, script, { mode: 0o755 });
  const { PATH } = process.env;
  process.env['PATH'] = `${root}:${PATH}`;
  const { gaps } = await findRecentDamage(`${root}/data`);
  process.env['PATH'] = PATH;
  expect(gaps).toEqual([]);
});

test('closed gaps are named, and are gone', async () => {
  const snapshot = { 'pubd_objects/0/snapshot.json': { revision: 7 } };
  await put('data', { ...filesOf([command(0), command(2), changeSet(8)]), ...snapshot });
  const data = `${root}/data`;
  expect(await closeGaps(data, (await findDamage(data)).gaps)).toEqual([
    `${command(1)}, a change from before 2027-01-02T03:04:05Z`,
    `${changeSet(7)}, a change of the repository`,
  ]);
  expect(describeDamage(await findDamage(data))).toBeNull();
});
