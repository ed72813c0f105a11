import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, globSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { RrdpRepository } from '@krillmanager/testkit';
import { freePorts } from '@krillmanager/testkit/free-ports';
import { waitUntil } from '@krillmanager/testkit/until';
import { expectServes } from '../testing/first-publication.ts';
import type { NodeOnDisk } from '../testing/node-on-disk.ts';
import { krillsync, placesOf, stateDirOf } from '../testing/run-command.ts';
import { byPath, Scene } from '../testing/scene.ts';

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

describe('--watch', () => {
  const main = fileURLToPath(new URL('../main.ts', import.meta.url));
  let daemon: ChildProcess;
  let log = '';

  beforeEach(() => {
    log = '';
    daemon = spawn(
      process.execPath,
      [main, ...places(), '--watch', '--json', '--rsync-interval=0'],
      {
        stdio: ['ignore', 'pipe', 'pipe'],
      },
    );
    daemon.stderr?.on('data', (chunk) => (log += chunk));
  });

  afterEach(() => void daemon.kill('SIGKILL'));

  const healthFile = () => join(stateDirOf(node), 'health.json');
  const health = () => JSON.parse(readFileSync(healthFile(), 'utf8'));

  const until = (what: () => boolean) => waitUntil(what, () => log);

  test('survives a missing source, follows it later, and ends at once', async () => {
    const errorIs = (text: string | null) => () =>
      existsSync(healthFile()) &&
      (text === null ? health().error === null : String(health().error).includes(text));
    await until(errorIs('ENOENT'));
    expect(health()).toMatchObject({ ok: true, serial: null, fault: 'source' });
    expect(await krillsync('--health', stateDirOf(node))).toMatchObject({ code: 0 });
    expect((await krillsync(...places())).err).toContain('another krillsync');
    repository.commit();
    await until(() => health().serial === 1 && health().error === null);
    repository.publish('rsync://repo.example.net/repo/b.roa', 'b').commit();
    await until(() => health().serial === 2);
    expectServes(node, repository);
    repository.writeNotification('<nonsense');
    await until(errorIs('before the document was complete'));
    repository.publish('rsync://repo.example.net/repo/c.roa', 'c').commit();
    await until(() => health().serial === 3 && health().error === null);
    const asked = performance.now();
    daemon.kill('SIGTERM');
    const [code, signal] = await once(daemon, 'exit');
    expect({ code, signal }).toEqual({ code: 0, signal: null });
    expect(performance.now() - asked).toBeLessThan(10_000);
    expect(await krillsync('--health', stateDirOf(node))).toMatchObject({
      code: 1,
      err: 'krillsync: stopped\n',
    });
    const lines = log
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    const absent = lines.filter(({ msg }) => msg.includes('ENOENT'));
    expect(absent).toHaveLength(1);
  });

  function startAnew(more: readonly string[], env: NodeJS.ProcessEnv = {}): void {
    daemon.kill('SIGKILL');
    const args = [main, ...places(), '--watch', '-v', ...more];
    const stdio = ['ignore', 'pipe', 'pipe'] as const;
    daemon = spawn(process.execPath, args, { stdio: [...stdio], env: { ...process.env, ...env } });
    daemon.stderr?.on('data', (chunk) => (log += chunk));
  }

  function script(name: string, text: string): string {
    const path = join(scene.root, name);
    writeFileSync(path, `#!/bin/sh\n${text}\n`, { mode: 0o755 });
    return path;
  }

  test('tells systemd that it is ready before the first look is over, and then how it went', async () => {
    repository.commit();
    const told = join(scene.root, 'told');
    const isTold = (what: string) => () => existsSync(told) && readFileSync(told, 'utf8') === what;
    script('systemd-notify', `echo "$@" >> ${told}`);
    const slow = script('slow', `until test -e ${scene.root}/go; do sleep 0.1; done`);
    const env = { NOTIFY_SOCKET: '/nowhere', PATH: `${scene.root}:${process.env.PATH}` };
    startAnew(['--pre-validate', slow], env);
    const ready = '--ready --status=looking at everything for the first time\n';
    await until(isTold(ready));
    expect(existsSync(join(node.rrdpDir, 'notification.xml'))).toBe(false);
    writeFileSync(join(scene.root, 'go'), '');
    await until(isTold(`${ready}--status=serving session ${repository.session} serial 1\n`));
  });

  test('does not start when its directories cannot be made', async () => {
    startAnew(['--rrdp-dir', '/dev/null/rrdp']);
    expect(await once(daemon, 'exit')).toEqual([1, null]);
    expect(log).toContain('/dev/null/rrdp');
  });

  test('reports how long the oldest change of an update has waited', async () => {
    repository.commit();
    await until(() => existsSync(healthFile()) && health().serial === 1);
    expect(health().delaySeconds).toBeUndefined();
    daemon.kill('SIGSTOP');
    repository.publish('rsync://repo.example.net/repo/b.roa', 'b').commit();
    const writtenAt = Date.now() / 1000 - 600;
    for (const delta of globSync(`${scene.sourceDir}/**/2/**/delta.xml`))
      utimesSync(delta, writtenAt, writtenAt);
    repository.publish('rsync://repo.example.net/repo/c.roa', 'c').commit();
    daemon.kill('SIGCONT');
    await until(() => health().serial === 3);
    expect(health().delaySeconds).toBeGreaterThanOrEqual(600);
    expect(health().delaySeconds).toBeLessThanOrEqual(Date.now() / 1000 - writtenAt + 1);
  });

  test('serves metrics, and looks at everything again on SIGHUP', async () => {
    repository.commit();
    const address = `127.0.0.1:${(await freePorts(1))[0]}`;
    startAnew(['--metrics', address, '--poll-interval', '600']);
    await until(() => existsSync(healthFile()) && health().serial === 1);
    const response = await fetch(`http://${address}/metrics`);
    const text = await response.text();
    expect(text).toContain('krillsync_serial 1\n');
    expect(text).toContain('krillsync_failures_total{fault="source"} 0');
    // Without a manifest, there is no time of expiry.
    expect(text).not.toContain('valid_until');
    expect((await fetch(`http://${address}/`)).status).toBe(404);
    const object = join(node.rsyncDir, 'current/a.roa');
    rmSync(object);
    daemon.kill('SIGHUP');
    await until(() => existsSync(object));
    expect(node.rsyncView()).toEqual(byPath(repository.objects));
  });
});
