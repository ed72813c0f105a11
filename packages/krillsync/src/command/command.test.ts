import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, unlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { RrdpRepository } from '@krillmanager/testkit';
import type { NodeOnDisk } from '../testing/node-on-disk.ts';
import { krillsync, placesOf } from '../testing/run-command.ts';
import { byUri, Scene } from '../testing/scene.ts';
import { lockStateDirectory } from '../update/lock.ts';

const run = promisify(execFile);
const uri = 'https://rrdp.example.net/rrdp/notification.xml';

let scene: Scene;
let node: NodeOnDisk;
let repository: RrdpRepository;

beforeEach(() => {
  scene = new Scene();
  node = scene.node();
  repository = new RrdpRepository({ dir: scene.sourceDir });
  repository.publish('rsync://repo.example.net/repo/a.roa', 'a');
});

afterEach(() => scene.remove());

const places = (): readonly string[] => placesOf(scene, node);

describe('the command', () => {
  test('serves without output, and has nothing to do the second time', async () => {
    repository.commit();
    expect(await krillsync(...places())).toEqual({ code: 0, out: '', err: '' });
    expect(node.rrdpView()).toEqual(byUri(repository.objects));
    const { code, out } = await krillsync(...places(), '--json');
    expect(code).toBe(0);
    expect(JSON.parse(out)).toMatchObject({ result: 'unchanged', serial: 1, objects: 1 });
  });

  test('puts both directories below the state directory, and knows underscores', async () => {
    repository.commit();
    const state = join(scene.root, 'state');
    const args = [
      uri,
      '--source_uri_base',
      scene.sourceDir,
      `--state_dir=${state}`,
      '--cleanup_after=60',
    ];
    expect(await krillsync(...args)).toMatchObject({ code: 0 });
    expect(existsSync(join(state, 'rrdp/notification.xml'))).toBe(true);
    expect(existsSync(join(state, 'rsync/current/a.roa'))).toBe(true);
  });

  test('takes -s=DIR, as the peer does', async () => {
    repository.commit();
    const state = join(scene.root, 'state');
    const given = [uri, '--source-uri-base', scene.sourceDir, `-s=${state}`];
    expect(await krillsync(...given)).toMatchObject({ code: 0 });
    expect(existsSync(join(state, 'rrdp/notification.xml'))).toBe(true);
  });

  test.each([
    ['no slash at the end', 'https://krill:s3cret@hidden/rrdp', 'the source https://hidden/rrdp '],
    ['another scheme', 'http://krill:s3cret@hidden/rrdp/', 'the source http://hidden/rrdp/ '],
    ['nobody there', 'https://krill:s3cret@localhost:1/rrdp/', 'cannot fetch https://localhost:1/'],
  ])('shows no password: %s', async (_, base, says) => {
    const { code, err } = await krillsync(uri, '--source-uri-base', base, '-s', scene.root, '-vvv');
    expect({ code, err }).toEqual({ code: 1, err: expect.stringContaining(says) });
    expect(err).not.toMatch(/krill:|s3cret/);
  });

  test('shows no password of the public URI', async () => {
    const { code, err } = await krillsync('https://krill:s3cret@hidden/rrdp/notification.xml');
    expect({ code, err }).toEqual({ code: 1, err: expect.not.stringContaining('s3cret') });
  });

  test('without rsync, or with hosts in its paths', async () => {
    repository.commit();
    await krillsync(...places(), '--rsync-disable');
    expect(existsSync(node.rsyncDir)).toBe(false);
    await krillsync(...places(), '--rsync-include-host');
    expect([...node.rsyncView().keys()]).toEqual(['repo.example.net/repo/a.roa']);
  });

  test('waits before it shows the notification', async () => {
    repository.commit();
    const start = performance.now();
    await krillsync(...places(), '--rrdp-notify-delay', '1');
    expect(performance.now() - start).toBeGreaterThan(990);
    expect(node.notification().serial).toBe(1);
  });

  test('exits with 1 when the source is not there, naming it', async () => {
    const { code, err } = await krillsync(...places());
    expect(code).toBe(1);
    expect(err).toMatch(/^krillsync: error: cannot read .*source\/notification.xml: ENOENT/);
  });

  test('exits with 1 while another one holds the lock', async () => {
    repository.commit();
    await krillsync(...places());
    const lock = lockStateDirectory(join(node.root, 'state'));
    const { code, err } = await krillsync(...places());
    lock.release();
    expect(code).toBe(1);
    expect(err).toContain('another krillsync uses the state directory');
    expect(await krillsync(...places())).toMatchObject({ code: 0 });
  });

  test('exits with 1 while a cron job of krill-sync runs', async () => {
    repository.commit();
    await krillsync(...places());
    const lock = join(node.root, 'state/krill-sync.lock');
    const peer = spawn('flock', [lock, 'sh', '-c', 'echo; exec sleep 60']);
    await once(peer.stdout, 'data');
    const { code, err } = await krillsync(...places());
    expect({ code, err }).toEqual({
      code: 1,
      err: expect.stringContaining('krill-sync uses the state directory'),
    });
    peer.kill();
  });

  test('says on stdout too, with --json, what went wrong', async () => {
    const absent = await krillsync(...places(), '--json');
    expect({ ...absent, out: JSON.parse(absent.out) }).toMatchObject({
      code: 1,
      out: { result: 'failed', fault: 'source', error: expect.stringContaining('ENOENT') },
      err: expect.stringContaining('ENOENT'),
    });
    const { code, out: nothing } = await krillsync('--accept', node.root, '--json');
    expect({ code, ...JSON.parse(nothing) }).toMatchObject({ code: 1, result: 'failed' });
    for (const more of [[], ['--nonsense'], ['--rsync-disabl'], ['--rrdp-max-deltas', '0']]) {
      const { out, err } = await krillsync('--json', ...more);
      expect(JSON.parse(out)).toMatchObject({ result: 'failed', fault: 'usage' });
      expect(err).toMatch(/^krillsync: error: [^\n]*see krillsync --help\n$/);
    }
  });

  test.each(['>/dev/full', '| true'])(
    'exits with 1 if the result cannot be written: %s',
    async (where) => {
      repository.commit();
      const program = [
        process.execPath,
        join(import.meta.dirname, '../main.ts'),
        ...places(),
        '--json',
      ];
      // The reader of the pipe ends before the program writes.
      const line = `sleep 1; "$0" "$@"; echo $? >${scene.root}/code`;
      const script = `set -o pipefail; { ${line}; } ${where}`;
      await run('bash', ['-c', script, ...program], {
        env: { ...process.env, NODE_OPTIONS: '' },
      }).catch(() => {});
      expect(readFileSync(`${scene.root}/code`, 'utf8')).toBe('1\n');
    },
  );

  test('serves although its messages cannot be written', async () => {
    repository.commit().publish('rsync://repo.example.net/repo/b.roa', 'b').commit();
    unlinkSync(join(repository.dir, repository.paths[1] ?? ''));
    const program = [process.execPath, join(import.meta.dirname, '../main.ts'), ...places(), '-v'];
    await run('bash', ['-c', '"$0" "$@" 2>/dev/full', ...program], {
      env: { ...process.env, NODE_OPTIONS: '' },
    });
    expect(node.notification().serial).toBe(2);
  });

  test('prints help and version and exits with 0', async () => {
    expect(await krillsync('--version')).toEqual({ code: 0, out: '1.2.3\n', err: '' });
    const { code, out } = await krillsync('--help');
    expect(code).toBe(0);
    expect(out).toContain('--source-uri-base');
  });
});

