import { expect, test } from '@jest/globals';
import {
  messageOf,
  onVolume,
  readableToAll,
  readRecord,
  rootOnly,
  settingsSchema,
} from '@krillmanager/core';
import { addresses, formedWorld, release } from './crash-scenarios.ts';
import { initWith, krillmanager } from './run-command.ts';

const [h1] = addresses(1);
const own = { mode: 'own', ca: 'ca' } as const;
const withUsers = (auth_users: object) => ({ krill: { ...own, settings: { auth_users } } });
const unknownRole = withUsers({ joe: { role: 'Admin' } });
const shadow = { nginx: { server: 'location ^~ /rrdp/3 { }' } };

test.each([
  [unknownRole, /user joe .*role "Admin"/],
  [withUsers({ joe: { attributes: { role: 'admin', inc_cas: 'a' } } }), /user joe .*inc_cas/],
  [shadow, /location \^~ \/rrdp\/3/],
])('init and config check refuse %j', async (more, message) => {
  const world = await formedWorld(1);
  await expect(initWith(world, [h1], { more })).rejects.toMatchObject({ exitCode: 2 });
  for (const line of ['init --dry-run', 'config check']) {
    expect(await krillmanager(world, h1, line).catch(messageOf)).toMatch(message);
  }
});

test('users and roles in the file of secrets count', async () => {
  const world = await formedWorld(1);
  const krill = { ...unknownRole.krill, secretsFile: '/etc/secrets.toml' };
  const roles = '[auth_roles.Admin]\npermissions = ["any"]\n';
  await world.at(h1).local.write(krill.secretsFile, roles, rootOnly);
  await initWith(world, [h1], { krill });
  const more = `${roles}[auth_users.ann]\nrole = "admin"`;
  await world.at(h1).local.write(krill.secretsFile, more, rootOnly);
  expect(await initWith(world, [h1], { krill }).catch(messageOf)).toMatch(/user ann .*"admin"/);
});

test('init warns about an access rule, once', async () => {
  const world = await formedWorld(1);
  const more = { nginx: { server: 'allow 127.0.0.1;\ndeny all;' } };
  await initWith(world, [h1], { more, options: '--dry-run' });
  const { code, stderr } = await krillmanager(world, h1, 'init');
  expect(code).toBe(0);
  expect(stderr.match(/^! .*"deny all".*access\.krill/gm)).toHaveLength(1);
  expect((await krillmanager(world, h1, 'config check --json')).json.warnings).toHaveLength(1);
});

test('what is applied already stops neither an upgrade nor init, but a new user does', async () => {
  const world = await formedWorld(1);
  const { files } = world.at(h1);
  const more = { ...unknownRole, ...shadow };
  const applied = { ...(await readRecord(files, onVolume.settings, settingsSchema)), ...more };
  await files.write(onVolume.settings, JSON.stringify(applied), readableToAll);
  world.releases.set('next', { ...release, release: 'next' });
  expect((await krillmanager(world, h1, 'upgrade next')).code).toBe(0);
  await initWith(world, [h1], { more: { ...more, log: { level: 'debug' } } });
  const two = withUsers({ joe: { role: 'Admin' }, ann: { role: 'Admin' } });
  const refusal = await initWith(world, [h1], { more: two }).catch(messageOf);
  expect(refusal).toContain('user ann');
  expect(refusal).not.toContain('user joe');
});
