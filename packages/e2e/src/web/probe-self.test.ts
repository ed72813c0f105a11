import { spawn } from 'node:child_process';
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { probeSelf } from '@krillmanager/audit/follow/probe-self';
import { localShell, unprivilegedShell } from '@krillmanager/audit/testing/programs';
import {
  type ClusterSettings,
  minuteMs,
  notificationUri,
  parseIp,
  repositoryUris,
  usualSettings,
} from '@krillmanager/core';
import { servedBelow } from '@krillmanager/host';
import { freePorts } from '@krillmanager/testkit/free-ports';
import { RrdpRepository } from '@krillmanager/testkit/rrdp-repository';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { eventually } from '@krillmanager/testkit/until';
import { servingCertificates } from '@krillmanager/tls/testing/serving-certificates';
import { LocalNginx } from './local-nginx.ts';

const ip = '127.0.38.1';
const certificates = servingCertificates(['rrdp.lab']);

interface Scene {
  readonly settings?: object;
  /** In the snapshot. The rsync tree has only a.roa. */
  readonly objects?: readonly string[];
  readonly rsyncd?: string;
}

/** A real NGINX with our configuration, whose certificate nobody trusts, and a real rsyncd. */
async function startNode({ settings: more, objects = ['a.roa'], rsyncd = '' }: Scene = {}) {
  const dir = temporaryDirectory();
  chmodSync(dir, 0o755);
  const [http, https, rsync, balancers] = await freePorts(4);
  const settings = {
    ...usualSettings,
    domains: { krill: 'krill.lab', rrdp: 'rrdp.lab', rsync: 'rsync.lab' },
    krill: { mode: 'own', ca: 'ca' },
    release: 'r',
    ports: { ...usualSettings.ports, http, https, rsync, balancers },
    nodes: [parseIp(ip)],
    ...more,
  } as ClusterSettings;
  const uris = repositoryUris(settings);
  const [module, ...below] = settings.uris.rsyncModule.split('/');
  const rrdp = join(dir, 'publish/rrdp');
  const repository = new RrdpRepository({ dir: rrdp, notificationUri: notificationUri(settings) });
  let seconds = 0;
  /** As krillsync does, it gives each serial a later date. */
  const publish = (names: readonly string[], content: Buffer = Buffer.alloc(200)): void => {
    for (const name of names) repository.publish(`${uris.rsync}${name}`, content);
    seconds = Math.max(seconds + 1, Math.floor(Date.now() / 1000));
    repository.commit().touch(seconds);
  };
  publish(objects);
  const files = {
    [join('tree', ...below, 'a.roa')]: 'a',
    'rsyncd.conf': `use chroot = no\nreverse lookup = no\n${process.getuid?.() === 0 ? 'uid = 0' : ''}\n[${module}]\npath = ${dir}/tree\n${rsyncd}\n`,
  };
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, name)), { recursive: true });
    writeFileSync(join(dir, name), text);
  }
  const listen = [`--address=${ip}`, `--port=${rsync}`, `--config=${dir}/rsyncd.conf`];
  const daemon = spawn('rsync', ['--daemon', '--no-detach', ...listen], { stdio: 'ignore' });
  const nginx = new LocalNginx(ip, dir);
  const stop = async (): Promise<void> => {
    daemon.kill();
    await nginx.stop();
  };
  const { run } = localShell(dir);
  try {
    await nginx.start(settings, await certificates);
    await eventually(
      () => run(`rsync rsync://${ip}:${rsync}/ 2>&1`, ''),
      () => true,
      minuteMs,
    );
  } catch (error) {
    await stop();
    throw error;
  }
  const validator = unprivilegedShell(join(dir, 'follower'));
  const served = servedBelow(join(dir, 'publish')).rrdp;
  return {
    rrdp,
    repository,
    publish,
    validator,
    probe: () => probeSelf(settings, { address: ip, served, validator, rsync: run }),
    [Symbol.asyncDispose]: stop,
  };
}

async function probeWith(scene: Scene) {
  await using node = await startNode(scene);
  return (await node.probe()).problem;
}

const forSnapshots = (answer: string) => ({
  nginx: { server: `if ($uri ~ snapshot) { return ${answer}; }` },
});

test.each<[string, Scene]>([
  ['an empty repository', { objects: [] }],
  ['an object that rsync does not have yet', { objects: ['new.roa', 'a.roa'] }],
  ['other URIs', { settings: { uris: { rrdpPath: '/', rsyncModule: 'rpki/below' } } }],
  [
    'the PROXY protocol',
    { settings: { access: { ...usualSettings.access, balancers: ['127.0.0.0/8'] } } },
  ],
])('a node with %s has no problem', async (_what, scene) => {
  expect(await probeWith(scene)).toBeNull();
});

test.each<[string, Scene]>([
  [
    'NGINX: HTTP status 403 instead of a notification',
    { settings: { nginx: { server: 'deny all;' } } },
  ],
  ['NGINX: HTTP status 404 for the snapshot', { settings: forSnapshots('404') }],
  ['rpki-client refuses it: ', { settings: forSnapshots('200 welcome') }],
  ['rsyncd, for rsync://rsync.lab/repo/a.roa', { rsyncd: 'exclude = *.roa' }],
])('it finds "%s"', async (problem, scene) => {
  expect(await probeWith(scene)).toContain(problem);
});

test('rpki-client keeps its cache, and says why it cannot follow', async () => {
  await using node = await startNode();
  const { rrdp, repository, publish, probe, validator } = node;
  expect(await probe()).toEqual({ problem: null });
  // rpki-client 9 drops a cache that it has begun in the same second.
  await sleep(1000);
  publish(['b.roa']);
  expect(await probe()).toEqual({ problem: null, deltaProblem: null });

  const before = readFileSync(join(rrdp, 'notification.xml'));
  publish(['c.roa']);
  repository.writeDelta('<damaged');
  expect(await probe()).toEqual({
    problem: null,
    deltaProblem: expect.stringMatching(/^rpki-client refuses it: .*(digest|XML)/),
  });

  writeFileSync(join(rrdp, 'notification.xml'), before);
  expect(await probe()).toMatchObject({
    problem: 'rpki-client stays at serial 3, while this node has serial 2',
    problemCode: 'other-serial',
  });

  // Last-Modified has whole seconds, and rpki-client asks with that of serial 3.
  await sleep(1000);
  for (const [name, content, why] of [
    ['.hidden/a.roa', Buffer.alloc(200), "(hidden/a.roa|attribute 'uri')"],
    [`${'n'.repeat(252)}.roa`, Buffer.alloc(200), 'File name too long: rsync://rsync.lab/repo/nnn'],
    ['big.roa', Buffer.alloc(9_000_000), 'parse failed'],
  ] as const) {
    repository.resetSession();
    publish([name], content);
    expect(await probe()).toMatchObject({
      problem: expect.stringMatching(`^rpki-client refuses it: .*${why}`),
      problemCode: 'content-refused',
    });
    repository.withdraw(`rsync://rsync.lab/repo/${name}`);
  }
  publish([]);
  expect((await probe()).problem).toBeNull();

  // Its own trouble is no fault of the repository.
  publish(['d.roa']);
  await validator.run('chmod 555 cache/.rrdp/*/rsync.lab/repo', '');
  await expect(probe()).rejects.toThrow('Permission denied');
});
