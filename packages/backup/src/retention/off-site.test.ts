import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFile, mkdir, readFile, stat, writeFile } from 'node:fs/promises';
import { createServer, request } from 'node:http';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { RemoteServer, remoteKinds } from '@krillmanager/testkit/remote-server';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { uploadBackup, uploadBackups } from './off-site.ts';

/** rclone tries a few times before it gives up. */
const timeoutMs = 120_000;

describe.each(remoteKinds)('on a server for %s', (kind) => {
  const settings = { remote: 'store:bucket/krill', keepRemote: 3 };
  const name = (day: number) => `backup-2026122${day}-010000.tgz`;
  const there = () => server.files(`bucket/krill/${hostname()}`);
  let directory: string;
  let server: RemoteServer;

  beforeAll(async () => {
    directory = temporaryDirectory();
    await mkdir(join(directory, 'backups'));
    for (const day of [1, 2, 3, 4, 5]) {
      await writeFile(join(directory, 'backups', name(day)), `the backup of day ${day}`);
    }
    server = new RemoteServer('127.0.18.11', directory, kind);
    await server.start();
  }, timeoutMs);
  afterAll(async () => {
    await server.stop();
  });

  const copy = (...days: number[]) =>
    uploadBackups(settings, join(directory, 'backups'), days.map(name));

  test('the newest backups are copied, and the oldest there are deleted', async () => {
    await copy(1, 2);
    expect(there()).toEqual([name(1), name(2)]);
    await copy(1, 2, 3, 4);
    expect(there()).toEqual([name(2), name(3), name(4)]);
  });

  test(
    'what is missing after days without the server is copied',
    async () => {
      await server.stop();
      await expect(copy(4, 5)).rejects.toThrow(/^rclone: Failed to .*connection refused$/);
      await server.start();
      await copy(4, 5);
      expect(there()).toEqual([name(3), name(4), name(5)]);
      server.fetch(`bucket/krill/${hostname()}`, join(directory, 'fetched'));
      expect(await readFile(join(directory, 'fetched', name(5)), 'utf8')).toBe(
        'the backup of day 5',
      );
    },
    timeoutMs,
  );

  test('one archive is copied under the name of a backup', async () => {
    const file = join(directory, 'krill.tgz');
    await writeFile(file, 'by hand');
    expect(await uploadBackup({ ...settings, keepRemote: 0 }, file, name(6))).toBe(
      `store:bucket/krill/${hostname()}/${name(6)}`,
    );
    expect(there()).toHaveLength(4);
  });

  test(
    'a renamed backup, or one from a clock that was ahead, does not push out the new one',
    async () => {
      if (kind !== 's3') return;
      const [remote, file] = ['store:bucket/odd', join(directory, 'krill.tgz')];
      const [renamed, ahead] = ['backup-20200101-keep.tgz', 'backup-20990101-000000.tgz'];
      for (const odd of [renamed, ahead]) await uploadBackup({ remote, keepRemote: 0 }, file, odd);
      await uploadBackup({ remote, keepRemote: 1 }, file, name(1));
      expect(server.files(`bucket/odd/${hostname()}`)).toEqual([renamed, name(1), ahead]);
    },
    timeoutMs,
  );

  test('a key that may not make buckets is enough', async () => {
    if (kind !== 's3') return;
    // As S3 answers a key for one bucket. The signature covers the headers, so they stay.
    const guard = createServer((asked, answer) => {
      const { method, url: path, headers } = asked;
      if (method === 'PUT' && path === '/bucket') return void answer.writeHead(403).end();
      const passed = request({ host: '127.0.18.11', port: 9000, method, path, headers }, (said) =>
        said.pipe(answer.writeHead(said.statusCode ?? 502, said.headers)),
      );
      asked.pipe(passed);
    });
    await once(guard.listen(9002, '127.0.18.11'), 'listening');
    const remote = 'store,endpoint="http://127.0.18.11:9002":bucket/krill';
    const uploaded = uploadBackup({ remote, keepRemote: 0 }, join(directory, 'krill.tgz'), name(7));
    await uploaded.finally(() => guard.close());
    expect(there()).toContain(name(7));
  });

  test(
    "with the manual's remote, the server sees neither names nor content",
    async () => {
      const password = execFileSync('rclone', ['obscure', '-'], {
        input: 'word',
        encoding: 'utf8',
      });
      const vault = `[vault]\ntype = crypt\nremote = store:bucket/vault\npassword = ${password}`;
      await appendFile(join(directory, 'rclone.conf'), vault);
      const upload = (remote: string) =>
        uploadBackups({ remote, keepRemote: 1 }, join(directory, 'backups'), [name(1)]);
      expect(await upload('store:bucket/clear')).toEqual({ isEncrypted: false });
      expect(await upload('vault:')).toEqual({ isEncrypted: true });
      const [stored = ''] = server.files('bucket/vault');
      server.fetch('bucket/vault', join(directory, 'stored'));
      expect(stored + (await readFile(join(directory, 'stored', stored)))).not.toContain('backup');
      const fetched = execFileSync('rclone', ['cat', `vault:${hostname()}/${name(1)}`], {
        env: process.env,
      });
      expect(String(fetched)).toBe('the backup of day 1');
    },
    timeoutMs,
  );

  test('only root reads a copy on a local disk', async () => {
    await appendFile(join(directory, 'rclone.conf'), '[disk]\ntype = local\n');
    const remote = `disk:${directory}/disk`;
    await uploadBackups({ remote, keepRemote: 0 }, join(directory, 'backups'), [name(1)]);
    expect((await stat(join(directory, 'disk', hostname(), name(1)))).mode & 0o777).toBe(0o600);
  });

  test('a remote that rclone does not know is named', async () => {
    const unknown = uploadBackups({ ...settings, remote: 'other:' }, directory, []);
    await expect(unknown).rejects.toThrow(/"other:.*didn't find section in config file/);
  });
});
