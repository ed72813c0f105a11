import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFile, readFile, stat, writeFile } from 'node:fs/promises';
import { createServer, request } from 'node:http';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { remoteAdvice, writeArchive } from '@krillmanager/host';
import { RemoteServer, remoteKinds } from '@krillmanager/testkit/remote-server';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { CleartextRemote } from './cleartext-remote.ts';
import { loadCopies } from './copies-record.ts';
import { type CopyTarget, uploadBackups } from './off-site.ts';

const ip = '127.0.18.11';
const name = (day: number) => `backup-2026122${day}-010000.tgz`;
const rclone = (...argv: string[]) => execFileSync('rclone', argv, { env: process.env });

describe.each(remoteKinds)('on a server for %s', (kind) => {
  let [directory, server] = [] as unknown as [string, RemoteServer];
  let [path, tests, record] = ['', 0, null as string | null];
  const local = {
    read: async () => record,
    write: async (_: string, text: unknown) => {
      record = String(text);
    },
  };
  const fileOf = (day: number, cluster = 'ours') => join(directory, cluster, name(day));
  const archive = (day: number, cluster?: string) => ({
    file: fileOf(day, cluster),
    name: name(day),
  });
  const upload = (
    archives: Parameters<typeof uploadBackups>[1],
    change: Partial<CopyTarget> = {},
  ) => {
    const target = { remote: `far:${path}`, keepRemote: 2, cluster: 'ours', nodes: [], kept: [] };
    return uploadBackups({ ...target, ...change }, archives, local);
  };
  const copy = (days: number[], change?: Partial<CopyTarget>) =>
    upload(
      days.map((day) => archive(day)),
      change,
    );
  /** As an earlier release or another server did: this node has no record of it. */
  const plant = (day: number, file = fileOf(day)) =>
    rclone('copyto', file, `store:${path}/${hostname()}/${name(day)}`);
  const there = () => server.files(`${path}/${hostname()}`);
  const configure = (lines: string) => appendFile(join(directory, 'rclone.conf'), `${lines}\n`);
  const start = async () => {
    await server.start();
    await configure(
      '[far]\ntype = alias\nremote = store:\noff_site = true\nallow_cleartext = true',
    );
  };
  const vault = (section: string, password: string, remote = `far:${path}`) =>
    configure(
      `[${section}]\ntype = crypt\nremote = ${remote}\npassword = ${rclone('obscure', password)}`,
    );

  beforeAll(async () => {
    directory = temporaryDirectory();
    for (const cluster of ['ours', 'lost']) {
      for (const day of [1, 2, 3, 4, 5]) {
        await writeArchive(fileOf(day, cluster), async (work) => {
          await writeFile(
            join(work, 'backup.json'),
            JSON.stringify({ format: 1, cluster }, null, 1),
          );
          return { directory: work, names: ['backup.json'], about: {} };
        });
      }
    }
    server = new RemoteServer(ip, directory, kind);
    await start();
  });
  beforeEach(() => {
    tests += 1;
    [path, record] = [`bucket/${tests}`, null];
  });
  afterAll(() => server.stop());

  test('the newest backups are copied, and the oldest there are deleted', async () => {
    await copy([1, 2]);
    expect(there()).toEqual([1, 2].map(name));
    await copy([2, 3, 4], { kept: [name(1)] });
    expect(there()).toEqual([1, 3, 4].map(name));
    await copy([5], { keepRemote: 0 });
    expect(there()).toEqual([1, 3, 4, 5].map(name));
  });

  test('what is missing after days without the server is copied', async () => {
    await copy([1]);
    await server.stop();
    const error = await copy([1, 2]).catch((thrown: Error) => thrown);
    await start();
    expect(String(error)).toMatch(/rclone: .*Failed to .*connection refused/);
    expect(remoteAdvice(error, 'far:')).toContain('unreachable');
    expect((await loadCopies(local)).last?.name).toBe(name(1));
    await copy([1, 2, 3]);
    expect(there()).toEqual([2, 3].map(name));
    expect(rclone('cat', `store:${path}/${hostname()}/${name(3)}`)).toEqual(
      await readFile(fileOf(3)),
    );
  });

  test("another cluster's backups and unknown files stay, and are counted", async () => {
    plant(1, fileOf(1, 'lost'));
    plant(2, join(directory, 'rclone.conf'));
    // The operator has fetched one of them into backup.directory.
    const { notes } = await upload([archive(1, 'lost'), archive(3), archive(4)], { keepRemote: 3 });
    expect(notes.join()).toContain('has 2 backups of another cluster or of unknown origin');
    await copy([5], { keepRemote: 1 });
    expect(there()).toEqual([1, 2, 5].map(name));
  });

  test("this cluster's copies by an earlier release are rotated, also with a damaged record", async () => {
    for (const day of [1, 2]) plant(day);
    record = '{"origins';
    expect((await copy([3])).notes.join()).not.toContain('unknown');
    expect(there()).toEqual([2, 3].map(name));
  });

  test('an interrupted copy pushes out no whole one, and is written again', async () => {
    await copy([1, 2]);
    const part = join(directory, 'part');
    await writeFile(part, (await readFile(fileOf(2))).subarray(0, -10));
    plant(2, part);
    await copy([3]);
    expect(there()).toEqual([1, 2, 3].map(name));
    await copy([2, 3]);
    expect(rclone('cat', `store:${path}/${hostname()}/${name(2)}`)).toEqual(
      await readFile(fileOf(2)),
    );
  });

  test('a renamed backup, or one from a clock that was ahead, does not push out the new one', async () => {
    const [renamed, ahead] = ['backup-20200101-keep.tgz', 'backup-20990101-000000.tgz'];
    for (const odd of [renamed, ahead]) await upload([{ file: fileOf(1), name: odd }]);
    await copy([1], { keepRemote: 1 });
    expect(there()).toEqual([renamed, name(1), ahead]);
  });

  test('a store without encryption gets nothing and loses nothing, and a crypt remote can share it', async () => {
    for (const day of [1, 2, 3]) plant(day);
    const remote = `store:${path}`;
    await expect(copy([4], { remote, keepRemote: 1 })).rejects.toBeInstanceOf(CleartextRemote);
    expect(there()).toEqual([1, 2, 3].map(name));
    await vault('beside', 'word', remote);
    expect((await copy([4], { remote: 'beside:' })).notes.join()).not.toContain('decrypt');
    // The manual's command for the old copies.
    rclone('delete', '--include', 'backup-*.tgz', remote);
    expect(server.files(path)).toHaveLength(1);
    expect(String(rclone('lsf', `beside:${hostname()}`))).toBe(`${name(4)}\n`);
  });

  test('rclone.conf is checked again before each upload', async () => {
    await vault('changing', 'word', `store:${path}`);
    const changing = {
      ...local,
      write: async (file: string, text: unknown) => {
        await configure('[changing]\nno_data_encryption = true');
        await local.write(file, text);
      },
    };
    const target = { remote: 'changing:', keepRemote: 2, cluster: 'ours', nodes: [], kept: [] };
    await expect(uploadBackups(target, [archive(1)], changing)).rejects.toThrow(
      'no_data_encryption',
    );
  });

  test("with the manual's remote, the server sees neither names nor content", async () => {
    await vault('vault', 'word');
    expect(await copy([1], { remote: 'vault:' })).toEqual({ isOffSite: true, notes: [] });
    const [stored = ''] = server.files(path);
    expect(stored).not.toContain('backup');
    expect(String(rclone('cat', `store:${path}/${stored}`))).toMatch(/^RCLONE/);
    record = null;
    await copy([2], { remote: 'vault:', keepRemote: 1 });
    expect(server.files(path)).toHaveLength(1);
    await vault('mistyped', 'wrod');
    const { notes } = await copy([], { remote: 'mistyped:' });
    expect(notes.join()).toContain("this node's password does not decrypt");
  });

  test('a copy on a local disk is written for root alone, and is not off site', async () => {
    await configure('[disk]\ntype = local');
    const { isOffSite, notes } = await copy([1], { remote: `disk:${directory}/disk` });
    expect([isOffSite, (await loadCopies(local)).last]).toEqual([false, undefined]);
    expect(notes.join()).toContain('is a local directory on this server');
    expect((await stat(join(directory, 'disk', hostname(), name(1)))).mode & 0o777).toBe(0o600);
  });

  test('a remote that rclone does not know is named before the first backup', async () => {
    await expect(copy([], { remote: 'valut:' })).rejects.toThrow('no remote "valut"');
  });

  if (kind !== 's3') return;

  describe('with a key or a bucket that refuses', () => {
    let refusal: (method: string, url: string) => string | false;
    // The signature covers the headers, so they stay.
    const guard = createServer((asked, answer) => {
      const { method = '', url = '', headers } = asked;
      // As S3 answers a key for one bucket.
      const code = method === 'PUT' && url === '/bucket' ? 'AccessDenied' : refusal(method, url);
      if (code) return void answer.writeHead(403).end(`<Error><Code>${code}</Code></Error>`);
      const passed = request({ host: ip, port: 9000, method, path: url, headers }, (output) =>
        output.pipe(answer.writeHead(output.statusCode ?? 502, output.headers)),
      );
      asked.pipe(passed);
    });
    const copyThrough = (...days: number[]) => copy(days, { remote: `guarded:${path}` });
    beforeAll(async () => {
      await once(guard.listen(9002, ip), 'listening');
      await configure(
        `[guarded]\ntype = alias\nremote = store,endpoint='http://${ip}:9002':\nallow_cleartext = true`,
      );
    });
    afterAll(() => void guard.close());

    test('to delete, the copy counts, and a note names the setting', async () => {
      refusal = (method) => method === 'DELETE' && 'AccessDenied';
      await copyThrough(1, 2);
      expect((await copyThrough(3)).notes.join()).toMatch(/not deleted .*backup.keepRemote/);
      expect(there()).toEqual([1, 2, 3].map(name));
    });

    test('to read, its own copies are stored and rotated, and others stay', async () => {
      plant(1);
      refusal = (method, url) =>
        /GET|HEAD/.test(method) && url.startsWith('/bucket/') && 'AccessDenied';
      await copyThrough(2, 3);
      expect((await copyThrough(3, 4)).notes.join()).toContain('has one backup of another');
      expect(there()).toEqual([1, 3, 4].map(name));
    });

    test('all but writing, the newest backup is stored', async () => {
      refusal = (method) => method !== 'PUT' && 'AccessDenied';
      expect((await copyThrough(1, 2)).notes.join()).toContain('cannot be listed');
      expect(there()).toEqual([name(2)]);
    });

    test('more data, only the surplus is deleted, and the advice is to make room', async () => {
      for (const day of [1, 2, 3, 4]) plant(day);
      refusal = (method) => method === 'PUT' && 'QuotaExceeded';
      const error = await copyThrough(5).catch((thrown: Error) => thrown);
      expect(remoteAdvice(error, 'guarded:')).toContain('the store is full');
      expect(there()).toEqual([3, 4].map(name));
    });
  });
});
