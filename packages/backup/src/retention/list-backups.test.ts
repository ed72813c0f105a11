import { expect, test } from '@jest/globals';
import { backupNames, incompleteName, surplusBackups, timeOfBackup } from './list-backups.ts';

test.each([
  ['a.tgz', 'a.incomplete.tgz'],
  ['a.tar.gz', 'a.incomplete.tar.gz'],
  ['/a.tgz/b', '/a.tgz/b.incomplete'],
])('the incomplete %s is %s', (file, name) => {
  expect(incompleteName(file)).toBe(name);
});

test('an incomplete backup is listed with its time', () => {
  const name = incompleteName('backup-20270108-030405.tgz');
  expect([backupNames.test(name), timeOfBackup(name)]).toEqual([true, '2027-01-08T03:04:05Z']);
});

test.each([
  ['CCCC', [0, 1]],
  ['CCiiii', [2, 3]],
  ['CCCiiiC', [0, 1, 3, 4]],
  ['iiCC', [0, 1]],
])('of the complete and incomplete backups %s, keeping two deletes %j', (kinds, deleted) => {
  const names = [...kinds].map((kind, at) =>
    kind === 'C' ? `${at}.tgz` : incompleteName(`${at}.tgz`),
  );
  expect(surplusBackups(names, 2)).toEqual(deleted.map((at) => names[at]));
});
