import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { type HeldUpdate, onVolume, paths } from '@krillmanager/core';
import { hostFiles } from '@krillmanager/host';
import { storedSettings } from '@krillmanager/testkit/stored-settings';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { deleteOwnBackups, findOwnBackups } from './own-backups.ts';

const [older, newer] = ['backup-20270101-000000.tgz', 'backup-20270102-000000.tgz'];
const keyId = 'AB'.repeat(20);

let directory: string;
let held: Partial<HeldUpdate> | null;
let cas: string[];
let keyStores: readonly string[];
beforeEach(() => {
  [directory, held, cas, keyStores] = [temporaryDirectory(), null, ['ca'], ['ours']];
  for (const name of [older, newer]) writeBackup(name);
});

function writeBackup(name: string, cluster = 'ours'): void {
  const content = temporaryDirectory();
  const files = { [`volume/krill/data/keys/${keyId}`]: '', 'volume/tls/server.key': '' };
  const list = { format: 1, release: '1', madeAt: '2027-01-01', cluster, objects: 0, files };
  writeFileSync(join(content, 'backup.json'), JSON.stringify(list));
  execFileSync('tar', ['-czf', join(directory, name), '-C', content, 'backup.json']);
}

const records = (): Record<string, object> => ({
  [`${paths.local}/cluster.json`]: { id: 'ours', epoch: 1 },
  [`${paths.local}/settings.json`]: storedSettings({ backup: { directory } }),
  [`${paths.local}/kept-backup.json`]: { name: newer, cas: ['ca'] },
});
const machine = {
  local: {
    ...hostFiles(),
    list: async (path: string) => (path === paths.keyStore ? keyStores : hostFiles().list(path)),
    read: async (path: string) => JSON.stringify(records()[path]) ?? null,
  },
  clock: { now: () => Date.parse('2027-01-08') },
  served: { held: async () => held as HeldUpdate | null },
  files: { list: async (path: string) => (path === onVolume.krillCas ? cas : ['ca.json']) },
};

async function found(directories = {}) {
  const backups = await findOwnBackups(machine, { usualDirectory: directory, ...directories });
  return {
    automatic: backups.automatic.map(({ file }) => basename(file)),
    others: backups.others.map((file) => basename(file)),
  };
}

test('an automatic backup is listed with the keys of Krill in it', async () => {
  const { automatic } = await findOwnBackups(machine, { usualDirectory: directory });
  expect(automatic).toEqual(
    [older, newer].map((name) => ({ file: join(directory, name), keyIds: [keyId] })),
  );
});

test("a named, a foreign and a damaged backup are the operator's, and are never deleted", async () => {
  const others = ['backup-20261230-000000.tgz', 'backup-20261231-000000.tgz', 'mine.tgz'] as const;
  writeBackup(others[0], 'another');
  writeFileSync(join(directory, others[1]), 'no archive');
  writeBackup(others[2]);
  mkdirSync(join(directory, 'outvoted'));
  expect(await found()).toEqual({ automatic: [older, newer], others: [...others, 'outvoted'] });
  const files = [older, ...others, 'outvoted'].map((name) => join(directory, name));
  await deleteOwnBackups(files, machine, { usualDirectory: directory });
  expect(readdirSync(directory).sort()).toEqual([...others, newer, 'outvoted'].sort());
});

test('a share has no automatic backups', async () => {
  expect((await found({ isLocal: async () => false })).automatic).toEqual([]);
});

test('the last backup before a held removal stays', async () => {
  held = { since: '2027-01-01T12:00:00Z', of: 100 };
  expect(await found()).toEqual({ automatic: [newer], others: [older] });
});

test('the last backup with a CA that Krill has lost stays', async () => {
  cas = [];
  expect(await found()).toEqual({ automatic: [older], others: [newer] });
});

test("a removed node's backup moves on with the others, and a former cluster's key store is named", async () => {
  const moved = 'backup-20261231-000000.moved.tgz';
  writeBackup(moved);
  keyStores = ['former', 'ours'];
  expect(await found()).toEqual({ automatic: [moved, older, newer], others: ['former'] });
});
