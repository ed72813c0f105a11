import { expect, test } from '@jest/globals';
import { accountWatch } from './account-watch.ts';

async function noteFor(accounts: string) {
  const watch = accountWatch(Date.now, async () => accounts);
  await watch.look();
  return watch.note;
}

test("an account with Krill's user id is noted", async () => {
  expect(await noteFor('noc:x:1012:1012::/home/noc:/bin/bash\n')).toBe(
    'the account noc has the user id 1012 of Krill, and all its rights: give it another id',
  );
  expect(await noteFor('')).toBeNull();
});
