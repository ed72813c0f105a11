import { randomUUID } from 'node:crypto';
import { mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import type { CaAudit } from '@krillmanager/core';
import {
  type ClusterSettings,
  type Ip,
  onVolume,
  readSettings,
  rootOnly,
  usualSettings,
} from '@krillmanager/core';
import { auditedCa, lackingCa } from '@krillmanager/core/testing/ca-audit';
import { runTar } from '@krillmanager/host';
import { repository, session } from '@krillmanager/krill-data/testing/sample-data';
import { inheritSecrets, listFormerData } from '@krillmanager/plan';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { addresses, crashAnywhere, formedWorld, freshWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { domains, initWith, krillmanager } from './run-command.ts';
import { snapshot } from './snapshot.ts';

const nodes = addresses(3);
const [h1, h2] = nodes as unknown as [Ip, Ip];
const content = `${onVolume.krillData}/pubd_objects/0/snapshot.json`;
const treeOf = (world: FakeWorld) => world.at(h1).mount.tree;

let directory: string;
let file: string;
beforeAll(async () => {
  directory = temporaryDirectory();
  file = (await krillmanager(await formedWorld(3), h2, `backup --json ${directory}`)).json.file;
});

/** A cluster that has published another object since the backup. */
async function changedWorld(): Promise<FakeWorld> {
  const world = await formedWorld(3);
  const later = repository({ 'ca.mft': '', 'later.roa': '' }, domains.rrdp, domains.rsync);
  treeOf(world)?.put(content, JSON.stringify(later), rootOnly);
  return world;
}

async function requireRestored(world: FakeWorld): Promise<void> {
  const { code, json } = await krillmanager(world, h2, 'status --json');
  expect({ code, problems: json.problems }).toEqual({ code: 0, problems: [] });
  const restored = treeOf(world)?.json<ReturnType<typeof repository>>(content)?.rrdp;
  expect(restored?.snapshot.publishers_current_objects).toEqual({ ca: { 'ca.mft': '' } });
  expect(restored?.session).not.toBe(session);
  for (const node of world.nodes) expect((await node.status())?.session).toBe(restored?.session);
  // The replaced data is kept, whatever was interrupted.
  const [former] = await listFormerData(world.portsAt(h1));
  const kept = treeOf(world)?.files.get(`${former}/pubd_objects/0/snapshot.json`);
  expect(kept?.content).toContain('later.roa');
  expect(world.krill.initialised).toBe(1);
  expect(await initWith(world, nodes)).toBe(0);
}

test('restore brings a backup back, and can do so twice', async () => {
  const world = await changedWorld();
  const { json } = await krillmanager(world, h1, `restore --yes --json ${file}`);
  expect(json).toMatchObject({ ok: true, removedObjects: ['later.roa'], before: /^krill\/data-/ });
  await requireRestored(world);
  await krillmanager(world, h2, `restore --yes ${file}`);
  await requireRestored(world);
  expect(await listFormerData(world.portsAt(h1))).toHaveLength(2);
});

test('its audit does not count the work before it, which would put off the next audit', async () => {
  const world = await changedWorld();
  const { user, system } = process.cpuUsage();
  await krillmanager(world, h1, `restore --yes ${file}`);
  const record = treeOf(world)?.json<{ cpuMs: number }>(onVolume.audit);
  expect(record?.cpuMs).toBeLessThan((user + system) / 1000);
});

test('its dry run has the plan and the change, and changes nothing', async () => {
  const world = await changedWorld();
  const before = await snapshot(world, h1);
  const { json } = await krillmanager(world, h1, `restore --dry-run --json ${file}`);
  expect(json).toMatchObject({ objects: 1, added: 0, removed: 1, madeAt: expect.any(String) });
  expect(json.steps.map(({ kind }: { kind: string }) => kind)).toEqual([
    ...['roas.save', 'data.stage', 'data.replace'],
    ...['krill.prepare', 'service.apply', 'krill.await', 'session.await'],
  ]);
  await expect(krillmanager(world, h1, `restore ${file}`)).rejects.toMatchObject({
    exitCode: 3,
    message: expect.stringContaining('- later.roa'),
  });
  expect(await snapshot(world, h1)).toBe(before);
});

test.each(['--dry-run', '--yes'])('restore %s refuses data without room', async (option) => {
  const world = await changedWorld();
  world.at(h2).freeBytes = 1000;
  await expect(krillmanager(world, h1, `restore ${option} ${file}`)).rejects.toMatchObject({
    findings: [{ message: 'the restored data needs 1 MiB, and 10.55.0.2 has 0 MiB free' }],
  });
});

test.each(['--dry-run', '--yes'])(
  'restore %s refuses manifests that it cannot read',
  async (option) => {
    const world = await changedWorld();
    const unpacked = await mkdtemp(join(directory, 'plain-'));
    await runTar(['--extract', `--file=${file}`, `--directory=${unpacked}`]);
    const data = join(unpacked, 'volume', onVolume.krillData);
    const objects = join(data, 'ca_objects/ca.json');
    await writeFile(objects, (await readFile(objects, 'utf8')).replace('"number"', '"serial"'));
    await expect(krillmanager(world, h1, `restore ${option} ${data}`)).rejects.toThrow(
      'ca_objects/ca.json is not as Krill 0.16 writes it: classes.0.keys.current_set.revision.number',
    );
    expect(world.krillAt()).toBeDefined();
  },
);

test('damaged present data does not stop it', async () => {
  const world = await formedWorld(3);
  for (const path of [content, `${onVolume.krillData}/ca_objects/ca.json`, onVolume.restore]) {
    treeOf(world)?.put(path, '{"revi', rootOnly);
  }
  const { json } = await krillmanager(world, h1, `restore --yes --json ${file}`);
  expect(json).toMatchObject({ ok: true, unreadable: expect.stringContaining('no JSON') });
});

test('Ctrl-C ends it while it waits for Krill', async () => {
  const world = await changedWorld();
  let interrupt = (): void => undefined;
  const restore = krillmanager(world, h1, `restore --yes ${file}`, {
    replace: ({ clock }) => ({
      onInterrupt: (listener) => {
        interrupt = listener;
        return () => undefined;
      },
      clock: { ...clock, now: () => clock.now(), sleep: async () => interrupt() },
    }),
  });
  await expect(restore).rejects.toThrow(/^interrupted in step \d of 7/);
});

test('it can die anywhere', async () => {
  const changes = await crashAnywhere({
    prepare: changedWorld,
    command: (world, conditions) => krillmanager(world, h1, `restore --yes ${file}`, conditions),
    check: requireRestored,
  });
  expect(changes).toBeGreaterThan(20);
});

test('a Krill with other URIs needs a cluster with these, and the refusal names the keys', async () => {
  const uris = { rrdpPath: '/', rrdpPort: 3000, rsyncModule: 'rpki' };
  const other = freshWorld({ nodes: 1 });
  await initWith(other, [h1], { more: { uris } });
  const made = (await krillmanager(other, h1, `backup --json ${directory}/other.tgz`)).json.file;
  await expect(
    krillmanager(await formedWorld(1), h1, `restore --yes ${made}`),
  ).rejects.toMatchObject({
    hint: expect.stringMatching(
      /uris.rrdpPath: \/, .*uris.rrdpPort: 3000, .*uris.rsyncModule: rpki$/,
    ),
  });
  expect((await krillmanager(other, h1, `restore --yes ${made}`)).code).toBe(0);
});

test('the former data comes back if Krill does not start with the restored one', async () => {
  const world = await changedWorld();
  treeOf(world)?.put(onVolume.krillToken, 'the former token', rootOnly);
  const isRestored = () => !treeOf(world)?.files.get(content)?.content.includes('later.roa');
  const restore = krillmanager(world, h1, `restore --yes ${file}`, {
    replace: ({ agents }) => ({
      agents: {
        ...agents,
        status: async (ip) => {
          const status = await agents.status(ip);
          // Each look finds another container.
          const parts = [{ name: 'krill', id: randomUUID(), running: true, healthy: false }];
          return status && isRestored() ? { ...status, parts } : status;
        },
      },
    }),
  });
  await expect(restore).rejects.toThrow(
    'Krill has crashed 8 times. It runs with its former data again',
  );
  expect(isRestored()).toBe(false);
  expect(treeOf(world)?.files.get(onVolume.krillToken)?.content).toBe('the former token');
  expect((await krillmanager(world, h2, 'status')).code).toBe(0);
});

/** Krill crashes with the restored data. Before that, it may replace any file below krill/. */
function restoreAndCrash(
  world: Awaited<ReturnType<typeof changedWorld>>,
  forge: (record: { before: string }) => void,
) {
  return krillmanager(world, h1, `restore --yes ${file}`, {
    replace: ({ agents }) => ({
      agents: {
        ...agents,
        status: async (ip) => {
          const status = await agents.status(ip);
          const record = JSON.parse(treeOf(world)?.files.get(onVolume.restore)?.content ?? '{}');
          if (!status || record.done !== 'data.replace') return status;
          forge(record);
          return {
            ...status,
            parts: [{ name: 'krill', id: randomUUID(), running: true, healthy: false }],
          };
        },
      },
    }),
  });
}

test('Krill cannot choose the TLS CA that a rollback brings back', async () => {
  const world = await changedWorld();
  const key = () => treeOf(world)?.files.get(onVolume.tlsCaKey)?.content;
  const ownKey = key();
  const forged = JSON.stringify({ [onVolume.tlsCaKey]: 'a key of Krill' });
  const restore = restoreAndCrash(world, ({ before }) =>
    treeOf(world)?.put(`${before}/former-secrets.json`, forged, rootOnly),
  );
  const error = await restore.catch(String);
  expect(key()).toBe(ownKey);
  expect(error).toContain('It runs with its former data again');
});

test('Krill cannot have a directory of root taken for its former data', async () => {
  const world = await changedWorld();
  const restore = restoreAndCrash(world, (record) =>
    treeOf(world)?.put(onVolume.restore, JSON.stringify({ ...record, before: 'tls' }), rootOnly),
  );
  await expect(restore).rejects.toThrow('names no former data');
  expect(treeOf(world)?.hasBelow('tls')).toBe(true);
});

const auditWith =
  (...cas: CaAudit[]) =>
  () => ({ auditCas: async () => ({ cas, keys: [], missingKeys: [], validatorMs: 0 }) });

test('a ROA of returned addresses does not fail it, and still fails the audit', async () => {
  const replace = auditWith(lackingCa('ca', 'leftover', '192.0.2.0/24 => 64496'));
  const world = await changedWorld();
  const restored = await krillmanager(world, h1, `restore --yes ${file}`, { replace });
  expect(restored).toMatchObject({ code: 0, stdout: expect.stringContaining('0 of 1 ROAs valid') });
  expect(await krillmanager(world, h1, 'audit --json', { replace })).toMatchObject({
    code: 1,
    json: { ok: false },
  });
});

test('it says so if the ROAs could not be checked', async () => {
  const replace = auditWith(auditedCa('ca', { configured: 1, unchecked: 'no answer' }));
  const world = await changedWorld();
  const { code, stdout } = await krillmanager(world, h1, `restore --yes ${file}`, { replace });
  expect([code, stdout]).toEqual([7, expect.not.stringContaining('Restored.')]);
  expect(stdout).toContain('do not run it again');
  expect(stdout).toContain('Restored, but not verified. CA ca is not checked: no answer');
});

test('it is not called restored while ROAs are missing', async () => {
  const roas = ['192.0.2.0/24 => 64496'];
  const replace = auditWith(lackingCa('ca', 'revoked', ...roas));
  const world = await changedWorld();
  await expect(krillmanager(world, h1, `restore --yes ${file}`, { replace })).rejects.toThrow(
    'the data is restored, but is not healthy: 0 of 1 ROAs valid',
  );
  expect(await krillmanager(world, h1, 'audit --json', { replace })).toMatchObject({
    code: 1,
    json: { ok: false, cas: [{ handle: 'ca', missing: roas, extra: [] }] },
  });
});

test('it names those outside, and lets its CAs join their parents again', async () => {
  const world = await changedWorld();
  const others = { withParents: ['ca'], children: ['branch'], publishers: ['customer'] };
  const gone = ['newcomer'];
  const asked: (readonly string[])[] = [];
  const replace = () => ({
    dryRunData: async () => ({ formerAddress: null, warnings: [], others, gone }),
    rejoinParents: async (cas: readonly string[]) => void asked.push(cas),
  });
  await expect(krillmanager(world, h1, `restore ${file}`, { replace })).rejects.toThrow(
    /must be off for good.*newer key of CA ca.*publishers customer.*bulk sync.*child CAs branch.*newcomer/s,
  );
  await krillmanager(world, h1, `restore --yes ${file}`, { replace });
  expect(asked).toEqual([['ca']]);
});

test('a real restore names those that it sets back, and all that it removes', async () => {
  const others = { withParents: [], children: ['branch'], publishers: ['customer'] };
  const gone = Array.from({ length: 20 }, (_, at) => `late-${at}`);
  const replace = () => ({
    dryRunData: async () => ({ formerAddress: null, warnings: [], others, gone }),
  });
  const world = await changedWorld();
  const { stderr, json } = await krillmanager(world, h1, `restore --yes --json ${file}`, {
    replace,
  });
  expect(json).toMatchObject({ others, removedOthers: gone });
  // Before the first change, in case it is interrupted, and again at the end.
  expect(stderr).toMatch(
    /^the publishers customer .*late-0.*^! the publishers customer .*branch.*late-19 are removed/ms,
  );
});

test("a cluster that lacks the backup's logins and access list is told so", async () => {
  const former = freshWorld({ nodes: 1 });
  const settings = { auth_type: 'config-file', roa_aggregate_threshold: 95 };
  const krill = { mode: 'own', ca: 'ca', settings } as const;
  await initWith(former, [h1], { krill, more: { access: { krill: ['192.0.2.0/24'] } } });
  const made = (await krillmanager(former, h1, `backup --json ${directory}/logins.tgz`)).json.file;
  const { stdout } = await krillmanager(await formedWorld(1), h1, `restore --dry-run ${made}`);
  expect(stdout).toContain('keeps its own access.krill, krill.settings.auth_type.');
});

test('a spare server without a cluster tries a backup, and changes nothing', async () => {
  const world = freshWorld({ nodes: 1 });
  const localFiles = () => [...world.at(h1).local.files.keys()];
  const before = localFiles();
  const { code, json } = await krillmanager(world, h1, `restore --dry-run --json ${file}`);
  expect({ code, json }).toMatchObject({ code: 0, json: { ok: true, objects: 1, missing: [] } });
  expect(localFiles()).toEqual(before);
  const replace = () => ({ dryRunData: () => Promise.reject(new Error('CA ca does not load')) });
  await expect(krillmanager(world, h1, `restore --dry-run ${file}`, { replace })).rejects.toThrow(
    'does not load',
  );
  await expect(krillmanager(world, h1, `restore --yes ${file}`)).rejects.toMatchObject({
    hint: expect.stringMatching(/init --wizard.*--dry-run/),
  });
});

test("a new cluster gets the backup's token, authority and certificate", async () => {
  const world = await formedWorld(1);
  const unpacked = await mkdtemp(join(directory, 'secrets-'));
  await runTar(['--extract', `--file=${file}`, `--directory=${unpacked}`]);
  const secrets = [onVolume.krillToken, onVolume.tlsCa, onVolume.tlsCaKey, onVolume.certificate];
  treeOf(world)?.put(onVolume.krillToken, 'another', rootOnly);
  const { stdout, stderr } = await krillmanager(world, h1, `restore --yes --json ${file}`);
  for (const path of secrets) {
    const saved = await readFile(join(unpacked, 'volume', path), 'utf8');
    expect(treeOf(world)?.files.get(path)?.content).toBe(saved);
    expect(stdout + stderr).not.toContain(saved);
  }
  expect(await initWith(world, [h1])).toBe(0);
});

test('the token, timing and users of a krill.conf come along', async () => {
  const world = await formedWorld(1);
  const unpacked = await mkdtemp(join(directory, 'conf-'));
  await runTar(['--extract', `--file=${file}`, `--directory=${unpacked}`]);
  const data = join(unpacked, 'volume', onVolume.krillData);
  const conf = `admin_token = "a-token-of-the-old-krill"
    port = 3001
    timing_publish_next_hours = 72
    [auth_users]
    jo = { role = "admin", password_hash = "hidden", salt = "salty" }`;
  await writeFile(join(data, 'krill.conf'), `\ufeff${conf.replaceAll('\n', '\r\n')}`);
  const { stdout } = await krillmanager(world, h1, `restore --dry-run ${data}`);
  expect(stdout).toContain('come along: admin_token, timing_publish_next_hours, auth_users');
  expect(stdout).toContain('port does not come along');
  await krillmanager(world, h1, `restore --yes ${data}`);
  const read = (path: string) => treeOf(world)?.files.get(path)?.content;
  expect(read(onVolume.krillToken)).toBe('a-token-of-the-old-krill');
  expect(read(onVolume.krillSecrets)).toContain('password_hash = "hidden"');
  expect(JSON.parse(read(onVolume.krillSettings) ?? '').krill.settings).toEqual({
    timing_publish_next_hours: 72,
    auth_users: { jo: { role: 'admin' } },
  });
  expect((await krillmanager(world, h1, 'init --dry-run --json')).json.steps).toEqual([]);
});

test('new servers take over the ACME account, and the certificate with its time of renewal', async () => {
  const [former, world] = [await formedWorld(1), await formedWorld(1)];
  const ports = former.portsAt(h1);
  const { certificate, key } = await ports.certificates.server(
    await ports.certificates.issueCa('A public one', 365),
    Object.values(domains),
    90,
  );
  const brought = {
    [onVolume.certificate]: certificate,
    [onVolume.certificateKey]: key.reveal(),
    [onVolume.acmeThumbprint]: 'former',
    [onVolume.acmeAccount]: '{"key":"former"}',
    [onVolume.acmeState]: '{"issued":{"renewAtMs":5}}',
  };
  treeOf(world)?.put(onVolume.acmeAccount, '{"key":"new"}', rootOnly);
  const tls = { mode: 'acme', email: 'noc@example.net', directory: 'https://acme.lab/' } as const;
  await inheritSecrets(
    async (path) => brought[path as keyof typeof brought] ?? ports.files.read(path),
    { ...usualSettings, domains, tls, krill: { mode: 'own', ca: 'ca' }, release: '', nodes: [h1] },
    world.portsAt(h1),
  );
  for (const [path, text] of Object.entries(brought)) {
    expect(await world.at(h1).files.read(path)).toBe(text);
  }
});

test('restore needs no room for data on an arbiter', async () => {
  const world = freshWorld({ nodes: 3 });
  await initWith(world, nodes, { more: { storage: { arbiter: h2 } } });
  await world.settle();
  world.at(h2).freeBytes = 1000;
  expect(await krillmanager(world, h1, `restore --dry-run ${file}`)).toMatchObject({ code: 0 });
});

test('a dry run ends with a verdict, which events and "backup list" keep', async () => {
  const world = await changedWorld();
  const lastTrial = async () =>
    (await krillmanager(world, h2, 'backup list --json')).json.lastTrial;
  expect(await lastTrial()).toBeNull();
  expect((await krillmanager(world, h1, `restore --dry-run ${file}`)).stdout).toMatch(
    /✓ Krill works with .*\n$/,
  );
  expect(await lastTrial()).toMatchObject({ file, ok: true });
  await world.pass(1000);
  await expect(krillmanager(world, h1, 'restore --dry-run /none.tgz')).rejects.toThrow('no file');
  expect(await lastTrial()).toMatchObject({ ok: false });
  expect((await krillmanager(world, h1, 'events')).stdout).toMatch(
    /Krill works with.*none.tgz has failed/s,
  );
});

test.each([onVolume.tlsCaKey, onVolume.krillToken])(
  'no backup brings back a TLS CA that replace-keys has given up, if %s shows that',
  async (evidence) => {
    const world = await formedWorld(3);
    const { files } = world.at(h1);
    const former = new Map<string, string | null>([
      [onVolume.tlsCaKey, 'a key that is not recorded'],
    ]);
    for (const path of [onVolume.tlsCa, evidence]) former.set(path, await files.read(path));
    await krillmanager(world, h1, 'replace-keys --yes');
    const key = await files.read(onVolume.tlsCaKey);
    const settings = (await readSettings(files)) as ClusterSettings;
    await inheritSecrets(async (path) => former.get(path) ?? null, settings, world.portsAt(h1));
    expect(await files.read(onVolume.tlsCaKey)).toBe(key);
  },
);
