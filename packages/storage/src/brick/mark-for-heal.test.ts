import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { markForHeal } from './mark-for-heal.ts';

test('a mark that the disk refuses is an error', async () => {
  const tooLong = 'x'.repeat(300);
  await expect(markForHeal([tooLong], temporaryDirectory())).rejects.toThrow('cannot be ordered');
});
