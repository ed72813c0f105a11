import { expect, test } from '@jest/globals';
import { readGivenFile } from './given-file.ts';

test('a file without an end is refused at once, with the limit', async () => {
  await expect(readGivenFile('tls.key', '/dev/zero')).rejects.toMatchObject({
    exitCode: 2,
    message: 'tls.key: cannot read /dev/zero: it is too large: the limit is 1 MiB',
  });
});
