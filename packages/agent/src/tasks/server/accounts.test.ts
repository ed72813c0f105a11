import { expect, test } from '@jest/globals';
import { tryTasks } from '../testing/try-tasks.ts';
import { checkAccounts } from './accounts.ts';

const notesFor = async (accounts: string) =>
  (await tryTasks(checkAccounts, { accountsOf: async () => accounts }).after(0)).notes;

test("an account with Krill's user id is noted", async () => {
  expect(await notesFor('noc:x:1012:1012::/home/noc:/bin/bash\n')).toEqual([
    'the account noc has the user id 1012 of Krill, and all its rights: give it another id',
  ]);
  expect(await notesFor('')).toEqual([]);
});
