import { rm, writeFile } from 'node:fs/promises';
import { describe, expect, test } from '@jest/globals';
import { type ClusterSettings, type Ip, minuteMs, onVolume, rootOnly } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { addresses, crashAnywhere, formedWorld, freshWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { initWith, krillmanager } from './run-command.ts';

const nodes = addresses(3);
const [h1, h2] = nodes as unknown as [Ip, Ip];
const own = { mode: 'own', ca: 'ca' } as const;
const password = 'a hidden password';
const addCi = 'users add ci --role roas --ca ca --password-file /password';

async function cluster(size = 1): Promise<FakeWorld> {
  const world = await formedWorld(size);
  await write(world, '/password', password);
  return world;
}

const write = (world: FakeWorld, path: string, text: string) =>
  world.at(h1).local.write(path, text, rootOnly);
const onTheVolume = (world: FakeWorld, path: string) => world.at(h1).files.read(path);
const listed = async (world: FakeWorld, ip = h1) =>
  (await krillmanager(world, ip, 'users list --json')).json.users;
const restarts = (world: FakeWorld) =>
  world.at(h1).mount.tree?.json<ClusterSettings>(onVolume.krillSettings)?.restarts?.krill ?? 0;
const refusal = (message: string) => ({
  exitCode: 2,
  findings: [{ message: expect.stringContaining(message) }],
});

/** Applies files with these users, as they were written before there was a command. */
async function configure(world: FakeWorld, hashes: Record<string, string>, options = '--yes') {
  const users = Object.entries(hashes);
  const tables = users.map(
    ([name, hash]) => `[auth_users.${name}]\npassword_hash = "${hash}"\nsalt = "00"\n`,
  );
  await write(world, '/secrets.toml', tables.join(''));
  const auth_users = Object.fromEntries(users.map(([name]) => [name, { role: 'admin' }]));
  const settings = { auth_type: 'config-file', auth_users };
  const krill = { ...own, secretsFile: '/secrets.toml', settings };
  return initWith(world, [h1], { krill, options });
}

test('a user is added once, is on every node, and outlives an init from any file', async () => {
  const world = await cluster(3);
  const plan = await krillmanager(world, h1, 'users add ci --role roas --ca ca --dry-run');
  expect(plan.stdout).toContain('add the user ci with the role roas for ca');
  expect(await listed(world)).toEqual([]);
  const { stdout, stderr } = await krillmanager(world, h1, addCi);
  expect(stdout).toContain('web interface now asks for a name');
  expect(stdout + stderr + (await onTheVolume(world, onVolume.krillUsers))).not.toContain('hidden');
  expect((await krillmanager(world, h1, `${addCi} --json`)).json.steps).toBe(0);
  expect(await initWith(world, nodes)).toBe(0);
  expect(restarts(world)).toBe(1);
  expect(await listed(world, h2)).toEqual([
    { name: 'ci', role: 'roas', cas: ['ca'], source: 'users add' },
  ]);
});

test('a change asks first, and keeps what it does not name', async () => {
  const world = await cluster();
  await krillmanager(world, h1, addCi);
  const change = 'users add ci --ca ca,later --keep-password';
  for (const line of [change, 'users remove ci', 'users replace-token'])
    await expect(krillmanager(world, h1, line)).rejects.toMatchObject({ exitCode: 3 });
  expect(restarts(world)).toBe(1);
  expect((await krillmanager(world, h1, `${change} --yes`)).stderr).toContain('no CA named later');
  const again = await krillmanager(world, h1, 'users add ci --password-file /password --json');
  expect(again.json.steps).toBe(0);
  expect(await listed(world)).toMatchObject([{ role: 'roas', cas: ['ca', 'later'] }]);
});

test('bad input changes nothing', async () => {
  const world = await cluster();
  await write(world, '/short', 'short');
  await write(world, '/umlaut', 'ein längeres Passwort');
  for (const [line, message] of [
    ['add joe', 'needs --role'],
    ['add joe --role Admin', 'no role "Admin"'],
    ['add joe --role constructor', 'no role'],
    ['add joe --role roas', 'needs --ca'],
    ['add joe --role roas --ca a,', 'not the name of a CA'],
    ['add joe --role readwrite --ca ca', 'cannot limit'],
    ['add jo:e --role admin', 'not a valid name'],
    ['add admin-token --role admin', 'uses the name'],
    ['add joe --role admin --keep-password', 'no user joe'],
    ['add joe --role admin --password-file /short', '12 or more'],
    ['add joe --role admin --password-file /umlaut', 'ASCII'],
    ['remove toString --yes', 'no user'],
  ]) {
    await expect(krillmanager(world, h1, `users ${line}`)).rejects.toMatchObject({
      exitCode: 2,
      message: expect.stringContaining(String(message)),
    });
  }
  const replace = () => ({ tryKrillOffline: async () => 'it lacks a role' });
  await expect(krillmanager(world, h1, addCi, { replace })).rejects.toThrow('it lacks a role');
  expect([restarts(world), await onTheVolume(world, onVolume.krillUsers)]).toEqual([0, null]);
});

test('with OpenID Connect, the commands name the provider', async () => {
  const world = await cluster();
  await krillmanager(world, h1, addCi);
  const auth_openidconnect = { issuer_url: 'https://login.lab' };
  const settings = { auth_type: 'openid-connect', auth_openidconnect };
  await initWith(world, [h1], { krill: { ...own, settings } });
  for (const line of ['add joe --role admin', 'remove joe', 'list'])
    await expect(krillmanager(world, h1, `users ${line}`)).rejects.toThrow('https://login.lab');
  expect((await krillmanager(world, h1, 'init')).stderr).toContain('the user ci cannot log in');
  await krillmanager(world, h1, 'users remove ci --yes');
  expect((await krillmanager(world, h1, 'init')).stderr).not.toContain('the user ci');
});

test('init refuses to drop a role that a user has', async () => {
  const world = await cluster();
  const auth_roles = { viewer: { permissions: ['login', 'read'], cas: ['ca'] } };
  await initWith(world, [h1], { krill: { ...own, settings: { auth_roles } } });
  await krillmanager(world, h1, 'users add ann --role viewer --password-file /password');
  expect(await listed(world)).toMatchObject([{ role: 'viewer', cas: ['ca'] }]);
  await expect(initWith(world, [h1])).rejects.toMatchObject(refusal('unknown role "viewer"'));
});

describe('an init from older files', () => {
  test('leaves a user out whom the command has removed, and status says so', async () => {
    const world = await cluster();
    await configure(world, { ann: 'aa', joe: 'bb' });
    await krillmanager(world, h1, 'users remove joe --yes');
    await configure(world, { ann: 'aa', joe: 'bb' });
    expect(await listed(world)).toMatchObject([{ name: 'ann', source: 'configuration' }]);
    await world.pass(2 * minuteMs);
    expect((await krillmanager(world, h1, 'status')).stdout).toContain('user joe has no effect');
  });

  test.each([
    ['a removed user', { ann: 'aa' }],
    ['a former password', { ann: 'aa', joe: 'cc' }],
  ])('brings back %s only with --allow-revoked', async (_what, newer) => {
    const world = await cluster();
    const older = { ann: 'aa', joe: 'bb' };
    await configure(world, older);
    await configure(world, newer);
    await expect(configure(world, older)).rejects.toMatchObject(refusal('a login of joe'));
    expect(await onTheVolume(world, onVolume.krillSecrets)).not.toContain('bb');
    await configure(world, older, '--allow-revoked');
    expect(await configure(world, older)).toBe(0);
  });

  test.each(['users replace-token', 'replace-keys'])(
    'brings back the token from before %s only with --allow-revoked',
    async (command) => {
      const world = await cluster();
      const adminTokenFile = `${temporaryDirectory()}/token`;
      const token = 'the-token-in-the-older-file';
      await writeFile(adminTokenFile, token, { mode: 0o600 });
      const krill = { ...own, adminTokenFile };
      await initWith(world, [h1], { krill });
      await krillmanager(world, h1, `${command} --yes`);
      await expect(initWith(world, [h1], { krill })).rejects.toMatchObject(refusal('was replaced'));
      expect(await onTheVolume(world, onVolume.krillToken)).not.toBe(token);
      await initWith(world, [h1], { krill, options: '--allow-revoked' });
      expect(await onTheVolume(world, onVolume.krillToken)).toBe(token);
      expect(await initWith(world, [h1], { krill })).toBe(0);
    },
  );
});

test('replace-token replaces no other secret', async () => {
  const world = await cluster();
  const secrets = () =>
    Promise.all(
      [onVolume.krillToken, onVolume.tlsCaKey, onVolume.krillKey].map((path) =>
        onTheVolume(world, path),
      ),
    );
  const [token, ...others] = await secrets();
  const { stdout, stderr } = await krillmanager(world, h1, 'users replace-token --yes');
  const [newToken, ...sameOthers] = await secrets();
  expect([newToken === token, sameOthers, restarts(world)]).toEqual([false, others, 1]);
  expect(stdout + stderr).not.toContain(newToken);
});

test('Krill starts after a removal, wherever the command dies', async () => {
  const krillSpec = async (world: FakeWorld) =>
    (await world.at(h1).machine.swarm.services()).find(({ name }) => name === 'krill')?.specHash;
  /** The specification under which Krill last ran with the user. */
  let withUser: string | null | undefined;
  const changes = await crashAnywhere({
    prepare: async () => {
      const world = await cluster();
      await krillmanager(world, h1, addCi);
      withUser = await krillSpec(world);
      return world;
    },
    command: (world, conditions) => krillmanager(world, h1, 'users remove ci --yes', conditions),
    check: async (world) => {
      expect(await listed(world)).toEqual([]);
      expect(await krillSpec(world)).not.toBe(withUser);
    },
  });
  expect(changes).toBeGreaterThan(2);
});

test('a restore gives a new cluster the users, and brings back no removed user or token', async () => {
  const [world, newWorld] = [await cluster(), await cluster()];
  const directory = temporaryDirectory();
  await krillmanager(world, h1, addCi);
  const { file } = (await krillmanager(world, h1, `backup --json ${directory}/users.tgz`)).json;
  const tokens = () =>
    Promise.all([world, newWorld].map((each) => onTheVolume(each, onVolume.krillToken)));
  const [backedUpToken] = await tokens();
  await krillmanager(world, h1, 'users remove ci --yes');
  await krillmanager(world, h1, 'users replace-token --yes');
  const [newToken] = await tokens();
  for (const each of [world, newWorld]) await krillmanager(each, h1, `restore --yes ${file}`);
  await rm(directory, { recursive: true });
  expect([await listed(world), await listed(newWorld)]).toMatchObject([[], [{ name: 'ci' }]]);
  expect(await tokens()).toEqual([newToken, backedUpToken]);
});

test('a backup with users that Krill refuses changes nothing', async () => {
  const [world, newWorld] = [await cluster(), await cluster()];
  const directory = temporaryDirectory();
  await krillmanager(world, h1, `backup ${directory}/plain.tgz`);
  await krillmanager(world, h1, addCi);
  await krillmanager(world, h1, `backup ${directory}/users.tgz`);
  const replace = () => ({ tryKrillOffline: async () => 'it lacks a role' });
  const restore = (name: string, into = newWorld, option = '--yes') =>
    krillmanager(into, h1, `restore ${option} ${directory}/${name}.tgz`, { replace });
  await expect(restore('users')).rejects.toThrow('it lacks a role');
  await expect(restore('users', freshWorld({ nodes: 1 }), '--dry-run')).rejects.toThrow(
    'lacks a role',
  );
  expect(await onTheVolume(newWorld, onVolume.restore)).toBeNull();
  expect((await restore('plain')).code).toBe(0);
});
