/** Each test plants a link where a service's account can, and lets root do its work there. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { beforeEach, expect, test } from '@jest/globals';
import { backupAdapters } from '@krillmanager/backup/adapters';
import { exportAtRest } from '@krillmanager/backup/source/export-at-rest';
import { exportRoute } from '@krillmanager/backup/source/fetch-export';
import { knownSecrets } from '@krillmanager/cli/report/known-secrets';
import { onVolume, parseIp } from '@krillmanager/core';
import { confinedFiles, hostFiles } from '@krillmanager/host';
import { plantLink, testWithViews, withProgram } from '@krillmanager/host/testing/planted-links';
import { openKrillData } from '@krillmanager/krill-data';
import { data } from '@krillmanager/krill-data/testing/sample-data';
import { newKey } from '@krillmanager/krill-data/testing/sample-keys';
import { put, root } from '@krillmanager/krill-data/testing/test-directory';
import { holdKrill } from '@krillmanager/krill-locks/hold-krill';
import { openLogFiles } from '@krillmanager/logs/log-file';
import { uploadLogs } from '@krillmanager/logs/upload/upload-logs';
import { gfidLinkOf, uuidOf } from '@krillmanager/storage/brick/brick-layout';
import { listBrick } from '@krillmanager/storage/brick/list-brick';
import { markForHeal } from '@krillmanager/storage/brick/mark-for-heal';
import { unlinkInBrick } from '@krillmanager/storage/brick/rewrite/unlink-restored';
import { synchronousDirectories } from '@krillmanager/storage/brick/synchronous-directories';
import { storeKeys } from '@krillmanager/storage/keys/collect-keys';
import { keyPorts } from '@krillmanager/storage/keys/key-ports';
import { keyStore } from '@krillmanager/storage/keys/key-store';
import { linkInBrick } from '@krillmanager/storage/restore/link-in-brick';
import { brickSeed } from '@krillmanager/storage/seed/brick-seed';
import { replaceOnBrick } from '@krillmanager/storage/survivors/change-brick';
import { FakeHostFiles } from '@krillmanager/testkit/fakes/fake-host-files';

/** It is the brick, too. */
let volume: string;
/** Stands for root's other files. */
let outside: string;
let outsideBefore: string;

/** Any change of a file or its attributes gives it another ctime. */
const listOutside = () =>
  execFileSync('find', [outside, '-printf', '%P %U %m %s %C@\n']).toString();
const plant = (path: string, target = '') => plantLink(join(volume, path), join(outside, target));
const places = () => ({ brick: volume, volume, local: join(root, 'work') });
const krillData = () => openKrillData(volume, confinedFiles(volume));
const times = { nowMs: 0, issuedBeforeMs: 0 };
const id = 'a'.repeat(32);
const refusal = /refused to follow a symbolic link|many (levels of )?symbolic links/i;
const setId = (path: string, gfid: string) =>
  execFileSync('setfattr', ['-h', '-n', 'trusted.gfid', '-v', `0x${gfid}`, join(volume, path)]);
/** For a script that plants the link while root's program runs. */
const swap = (path: string) => `rm -r ${volume}/${path}; ln -s ${outside} ${volume}/${path}`;

beforeEach(async () => {
  volume = join(root, 'volume');
  outside = join(root, 'outside');
  await put('volume/krill/data');
  mkdirSync(join(volume, onVolume.krillGuard));
  await put('outside', { ...data, secret: { password: 'of root' } });
  outsideBefore = listOutside();
});

testWithViews('restore copies no file through a link that Krill plants meanwhile', async () => {
  await put(
    'backup',
    Object.fromEntries(Array.from({ length: 99 }, (_, at) => [`keys/${at}`, {}])),
  );
  const from = { data: join(root, 'backup'), trustAnchor: '', madeAtMs: 0 };
  const staging = krillData().stage(from, times, (copied) => {
    if (copied !== 1) return;
    renameSync(join(volume, onVolume.krillRestored, 'keys'), join(volume, 'krill/aside'));
    plant(`${onVolume.krillRestored}/keys`);
  });
  await expect(staging).rejects.toThrow();
  expect(listOutside()).toBe(outsideBefore);
});

