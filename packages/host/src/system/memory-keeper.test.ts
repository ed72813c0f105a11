import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { keepMemorySmall } from './memory-keeper.ts';

const unneeded = () => new WeakRef(Array.from({ length: 1000 }, () => ({ of: 'no use' })));

/** Whether the object is collected within this many looks. */
async function goes(what: WeakRef<object>, polls: number): Promise<boolean> {
  for (; polls > 0 && what.deref() !== undefined; polls -= 1) await sleep(20);
  return what.deref() === undefined;
}

test('unused memory is returned to the system, until the keeper ends', async () => {
  const end = keepMemorySmall(20, Number.NEGATIVE_INFINITY);
  expect(await goes(unneeded(), 500)).toBe(true);
  end();
});
