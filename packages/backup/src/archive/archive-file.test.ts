import { expect, test } from '@jest/globals';
import { archiveFile } from './archive-file.ts';

test('an archive does not replace a device', async () => {
  await expect(archiveFile('/dev/null', 'b.tgz')).rejects.toThrow('not a regular file');
});
