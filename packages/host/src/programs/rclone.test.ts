import { expect, test } from '@jest/globals';
import { below, lastErrorLine } from './rclone.ts';

test('an error has the last words of rclone, without secrets of a URL', () => {
  const output = `ERROR : a: Failed to copy: x
Failed to copy: RequestError: send request failed
caused by: Put "https://me:secret@s3.example.net/b/a.tgz?X-Amz-Signature=secret": no such host
`;
  expect(lastErrorLine(output)).toBe(
    'Failed to copy: RequestError: send request failed caused by: Put "https://s3.example.net/b/a.tgz": no such host',
  );
  expect(lastErrorLine('Error: unknown flag\n')).toBe('Error: unknown flag');
});

test.each([
  ['s3:bucket/krill', 's3:bucket/krill/h1'],
  ['s3:bucket/', 's3:bucket/h1'],
  ['sftp:', 'sftp:h1'],
])('a path below %s is %s', (remote, path) => {
  expect(below(remote, 'h1')).toBe(path);
});
