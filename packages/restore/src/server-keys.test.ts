import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { configurationJsonSchema, onVolume, parseConfiguration, parseIp } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { describeNewServers, withNewServers } from './server-addresses.ts';
import { describeMissing, findServerFiles } from './server-files.ts';

const [here, lost, other] = [parseIp('192.0.2.9'), parseIp('192.0.2.1'), parseIp('2001:db8::1')];
const acme = { mode: 'acme', email: 'noc@example.net' };
const own = { mode: 'own', certificate: '/lost/chain.pem', key: '/lost/key.pem' };
const archive: Readonly<Record<string, string>> = {
  [onVolume.krillSecrets]: 'the secrets',
  [onVolume.certificate]: 'the chain',
  [onVolume.certificateKey]: 'the key',
  [onVolume.acmeAccount]: JSON.stringify({ authority: 'the TLS CA', eabKey: 'the HMAC key' }),
};

/** What becomes of these keys on one blank server. */
async function restore(keys: object, stored = archive) {
  const defaults = { domains: 'example.net', tls: { mode: 'private' }, ...keys };
  const former = parseConfiguration({ file: null, defaults });
  const found = await findServerFiles(former, async (path) => stored[path] ?? null);
  const servers = { count: 1, addresses: [here], arbiter: null };
  const fitted = withNewServers(found.configuration, servers);
  const notes = [...found.notes, ...describeNewServers(former, [lost, other], servers)];
  // As `init` does with the wizard's file.
  const configuration = parseConfiguration({ file: null, defaults: { ...fitted, nodes: [here] } });
  return { ...found, former, fitted, configuration, notes };
}

const valueAt = (values: object, key: string): unknown =>
  key.split('.').reduce<unknown>((value, name) => Object(value)[name], values);

const fromArchive = [
  ['krill.secretsFile', { krill: { secretsFile: '/lost/secrets.toml' } }, 'the secrets'],
  ['tls.certificate', { tls: own }, 'the chain'],
  ['tls.key', { tls: own }, 'the key'],
  ['tls.authority', { tls: { ...acme, authority: '/lost/ca.pem' } }, 'the TLS CA'],
  ['tls.eabKeyFile', { tls: { ...acme, eabKeyId: 'a', eabKeyFile: '/lost/eab' } }, 'the HMAC key'],
] as const;

const dropped = [
  ['krill.adminTokenFile', { krill: { adminTokenFile: '/lost/token' } }],
  ['storage.arbiter', { storage: { arbiter: lost } }],
  ['storage.arbiter', { storage: { arbiter: here } }],
  ['managers', { managers: 3 }],
] as const;

const keptWithNote = [
  ['access.krill', { access: { krill: [`${lost}/32`] } }],
  ['access.balancers', { access: { balancers: [other] } }],
  ['access.monitoring', { access: { monitoring: [lost] } }],
  ['proxy.url', { proxy: { url: `http://[${other}]:3128` } }],
  ['proxy.except', { proxy: { except: [lost] } }],
  ['nginx.http', { nginx: { http: `upstream a { server ${lost}:80; }` } }],
  ['nginx.server', { nginx: { server: `allow\n${other};` } }],
  ['rsync.extra', { rsync: { extra: `hosts allow = ${lost}` } }],
  ['tls.directory', { tls: { ...acme, directory: `https://${lost}/acme` } }],
  ['backup.directory', { backup: { directory: '/lost/backups' } }],
  ['backup.remote', { backup: { remote: 'vault:' } }],
  ['log.remote', { log: { remote: 'logs:' } }],
] as const;

/** `directory` is an entry of `krill.files` that this server has, but it is empty. */
const required = [
  ['krill.files', () => ({ files: ['/dev/lost-hsm'] })],
  [
    'krill.settings',
    (directory: string) => ({
      files: [directory],
      settings: { signers: [{ name: 'HSM', lib_path: `${directory}/hsm.so` }] },
    }),
  ],
  [
    'krill.environment',
    (directory: string) => ({
      files: [directory],
      environment: { KRILL_HTTPS_ROOT_CERTS: `${directory}/ca.pem` },
    }),
  ],
] as const;

const askedFor = ['nodes', 'tls.dnsHook'];

/** They name no address, file or device of a server. A mirror or a cache has no backup. */
const ofNoServer =
  /^(?:domains|uris|publication|publishers)\b|^(?:krill\.(?:ca|ignoredRoutes)|tls\.email|tls\.eabKeyId)$/;

