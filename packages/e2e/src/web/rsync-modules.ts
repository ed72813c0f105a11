import { once } from 'node:events';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { createConnection, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { type Finished, runProgram } from '@krillmanager/testkit/run-program';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { eventually } from '@krillmanager/testkit/until';
import type { Scene } from './scene.ts';

/** Tests what rsync clients can and cannot fetch. */
export function rsyncModules(scene: () => Scene): void {
  test('over IPv4 and IPv6, both modules are listed', async () => {
    const { h1 } = scene();
    for (const ip of [h1.ip, `[${h1.ip6}]`]) {
      const { stdout } = await rsync(`rsync://${ip}/`);
      expect(stdout).toMatch(/^repo\s+RPKI repository\nta\s+RPKI trust anchor\n$/);
    }
  });

  test('the objects that were published, and the trust anchor', async () => {
    const { h1, publication } = scene();
    const to = temporaryDirectory();
    const fetch = async (): Promise<Readonly<Record<string, string>>> => {
      expect((await rsync('-rt', '--delete', `rsync://${h1.ip}/repo/`, to)).code).toBe(0);
      return contents(join(to, 'ca'));
    };
    const published = [...publication.repository.objects].map(([uri, bytes]) => [uri, `${bytes}`]);
    const wanted = JSON.stringify(Object.fromEntries(published.toSorted()));
    // The tree switches at most twice a minute.
    const isWhole = (found: object): boolean => JSON.stringify(found) === wanted;
    await eventually(fetch, isWhole, 50_000);
    // openrsync passes this option on to the server.
    expect((await rsync('-rt', '-M--delete', `rsync://${h1.ip}/repo/`, to)).code).toBe(0);
    expect((await rsync('-t', `rsync://${h1.ip}/ta/ta.cer`, to)).code).toBe(0);
    expect(readFileSync(join(to, 'ta.cer'), 'utf8')).toBe('anchor');
    rmSync(to, { recursive: true });
  });

  test.each([
    ['to write', ['/etc/hostname', 'TO/'], /read only/],
    ['to delete', ['-r', '--delete', '/etc/apt/', 'TO/'], /read only|refuse/],
    ['checksums of everything', ['-rc', 'TO/', '/tmp/none/'], /refus/],
    ['another compression', ['-rz', '--compress-level=9', 'TO/', '/tmp/none/'], /refus/],
    ['what lies outside', ['TO/../../etc/passwd'], /failed|No such|not permitted/],
  ])('refuses %s', async (_, argv, why) => {
    const { h1 } = scene();
    const to = `rsync://${h1.ip}/repo`;
    const { code, stderr } = await rsync(...argv.map((word) => word.replace('TO', to)));
    expect([code, stderr]).toEqual([expect.any(Number), expect.stringMatching(why)]);
    expect(code).not.toBe(0);
  });

  test('says so politely when all its places are taken', async () => {
    const { h2, settings, certificates } = scene();
    await h2.apply({ ...settings, rsync: { ...settings.rsync, maxConnections: 2 } }, certificates);
    const held = await Promise.all([hold(h2.ip), hold(h2.ip)]);
    const { code, stderr } = await rsync(`rsync://${h2.ip}/repo/`);
    expect(stderr).toContain('@ERROR: max connections (2) reached -- try again later');
    expect(code).toBe(5);
    expect((await rsync(`rsync://${h2.ip}/`)).stdout).toContain('repo');
    for (const socket of held) socket.destroy();
    await h2.apply(settings, certificates);
    expect((await rsync(`rsync://${h2.ip}/repo/`)).code).toBe(0);
  });

  test('outlives a thousand connections that say nothing', async () => {
    const { h2 } = scene();
    const began = () => h2.sh("docker inspect -f '{{.State.StartedAt}}' krillmanager-rsyncd");
    const before = await began();
    const silent = Array.from({ length: 1100 }, () =>
      createConnection(873, h2.ip).on('error', () => undefined),
    );
    await sleep(5000);
    // A full rsyncd must count as healthy, because a restart would end all transfers.
    const check = 'docker inspect -f \'{{join .Config.Healthcheck.Test " "}}\' krillmanager-rsyncd';
    await h2.sh(`set -- $(${check}); shift; docker exec krillmanager-rsyncd "$@"`);
    for (const socket of silent) socket.destroy();
    const list = () => rsync(`rsync://${h2.ip}/`);
    await eventually(list, ({ code }) => code === 0, 30_000);
    expect(await began()).toBe(before);
  });
}

/** Sorted by URI. */
const contents = (dir: string): Readonly<Record<string, string>> =>
  Object.fromEntries(
    readdirSync(dir)
      .map((name) => [`rsync://rsync.lab/repo/ca/${name}`, readFileSync(join(dir, name), 'utf8')])
      .toSorted(),
  );

const rsync = (...argv: readonly string[]): Promise<Finished> =>
  runProgram('rsync', ['--contimeout=10', '--timeout=20', ...argv], {
    env: process.env,
    timeoutMs: 40_000,
  });

/** Opens a connection to the module and then sends nothing more. */
async function hold(ip: string): Promise<Socket> {
  const socket = createConnection(873, ip);
  await once(socket, 'data');
  socket.write('@RSYNCD: 31.0 sha512 sha256 sha1 md5 md4\nrepo\n');
  await once(socket, 'data');
  return socket.resume();
}
