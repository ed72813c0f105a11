import { expect, test } from '@jest/globals';
import { tryTasks } from '../testing/try-tasks.ts';
import { checkAccounts } from './accounts.ts';

const krill = 'krillmanager-krill:x:1012:1012::/nonexistent:/usr/sbin/nologin\n';
const krillsync = 'krillmanager-sync:x:1013:1013::/nonexistent:/usr/sbin/nologin\n';

const notesFor = async (accounts: string) =>
  (await tryTasks(checkAccounts, { server: { accountsOf: async () => accounts } }).after(0)).notes;

test("an account with Krill's user id is noted", async () => {
  expect(await notesFor(`noc:x:1012:1012::/home/noc:/bin/bash\n${krillsync}`)).toEqual([
    'the account noc has the user id 1012 of Krill, and all its rights: give it another id',
  ]);
});

test('our own accounts are not noted, but a missing one is', async () => {
  expect(await notesFor(`${krill}${krillsync}`)).toEqual([]);
  expect(await notesFor(krill)).toEqual([
    expect.stringMatching(/1013 of krillsync has no account.*install/),
  ]);
});
