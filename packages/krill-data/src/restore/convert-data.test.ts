import { mkdir, readdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { type ContainerSpec, openSettings } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { convertData } from './convert-data.ts';
import { describeMove, moveService } from './move-service.ts';

let data: string;
beforeEach(async () => {
  data = temporaryDirectory();
  await mkdir(join(data, 'cas/ca'), { recursive: true });
});

const settings = openSettings({
  domains: { krill: 'k.test', rrdp: 'r.test', rsync: 's.test' },
  krill: { mode: 'own', ca: 'ca' },
  tls: { mode: 'private' },
  nodes: ['10.0.0.1'],
  release: '1',
});

/** Runs a Krill that says this and ends. @returns the containers that were started */
async function upgrade(krillVersion: string | null, log = '', code = 0) {
  const started: ContainerSpec[] = [];
  const runOnce = async (spec: ContainerSpec, { stderr }: { stderr: (chunk: Buffer) => void }) => {
    started.push(spec);
    stderr(Buffer.from(log));
    return code;
  };
  const backup = { data, krillVersion, trustAnchor: '', madeAtMs: 0 };
  const release = { images: { krill: 'krill:1' }, krillVersion: '0.16.1' };
  await convertData(backup, data, { settings, release, containers: { runOnce } } as never);
  return started;
}

test('only data of an earlier Krill is converted', async () => {
  expect(await upgrade('0.16.1')).toEqual([]);
  await expect(upgrade('0.17.0')).rejects.toThrow('the data is from Krill 0.17.0');
  const [spec] = await upgrade('0.9.6');
  expect(spec).toMatchObject({ env: { KRILL_UPGRADE_ONLY: '1' } });
  expect(spec?.mounts).toContainEqual(expect.objectContaining({ source: data }));
  expect(await readdir(join(data, 'signers'))).toEqual(['version']);
});

test("what Krill cannot convert is refused with Krill's reason", async () => {
  const log = `2026-12-23 06:52:37 [INFO] Preparing upgrade from 0.8.2 to 0.16.1
2026-12-23 06:52:37 [ERROR] Krill failed to start: Upgrade data migration failed with error: Upgrade preparation failed because of: Please upgrade to 0.12.3 first.

NOTE: your data was not changed. Please downgrade your krill instance to your previous version.
`;
  await expect(upgrade('0.8.2', log, 1)).rejects.toThrow(
    'Krill 0.16.1 cannot take over the data of Krill 0.8.2: Please upgrade to 0.12.3 first.',
  );
});

test("with a third party's repository, a CA still finds its parent in the same Krill", async () => {
  const parent = (at: string, key: string) => ({
    type: 'rfc6492',
    service_uri: at,
    parent_handle: 'p',
    child_handle: 'ca',
    id_cert: { public_key: key, base64: '' },
  });
  const child = {
    id: { cert: { public_key: 'own', base64: '' } },
    repository: { server_info: { service_uri: 'https://publisher.test/rfc8181/ca/' } },
    parents: [
      parent('https://old.test/rfc6492/p', 'local'),
      parent('https://registry.test/rfc6492/p', 'remote'),
    ],
  };
  const file = join(data, 'cas/ca/snapshot.json');
  await writeFile(file, JSON.stringify(child, null, 2));
  expect(await moveService(data, settings.domains)).toBe(null);
  await mkdir(join(data, 'cas/p'));
  const first = { init: { id: { cert: { public_key: 'local', base64: '' } } } };
  await writeFile(join(data, 'cas/p/command-0.json'), JSON.stringify(first));
  expect(await moveService(data, settings.domains)).toBe('https://old.test/');
  const moved = (await readFile(file, 'utf8')).match(/https:[^"]+/g);
  expect(moved).toEqual([
    'https://publisher.test/rfc8181/ca/',
    'https://k.test/rfc6492/p',
    'https://registry.test/rfc6492/p',
  ]);
});

test("the CAs of a Krill with another address find their repository, and others' stay", async () => {
  const contact = (base: string, service: string) => ({
    repository: {
      repo_info: { sia_base: base, rrdp_notification_uri: '' },
      server_info: { public_key: '', service_uri: service },
    },
    parents: [
      { service_uri: 'https://localhost:3000/rfc6492/ca' },
      { service_uri: 'https://registry.test/rfc6492/ca' },
    ],
  });
  const file = join(data, 'cas/ca/snapshot.json');
  const put = (base: string) =>
    writeFile(file, JSON.stringify(contact(base, 'https://localhost:3000/rfc8181/ca/'), null, 2));
  await put('rsync://elsewhere.test/repo/ca/');
  expect(await moveService(data, settings.domains)).toBe(null);
  await put('rsync://s.test/repo/ca/');
  expect(await moveService(data, settings.domains)).toBe('https://localhost:3000/');
  const { repository, parents } = JSON.parse(await readFile(file, 'utf8'));
  expect(repository.server_info.service_uri).toBe('https://k.test/rfc8181/ca/');
  expect(parents).toEqual([
    { service_uri: 'https://k.test/rfc6492/ca' },
    { service_uri: 'https://registry.test/rfc6492/ca' },
  ]);
  expect(await moveService(data, settings.domains)).toBe(null);
  expect(describeMove('https://localhost:3000/', settings.domains)).toEqual([]);
  expect(describeMove('https://old.test/', settings.domains)).toHaveLength(1);
});

test("the address beside a CA's objects is changed, also if only that one is old", async () => {
  const repo = {
    repo_info: { sia_base: 'rsync://s.test/repo/ca/' },
    server_info: { service_uri: 'https://localhost:3000/rfc8181/ca/' },
  };
  const file = join(data, 'ca_objects/ca.json');
  await mkdir(join(data, 'ca_objects'));
  await writeFile(file, JSON.stringify({ repo }, null, 2));
  expect(await moveService(data, settings.domains)).toBe('https://localhost:3000/');
  expect(await readFile(file, 'utf8')).toContain('"https://k.test/rfc8181/ca/"');
});

test('a link that the converting Krill leaves is removed', async () => {
  await symlink(temporaryDirectory(), join(data, 'cas/link'));
  await upgrade('0.9.6');
  expect(await readdir(join(data, 'cas'))).toEqual(['ca']);
});
