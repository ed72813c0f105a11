import { expect, test } from '@jest/globals';
import { readable } from '@krillmanager/core';
import { availableMounts } from './available-mounts.ts';

test('a mount with a condition needs its source, on the same file system', async () => {
  const beside = (source: string) => ({ ...readable(source), ifOnDiskOf: import.meta.dirname });
  const [always, sameDisk] = [readable('/missing'), beside(import.meta.filename)];
  const mounts = [always, sameDisk, beside('/missing'), beside('/proc/self')];
  expect(await availableMounts(mounts)).toEqual([always, sameDisk]);
});
