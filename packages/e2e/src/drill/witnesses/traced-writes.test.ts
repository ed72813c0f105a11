import { expect, test } from '@jest/globals';
import { parseTrace } from './traced-writes.ts';

const path = '"/var/krill/data//tasks/a"';
const [lock, scratch] = ['"/var/krill/data//.locks/a"', '"/var/krill/data//.tmp/a"'];

test.each<[string, readonly string[], readonly string[]]>([
  ['a write', ['7 1.5 write(9</var/krill/data/x>, ""..., 2) = 2'], ['write']],
  ['a write elsewhere', ['7 1.5 write(9</tmp/x>, ""..., 2) = 2'], []],
  ['reading', [`7 1.5 openat(AT_FDCWD, ${path}, O_RDONLY|O_CLOEXEC) = 9`], []],
  ['a lock on the tmpfs', [`7 1.5 openat(AT_FDCWD, ${lock}, O_RDWR|O_CREAT, 0666) = 9`], []],
  [
    'a temporary file counts when it is renamed',
    [
      `7 1.5 openat(AT_FDCWD, ${scratch}, O_RDWR|O_CREAT|O_EXCL, 0600) = 9`,
      '7 1.6 write(9</var/krill/data/.tmp/a>, ""..., 2) = 2',
      `7 1.7 renameat(AT_FDCWD, ${scratch}, AT_FDCWD, ${path}) = ?`,
    ],
    ['renameat'],
  ],
  ['a new file', [`7 1.5 openat(AT_FDCWD, ${path}, O_RDWR|O_CREAT, 0666) = 9`], ['openat']],
  [
    'a failure',
    [`7 1.5 mkdir(${path}, 0777) = -1 ENOTCONN (Transport endpoint is not connected)`],
    [],
  ],
  ['an end that nobody saw', [`7 1.5 mkdir(${path}, 0777 <unfinished ...>`], ['mkdir']],
  [
    'a failure that came later',
    [
      `7 1.5 mkdir(${path}, 0777 <unfinished ...>`,
      `8 1.6 mkdir(${path}, 0777 <unfinished ...>`,
      '7 1.7 <... mkdir resumed>) = -1 EEXIST (File exists)',
      '8 1.8 <... mkdir resumed>) = 0',
    ],
    ['mkdir'],
  ],
])('%s', (_, lines, writes) => {
  expect(parseTrace(lines.join('\n')).map(({ call }) => call)).toEqual(writes);
});