test('a link in the place of the staged data does not block a restore', async () => {
  await put('backup');
  plant(onVolume.krillRestored, 'none');
  const from = { data: join(root, 'backup'), trustAnchor: '', madeAtMs: 0 };
  await openKrillData(volume, confinedFiles(volume), { owner: statSync(root) }).stage(
    from,
    times,
    () => undefined,
  );
  expect(readdirSync(join(volume, onVolume.krillRestored))).toContain('cas');
  expect(listOutside()).toBe(outsideBefore);
});

testWithViews.each<[string, string, () => Promise<unknown>]>([
  ['editing staged manifests', onVolume.krillRestored, () => krillData().outdateChanged(0)],
  ['a rollback', 'krill/data-1', () => krillData().raiseFormer('krill/data-1', times)],
  ["reading Krill's version", onVolume.krillData, () => krillData().version()],
  ['listing its objects', onVolume.krillData, () => krillData().publishedObjects()],
  ['taking its locks', onVolume.krillGuard, async () => (await holdKrill(0, volume)).release()],
  ['a backup from the volume', onVolume.krillData, async () => text(await exportAtRest(volume))],
  [
    'a backup from the brick',
    onVolume.krillData,
    async () => text((await backupAdapters(Object(), places()).localBackupSource()).krill),
  ],
])('%s refuses a link as %s', async (_work, path, run) => {
  plant(path);
  await expect(run()).rejects.toThrow(refusal);
  expect(listOutside()).toBe(outsideBefore);
});

testWithViews("a brick gives Krill's file no name outside the restored data", async () => {
  const file = gfidLinkOf(volume, uuidOf(id));
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, '', { mode: 0o600 });
  writeFileSync(join(volume, onVolume.restoreLinks), `${id} sound\n${id} keys/planted`);
  plant(`${onVolume.krillRestored}/keys`);
  await expect(linkInBrick(places(), 0)).rejects.toThrow(refusal);
  expect(statSync(join(volume, onVolume.krillRestored, 'sound')).nlink).toBe(2);
  expect(listOutside()).toBe(outsideBefore);
});

testWithViews('a brick removes the restored files, and none behind a link', async () => {
  const keys = `${onVolume.krillRestored}/keys`;
  const stage = async () => {
    await put(`volume/${keys}`, { secret: {} });
    for (const path of [onVolume.krillRestored, `${keys}/secret`]) setId(path, id);
  };
  await stage();
  await unlinkInBrick(places());
  expect(readdirSync(join(volume, keys))).toEqual([]);
  await stage();
  const removal = withProgram('getfattr', `getfattr "$@"; ${swap(keys)}`, () =>
    unlinkInBrick(places()),
  );
  await expect(removal).rejects.toThrow(refusal);
  expect(listOutside()).toBe(outsideBefore);
});

testWithViews('a listing of a brick has no file behind a link', async () => {
  plant('krill/a');
  expect(await text(listBrick('files', { only: ['krill/a/secret'] }, volume))).toBe('end\n');
});

testWithViews('the repair of a brick removes no file behind a link', async () => {
  plant('krill/a');
  mkdirSync(join(volume, '.glusterfs'));
  execFileSync('setfattr', ['-n', 'trusted.gfid', '-v', `0x${id}`, join(outside, 'secret')]);
  const before = listOutside();
  const replacements = [{ path: 'krill/a/secret', found: uuidOf(id), wanted: null }];
  await replaceOnBrick({ replacements, source: '10.0.0.1', isForArbiter: false }, Object(), volume);
  expect(listOutside()).toBe(before);
});

test('the key store takes no key from behind a link', async () => {
  const key = newKey();
  writeFileSync(join(outside, key.id), key.text);
  plant(onVolume.krillKeys);
  const store = keyStore(new FakeHostFiles(), 'cluster');
  await expect(storeKeys(store, keyPorts(Object(), volume).brickFiles, 'new')).rejects.toThrow();
  expect(await store.list()).toEqual([]);
});

