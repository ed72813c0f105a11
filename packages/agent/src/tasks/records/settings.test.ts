import { expect, test } from '@jest/globals';
import { settingsWith } from '@krillmanager/supervisor/testing/local-krill';
import { tryTasks } from '../testing/try-tasks.ts';
import { checkSettings } from './settings.ts';

const settings = {
  ...settingsWith({ secretsFile: '/s', settings: { auth_users: { jo: { role: 'mine' } } } }),
  nginx: { server: 'deny all;' },
};

async function poll(read: () => Promise<string | null>) {
  const watch = tryTasks(checkSettings, { files: { read } });
  await watch.poll({ localState: { settings } });
  return watch;
}

test('applied settings get notes, and no fault', async () => {
  const secrets = '[auth_users.ann]\nattributes = { role = "admin", inc_cas = "a" }';
  expect(await poll(async () => secrets)).toMatchObject({
    faults: [],
    notes: [/jo .*"mine"/, /ann .*inc_cas/, /deny all/].map((each) => expect.stringMatching(each)),
  });
});

test('a role is not called unknown while the secrets, which may define it, cannot be read', async () => {
  for (const read of [
    async () => null,
    async () => '[',
    () => Promise.reject(new Error('hangs')),
  ]) {
    expect((await poll(read)).notes).toEqual([expect.stringContaining('deny all')]);
  }
});
