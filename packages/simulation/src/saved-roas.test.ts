import { generateKeyPairSync } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import type { CommandMachine } from '@krillmanager/cli';
import { paths } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { addresses, formedWorld } from './crash-scenarios.ts';
import { krillmanager } from './run-command.ts';

const [ip] = addresses(1);
const { publicKey } = generateKeyPairSync('rsa', { modulusLength: 1024 });
const snapshot = {
  version: 1,
  id: {
    cert: { public_key: publicKey.export({ type: 'spki', format: 'der' }).toString('base64') },
  },
  children: {},
  routes: {
    map: { '10.0.0.0/8-9 => 1': { comment: 'stored' }, '10.0.0.0/8-8 => 2': { comment: 'old' } },
  },
};
const events = ['removed', 'added'].map((how) => ({
  type: `route_authorization_${how}`,
  auth: '10.0.0.0/8-8 => 2',
}));
const files = {
  'cas/broken/snapshot.json': {},
  'cas/newer/snapshot.json': snapshot,
  'cas/newer/command-1.json': { time: '2026-12-01T00:00:00Z', effect: { events } },
};

async function restore(option: string, { isFull = false } = {}) {
  const [world, data] = [await formedWorld(1), temporaryDirectory()];
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(data, path)), { recursive: true });
    writeFileSync(join(data, path), JSON.stringify(content));
  }
  const replace = (): Partial<CommandMachine> => ({ currentData: async () => data });
  const { file } = (await krillmanager(world, ip, `backup --json ${temporaryDirectory()}`)).json;
  const { local } = world.at(ip);
  const write = local.write.bind(local);
  jest.spyOn(local, 'write').mockImplementation(async (path, ...rest) => {
    if (isFull && path.startsWith(paths.backups)) throw new Error('disk full');
    return write(path, ...rest);
  });
  const { code, stderr } = await krillmanager(world, ip, `restore ${option} ${file}`, { replace });
  expect(code).toBe(0);
  return { stderr, local };
}

test('restore first saves the ROAs that it can read, and names the command for them', async () => {
  const { stderr, local } = await restore('--yes');
  const [, file = ''] = /krillmanager roas apply (\S+)/.exec(stderr) ?? [];
  expect(await local.read(file)).toBe(
    'ca,asn,prefix,max_length,comment\nnewer,1,10.0.0.0/8,9,stored\nnewer,2,10.0.0.0/8,8,\n',
  );
  expect(stderr).toContain('cannot read the ROAs of CA broken');
  expect(stderr).toMatch(/the backup lacks.*: newer/);
});

test('it goes on if it cannot save them', async () => {
  expect((await restore('--yes', { isFull: true })).stderr).toContain('not saved: disk full');
});

test('its dry run saves nothing', async () => {
  const { local } = await restore('--dry-run');
  expect((await local.list(paths.backups)).join()).not.toContain('roas');
});
