import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, renameSync, truncateSync, writeFileSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { beforeEach, expect, test } from '@jest/globals';
import {
  changedFiles,
  type ExportList,
  exportAtQuietMoment,
  exportList,
  type Freeze,
  writeExport,
} from '@krillmanager/krill-data';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { waitUntil } from '@krillmanager/testkit/until';
import { freezeOf } from './freeze.ts';

let root: string;
let data: string;
beforeEach(async () => {
  root = temporaryDirectory();
  data = join(root, 'data');
  for (const name of ['cas/a', 'ca_objects', '.tmp', 'repo/rrdp', 'ssl']) {
    await mkdir(join(data, name), { recursive: true });
  }
});

/** As Krill stores a value. */
async function store(path: string, text: string): Promise<void> {
  const temporary = join(data, '.tmp', path.replaceAll('/', '-'));
  await writeFile(temporary, text);
  await rename(temporary, join(data, path));
}

/** Unpacks a copy as a backup does. */
async function copied(freeze: Freeze, begun = (): void => undefined): Promise<string> {
  const to = join(root, 'copy');
  await mkdir(to);
  const tar = spawn('tar', ['--extract', '--ignore-zeros', `--directory=${to}`], {
    stdio: ['pipe', 'inherit', 'inherit'],
  });
  const stream = new PassThrough();
  const unpacked = Promise.all([pipeline(stream, tar.stdin), once(tar, 'close')]);
  stream.once('data', begun);
  await writeExport(data, freeze, stream);
  stream.end();
  await unpacked;
  return to;
}

const listOf = async (copy: string): Promise<ExportList> =>
  JSON.parse(await readFile(join(copy, exportList), 'utf8'));

test('a task that gets the inode of a deleted file keeps its own content', async () => {
  const [deleted, task] = ['cas/a/0', 'cas/a/1800000000000-sync_repo_a'];
  await store(deleted, 'other');
  // tar waits for its reader within this file.
  await store('cas/a/1', 'x'.repeat(4_000_000));
  await store(task, 'task');
  const reuseInode = (): void => {
    renameSync(join(data, deleted), join(data, task));
    writeFileSync(join(data, task), 'task');
  };
  const copy = await copied(async () => ({ release: () => true }), reuseInode);
  expect(await readFile(join(copy, task), 'utf8')).toBe('task');
});

test('only what changed is read again', async () => {
  await store('cas/a/command-0.json', '0');
  await store('ca_objects/a.json', '0');
  await store('repo/rrdp/notification.xml', '0');
  const poll = changedFiles(data);
  const all = ['ca_objects/a.json', 'cas/a/command-0.json'];
  expect((await poll()).changed.toSorted()).toEqual(all);
  expect(await poll()).toEqual({ changed: [], files: expect.arrayContaining(all) });
  await store('ca_objects/a.json', '1');
  await store('cas/a/command-1.json', '1');
  expect((await poll()).changed.toSorted()).toEqual(['ca_objects/a.json', 'cas/a/command-1.json']);
  await rm(join(data, 'cas'), { recursive: true });
  expect(await poll()).toEqual({ changed: [], files: ['ca_objects/a.json'] });
});

test('a copy has what there was when Krill stood still', async () => {
  await store('ca_objects/a.json', 'old');
  await store('ca_objects/removed.json', 'old');
  const copy = await copied(async () => {
    await store('ca_objects/a.json', 'new');
    await rm(join(data, 'ca_objects/removed.json'));
    return { release: () => true };
  });
  expect(await readFile(join(copy, 'ca_objects/a.json'), 'utf8')).toBe('new');
  expect(await listOf(copy)).toMatchObject({ files: ['ca_objects/a.json'] });
});

test('a file is read again if tar could not read it to its end', async () => {
  const file = 'cas/a/command-0.json';
  await store(file, 'x'.repeat(8_000_000));
  // tar treats this like a read that fails on the volume.
  const cut = () => truncateSync(join(data, file), 1);
  const copy = await copied(async () => ({ release: () => true }), cut);
  expect((await readFile(join(copy, file))).length).toBe(1);
});

test('there is no copy if Krill went on too early', async () => {
  const copy = writeExport(
    data,
    async () => ({ release: () => false }),
    new PassThrough().resume(),
  );
  await expect(copy).rejects.toThrow('the volume is slow');
});

/** Counts up in two files, in the order in which a crash may leave them. */
const counter = `
  const { writeFileSync, renameSync } = require('node:fs');
  const store = (name, text) => {
    writeFileSync('.tmp/' + process.pid, text);
    renameSync('.tmp/' + process.pid, name);
  };
  for (let n = 1; ; n += 1) {
    store('ca_objects/a.json', String(n));
    store('cas/a/command-' + n + '.json', String(n));
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
  }`;

test('copies of a busy program are always as after a power cut', async () => {
  const busy = spawn(process.execPath, ['-e', counter], { cwd: data, stdio: 'inherit' });
  const krill = {
    pid: busy.pid ?? 0,
    freeze: () => void busy.kill('SIGSTOP'),
    thaw: () => void busy.kill('SIGCONT'),
  };
  try {
    await waitUntil(() => existsSync(join(data, 'cas/a/command-1.json')), 'the first command');
    for (let round = 0; round < 5; round += 1) {
      await pause(50);
      const copy = await copied(freezeOf(krill));
      const { files } = await listOf(copy);
      const commands = files.filter((file) => file.startsWith('cas/a/')).length;
      const objects = Number(await readFile(join(copy, 'ca_objects/a.json'), 'utf8'));
      expect([commands, commands + 1]).toContain(objects);
      expect(execFileSync('find', [copy, '-type', 'f', '-empty']).toString()).toBe('');
      await rm(copy, { recursive: true });
    }
    const before = (await readdir(join(data, 'cas/a'))).length;
    await pause(100);
    expect((await readdir(join(data, 'cas/a'))).length).toBeGreaterThan(before);
  } finally {
    busy.kill('SIGKILL');
    await once(busy, 'close');
  }
});

test('an export from a local disk has a change that came while it was read', async () => {
  await store('ca_objects/a.json', 'old');
  // More than the streams hold, so the export waits for its reader.
  await store('cas/a/command-0.json', 'x'.repeat(4_000_000));
  const stream = exportAtQuietMoment(data);
  await once(stream, 'readable');
  await store('ca_objects/a.json', 'new');
  await store('cas/a/command-1.json', '1');
  const input = Buffer.concat(await stream.toArray());
  const copy = join(root, 'copy');
  await mkdir(copy);
  execFileSync('tar', ['--extract', '--ignore-zeros', `--directory=${copy}`], { input });
  expect(await readFile(join(copy, 'ca_objects/a.json'), 'utf8')).toBe('new');
  expect((await listOf(copy)).files).toContain('cas/a/command-1.json');
});
