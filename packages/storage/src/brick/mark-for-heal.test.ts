import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '../../../testkit/src/temporary-directory.ts';
import { markForHeal } from './mark-for-heal.ts';

test('a mark that the disk refuses is an error', async () => {
  const tooLong = 'x'.repeat(300);
  await expect(markForHeal([tooLong], temporaryDirectory())).rejects.toThrow('cannot be ordered');
});