type SchemaNode = ReturnType<typeof configurationJsonSchema>;

/** The keys that take free text. A number, a boolean or a choice can name nothing. */
function textKeys(node: SchemaNode, path: readonly string[] = []): readonly string[] {
  const alternatives = node.anyOf ?? node.oneOf;
  if (alternatives) return alternatives.flatMap((each) => textKeys(each, path));
  if (node.properties)
    return Object.entries(node.properties).flatMap(([key, each]) => textKeys(each, [...path, key]));
  const isChoice = node.const !== undefined || node.enum !== undefined;
  return isChoice || ['boolean', 'integer', 'number'].includes(node.type ?? '')
    ? []
    : [path.join('.')];
}

test('each key of the schema that can name an address, a file or a device has a case here', () => {
  const cases = [...fromArchive, ...dropped, ...keptWithNote, ...required].map(([key]) => key);
  const keys = textKeys(configurationJsonSchema()).filter((key) => !ofNoServer.test(key));
  expect(new Set([...keys, 'managers'])).toEqual(new Set([...cases, ...askedFor]));
});

test.each(fromArchive)('%s comes from the archive', async (key, keys, text) => {
  const { configuration, files, notes, missing } = await restore(keys);
  const path = String(valueAt(configuration, key));
  expect(path).toMatch(/^\/etc\/krillmanager\/restored\//);
  expect(files.get(path)?.reveal()).toBe(text);
  expect(notes).toContainEqual(expect.stringMatching(`^${key}: /lost/.* as ${path}$`));
  expect(missing).toEqual([]);
});

test.each(fromArchive)('%s is missing if the archive lacks it, too', async (key, keys, _text) => {
  const { missing, configuration, former } = await restore(keys, {});
  expect(missing).toContainEqual({ key, path: valueAt(former, key) });
  expect(configuration).toMatchObject(keys);
});

test.each(dropped)('%s is dropped with a message', async (key, keys) => {
  const { configuration, notes } = await restore(keys);
  expect(valueAt(configuration, key)).toBeUndefined();
  expect(notes).toEqual([expect.stringMatching(`^${key}.* is dropped`)]);
});

test.each(keptWithNote)('%s stays, with a message', async (key, keys) => {
  const { configuration, notes } = await restore(keys);
  expect(configuration).toMatchObject(keys);
  expect(notes).toEqual([expect.stringMatching(`^${key} `)]);
});

test.each(required)('%s stays, and its file must be supplied', async (key, krillWith) => {
  const krill = krillWith(temporaryDirectory());
  const { configuration, missing } = await restore({ krill });
  expect(configuration.krill).toMatchObject(krill);
  expect(missing.map(describeMissing)).toEqual([
    expect.stringMatching(`^${key}.*: put it on each server$`),
  ]);
});

test('the nodes and a missing DNS hook are left to the wizard', async () => {
  const tls = { ...acme, dnsHook: '/lost/hook' };
  const { fitted, missingDnsHook } = await restore({ nodes: [lost], tls });
  expect(fitted).not.toHaveProperty('nodes');
  expect(missingDnsHook).toBe('/lost/hook');
});

test('files that this server has stay, unless they are half a pair', async () => {
  const directory = temporaryDirectory();
  const [certificate, key] = [join(directory, 'chain.pem'), join(directory, 'key.pem')];
  const keys = { tls: { mode: 'own', certificate, key }, krill: { files: [`${directory}/hsm`] } };
  await mkdir(`${directory}/hsm`);
  await writeFile(certificate, '');
  expect((await restore(keys)).files.size).toBe(2);
  await writeFile(key, '');
  const { configuration, files, notes, missing } = await restore(keys);
  expect(configuration).toMatchObject(keys);
  expect([...files, ...notes, ...missing]).toEqual([]);
});

test('the secrets keep their place in /etc/krillmanager, but not one that only begins there', async () => {
  const placeOf = async (secretsFile: string) => [
    ...(await restore({ krill: { secretsFile } })).files.keys(),
  ];
  expect(await placeOf('/etc/krillmanager/lost.toml')).toEqual(['/etc/krillmanager/lost.toml']);
  expect(await placeOf('/etc/krillmanager/../lost.toml')).toEqual([
    '/etc/krillmanager/restored/secrets.toml',
  ]);
});

test('an address that only begins like that of a lost server gets no message', async () => {
  expect((await restore({ access: { krill: [`${lost}0`, `${other}:1`] } })).notes).toEqual([]);
});