describe('--health', () => {
  const health = (changes: object) => {
    const at = new Date().toISOString();
    writeFileSync(join(node.root, 'health.json'), JSON.stringify({ ok: true, at, ...changes }));
    return krillsync('--health', node.root);
  };

  test('is healthy while the daemon reports, also if the source does not answer', async () => {
    expect(await health({})).toMatchObject({ code: 0 });
    expect(await health({ error: 'cannot read it', fault: 'source' })).toMatchObject({ code: 0 });
  });

  test('is not healthy if the report is old, bad or missing', async () => {
    expect(await health({ at: '2026-01-01T00:00:00Z' })).toMatchObject({ code: 1 });
    expect(await health({ at: undefined })).toMatchObject({ code: 1 });
    const ill = await health({ ok: false, error: 'disk full' });
    expect(ill).toEqual({ code: 1, out: '', err: 'krillsync: disk full\n' });
    expect(await krillsync('--health', join(node.root, 'nowhere'))).toMatchObject({ code: 1 });
  });

  test('is one object with --json', async () => {
    await health({});
    const well = await krillsync('--health', node.root, '--json');
    expect(well).toEqual({ code: 0, out: '{"result":"well"}\n', err: '' });
    await health({ ok: false, error: 'disk full' });
    const { code, out } = await krillsync('--health', node.root, '--json');
    const failed = { result: 'failed', fault: 'local', error: 'disk full' };
    expect({ code, out: JSON.parse(out) }).toEqual({ code: 1, out: failed });
  });
});