testWithViews('marks for a heal are set only in the brick', async () => {
  const index = join(volume, '.glusterfs/indices/xattrop');
  mkdirSync(index, { recursive: true });
  await put('volume', { 'cluster.json': {} });
  for (const path of ['', 'cluster.json']) setId(path, id);
  await withProgram('setfattr', `${swap(onVolume.krillData)}; setfattr "$@"`, () =>
    markForHeal(['b'], volume),
  );
  const marks = (path: string) =>
    execFileSync('getfattr', ['--absolute-names', '-m-', path]).toString();
  expect(marks(volume)).toContain('trusted.afr.b');
  expect(marks(index)).not.toContain('trusted.afr.b');
  expect(readdirSync(index)).toEqual([uuidOf(id)]);
  expect(listOutside()).toBe(outsideBefore);
});

testWithViews('only directories of the brick become synchronous', async () => {
  // Not every file system has the attribute, so the mode stands for it.
  const script = `[ "$1" = -f ] || exit 0; shift 2; ${swap(onVolume.krillData)}; chmod 750 "$@"`;
  await withProgram('chattr', script, synchronousDirectories(join(volume, 'krill')).set);
  expect(statSync(join(volume, onVolume.krillGuard)).mode & 0o777).toBe(0o750);
  expect(listOutside()).toBe(outsideBefore);
});

testWithViews('a seed brings a link as a link', async () => {
  plant('krill/a');
  setId('krill', id);
  setId('krill/a', 'b'.repeat(32));
  mkdirSync(join(volume, onVolume.seed));
  const brick = join(root, 'work');
  await brickSeed({ ...places(), definitions: join(volume, onVolume.seed) }).pack(
    '1',
    parseIp('10.0.0.3'),
  );
  await brickSeed({ brick, volume }).unpack('1');
  expect(listOutside()).toBe(outsideBefore);
  expect(existsSync(join(brick, 'krill/a/secret'))).toBe(true);
  rmSync(outside, { recursive: true });
  expect(existsSync(join(brick, 'krill/a/secret'))).toBe(false);
});

testWithViews('the agent asks no other socket for an export', async () => {
  const server = createServer((_request, response) => response.end());
  await once(server.listen(join(outside, 's')), 'listening');
  plant('s', 's');
  const route = exportRoute(join(volume, 's'));
  const answer = async () => route(new URLSearchParams(), Object(), new AbortController().signal);
  await expect(answer().finally(() => server.close())).rejects.toThrow(refusal);
});

testWithViews("rclone gets no file behind a link among Krill's messages", async () => {
  await put('volume', { 'sent/secret': {}, message: { sound: true } });
  const uploaded = join(root, 'uploaded');
  // rclone skips a link that it lists. But it opens each file later, by its path.
  const script = `${swap('sent')}; for path; do cat -- "$path/message" "$path/sent/secret"; done >>${uploaded}; true`;
  const setup = {
    accessLogs: root,
    messages: volume,
    upload: join(root, 'work'),
    host: 'h1',
    now: Date.now,
  };
  await withProgram('rclone', script, () =>
    uploadLogs({ remote: join(root, 'remote'), format: 'plain', keepDays: 1 }, setup),
  );
  expect(readFileSync(uploaded, 'utf8')).toContain('sound');
  expect(readFileSync(uploaded, 'utf8')).not.toContain('password');
});

test('a link is no access log', async () => {
  plant('nginx.log-1', 'secret');
  expect((await openLogFiles(volume, 'nginx.log')).files).toEqual([]);
});

test('a report reads the token in the brick, but not through a link', async () => {
  const read = async (path: string) => (path.startsWith(root) ? hostFiles().read(path) : null);
  const secrets = () => knownSecrets({ local: { read }, files: { read } }, volume);
  writeFileSync(join(volume, onVolume.krillToken), 'a long token');
  expect(await secrets()).toEqual(['a long token']);
  plant(onVolume.krillToken, 'secret');
  expect(await secrets()).toEqual([]);
});
