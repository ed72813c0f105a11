import { expect, test } from '@jest/globals';
import { systemPath, withSystemPath } from './system-path.ts';

test.each([
  ["cron's", '/usr/bin:/bin', '/usr/bin:/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/sbin'],
  ["an operator's own", '/opt/bin', `/opt/bin:${systemPath}`],
  ['a complete', systemPath, systemPath],
  ['an empty', '', systemPath],
  ['an unset', undefined, systemPath],
])('%s PATH gets what it lacks, and not the current directory', (_kind, path, wanted) => {
  expect(withSystemPath(path)).toBe(wanted);
});
