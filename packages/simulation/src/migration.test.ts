import { randomUUID } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import type { CommandMachine } from '@krillmanager/cli';
import { type ClusterSettings, messageOf, onVolume, paths } from '@krillmanager/core';
import { runTar } from '@krillmanager/host';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { addresses, crashAnywhere, formedWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { krillmanager } from './run-command.ts';
import type { Conditions } from './simulated-machine.ts';

const [h1] = addresses(1);
const secretsFile = '/etc/krillmanager/krill-secrets.toml';

let directory: string;
beforeAll(async () => {
  directory = temporaryDirectory();
  const { json } = await krillmanager(await formedWorld(1), h1, `backup --json ${directory}`);
  await runTar(['--extract', `--file=${json.file}`, `--directory=${directory}`]);
});

async function migrate(world: FakeWorld, conf: string, options: string, conditions?: Conditions) {
  const [file, data] = [join(directory, 'old.conf'), join(directory, 'volume', onVolume.krillData)];
  await writeFile(file, conf);
  return krillmanager(world, h1, `restore ${options} --krill-conf ${file} ${data}`, conditions);
}

const user = (attributes: string): string => `auth_type = "config-file"
[auth_users]
jo = { attributes = { ${attributes} }, password_hash = "hidden", salt = "salty" }`;
const admin = user('role = "admin"');

const krillOf = (world: FakeWorld) =>
  world.at(h1).mount.tree?.json<ClusterSettings>(onVolume.krillSettings)?.krill;
const everySetting = async (world: FakeWorld) => [
  krillOf(world),
  await world.at(h1).files.read(onVolume.krillSecrets),
  await world.at(h1).files.read(onVolume.configuration),
  await world.at(h1).local.read(paths.configuration),
  await world.at(h1).local.read(secretsFile),
];
const nextPlan = async (world: FakeWorld, options = '') =>
  (await krillmanager(world, h1, `init --dry-run --json${options}`)).json.steps;

test('a user of one CA gets a role for this CA', async () => {
  const world = await formedWorld(1);
  await migrate(world, user('role = "readwrite", inc_cas = "second"'), '--yes');
  expect(krillOf(world)?.settings).toMatchObject({
    auth_users: { jo: { role: 'readwrite:second' } },
    auth_roles: { 'readwrite:second': { cas: ['second'] }, admin: { permissions: ['any'] } },
  });
});

test.each([
  [user('role = "readwrite", exc_cas = "ca"'), /user jo .*exc_cas/],
  [user('role = "Admin"'), /user jo .*role "Admin"/],
  [user('role = "Admin", inc_cas = "ca"'), /user jo .*role "Admin"/],
  ['auth_policies = ["teams.polar"]', /auth_policies/],
  ['[auth_openidconnect.claims]\ninc_cas = { jmespath = "cas" }', /auth_openidconnect.claims/],
])('rights that cannot be translated are refused: %s', async (conf, message) => {
  const world = await formedWorld(1);
  for (const option of ['--dry-run', '--yes']) {
    expect(await migrate(world, conf, option).catch(messageOf)).toMatch(message);
  }
});

test.each(['--dry-run', '--yes'])('restore %s lets Krill read the settings', async (option) => {
  const world = await formedWorld(1);
  const before = await everySetting(world);
  const replace = (): Partial<CommandMachine> => ({
    tryKrillOffline: async ({ krill }) => `unknown field ${Object.keys(krill.settings ?? {})}`,
  });
  await expect(migrate(world, 'typo = 1', option, { replace })).rejects.toMatchObject({
    exitCode: 2,
    message: expect.stringContaining('unknown field typo'),
  });
  expect(await everySetting(world)).toEqual(before);
});

test.each(['--dry-run', '--yes'])('restore %s lists the keys that stay behind', async (option) => {
  const world = await formedWorld(1);
  const conf = 'admin_token = "tiny"\nalways_recover_data = true';
  const { stdout, stderr } = await migrate(world, conf, option);
  expect((stdout + stderr).match(/\w+(?= does not come along)|tiny/g)).toEqual([
    'admin_token',
    'always_recover_data',
  ]);
  const { json } = await migrate(world, conf, `${option} --json`);
  expect(Object.keys(json.keysLeft)).toEqual(['admin_token', 'always_recover_data']);
});

test.each(['risdumps', 'api', 'riswhois'])('bgp_%s_enabled = false stays off', async (name) => {
  const world = await formedWorld(1);
  await migrate(world, `bgp_${name}_enabled = false`, '--yes');
  expect(krillOf(world)).toEqual({ mode: 'own', ca: 'ca', bgp: false });
  expect(await nextPlan(world)).toEqual([]);
});

test('settings and data are one plan, in which Krill starts once', async () => {
  const { json } = await migrate(await formedWorld(1), admin, '--dry-run --json');
  expect(json.steps.map(({ kind }: { kind: string }) => kind)).toEqual([
    ...['krill.try', 'roas.save', 'data.stage', 'data.replace', 'configuration.keep'],
    ...['settings.publish', 'krill.secrets', 'krill.prepare', 'service.apply', 'krill.await'],
    ...['configuration.save', 'session.await'],
  ]);
});

test('a restore that fails before it replaces the data changes no setting', async () => {
  const world = await formedWorld(1);
  const before = await everySetting(world);
  const replace = ({ krillData }: CommandMachine) => ({
    krillData: { ...krillData, stage: () => Promise.reject(new Error('no space left')) },
  });
  await expect(migrate(world, admin, '--yes', { replace })).rejects.toThrow('no space left');
  expect(await everySetting(world)).toEqual(before);
  world.at(h1).freeBytes = 1000;
  await expect(migrate(world, admin, '--yes')).rejects.toThrow('nothing was changed');
  expect(await everySetting(world)).toEqual(before);
});

const manifestNumber = async (world: FakeWorld): Promise<number> => {
  const stored = await world.at(h1).files.read(`${onVolume.krillData}/ca_objects/ca.json`);
  return Number(/"number": ?(\d+)/.exec(stored ?? '')?.[1]);
};

/** Krill crashes again and again with the restored data. @returns that data's manifest number */
async function rollBack(world: FakeWorld): Promise<number> {
  let number = Number.NaN;
  const replace = ({ agents, files }: CommandMachine): Partial<CommandMachine> => ({
    agents: {
      ...agents,
      status: async (ip) => {
        const status = await agents.status(ip);
        if (!status || !(await files.read(onVolume.restore))?.includes('data.replace'))
          return status;
        number = await manifestNumber(world);
        const parts = [{ name: 'krill', id: randomUUID(), running: true, healthy: false }];
        return { ...status, parts };
      },
    },
  });
  await expect(migrate(world, admin, '--yes', { replace })).rejects.toThrow('its former data');
  return number;
}

test('the rollback brings the settings back with the data', async () => {
  const world = await formedWorld(1);
  const before = await everySetting(world);
  await rollBack(world);
  expect(await everySetting(world)).toEqual(before);
  expect(await nextPlan(world)).toEqual([]);
});

test('after a rollback, manifests outnumber those that the failed Krill may have published', async () => {
  const world = await formedWorld(1);
  const published = await rollBack(world);
  expect(await manifestNumber(world)).toBeGreaterThan(published);
});

test('damaged former data does not stop the rollback', async () => {
  const world = await formedWorld(1);
  const path = `${onVolume.krillData}/ca_objects/ca.json`;
  await world.at(h1).files.write(path, '{"revi', { mode: 0o600, uid: 0, gid: 0 });
  await rollBack(world);
  expect(await world.at(h1).files.read(path)).toBe('{"revi');
});

test('if the data stays after a failure, the configuration file has its settings', async () => {
  const world = await formedWorld(1);
  const replace = () => ({ auditCas: () => Promise.reject(new Error('no audit')) });
  await expect(migrate(world, admin, '--yes', { replace })).rejects.toThrow('data is restored');
  expect(await nextPlan(world, ` --config=${paths.configuration}`)).toEqual([]);
});

test('it can die anywhere, and the next init keeps the settings', async () => {
  const changes = await crashAnywhere({
    prepare: () => formedWorld(1),
    command: (world, conditions) => migrate(world, admin, '--yes', conditions),
    check: async (world) => {
      expect(krillOf(world)).toMatchObject({ secretsFile, settings: { auth_type: 'config-file' } });
      expect(await world.at(h1).local.read(secretsFile)).toContain('hidden');
      expect(await nextPlan(world)).toEqual([]);
    },
  });
  expect(changes).toBeGreaterThan(20);
});
