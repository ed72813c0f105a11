import { spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import {
  type ClusterSettings,
  minuteMs,
  parseIp,
  repositoryUris,
  usualSettings,
} from '@krillmanager/core';
import { localShell } from '../../../audit/src/testing/programs.ts';
import { probeSelf } from '../../../cli/src/probe/probe-self.ts';
import { notificationReader } from '../../../krillsync/src/index.ts';
import { freePorts } from '../local/local-node.ts';
import { eventually } from '../proof/until.ts';
import { temporaryDirectory } from '../temporary-directory.ts';
import { LocalNginx } from './local-nginx.ts';
import { servingCertificates } from './serving-certificates.ts';

jest.setTimeout(3 * minuteMs);

const ip = '127.0.38.1';
const session = '9df4b597-af9e-4dca-bdda-719cce2c4e28';
const certificates = servingCertificates(['rrdp.lab']);

interface Scene {
  readonly settings?: object;
  /** In the snapshot. The rsync tree has only a.roa. */
  readonly objects?: readonly string[];
  readonly rsyncd?: string;
}

/** Probes a real NGINX with our configuration, whose certificate nobody trusts, and a real rsyncd. */
async function probeWith({ settings: more, objects = ['a.roa'], rsyncd = '' }: Scene) {
  const dir = temporaryDirectory();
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
  const root = `xmlns="http://www.ripe.net/rpki/rrdp" version="1" session_id="${session}" serial="1"`;
  const snapshot = `${session}/1/0123456789abcdef/snapshot.xml`;
  const published = objects.map(
    (name) => `<publish uri="${uris.rsync}${name}">${'A'.repeat(4000)}</publish>`,
  );
  const files = {
    'publish/rrdp/notification.xml': `<notification ${root}><snapshot uri="${uris.rrdp}${snapshot}" hash="${'0'.repeat(64)}"/></notification>`,
    [`publish/rrdp/${snapshot}`]: `<snapshot ${root}>${published.join('')}</snapshot>`,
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
  try {
    await nginx.start(settings, await certificates);
    const { run } = localShell(dir);
    await eventually(
      () => run(`rsync rsync://${ip}:${rsync}/ 2>&1`, ''),
      () => true,
      minuteMs,
    );
    return await probeSelf(settings, { notificationReader }, run, ip);
  } finally {
    daemon.kill();
    await nginx.stop();
  }
}

const forSnapshots = (answer: string) => ({
  nginx: { server: `if ($uri ~ snapshot) { return ${answer}; }` },
});

test.each<[string, Scene]>([
  ['a long snapshot', { objects: Array(500).fill('a.roa') }],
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
  ['NGINX: it answers with something else', { settings: forSnapshots('200 welcome') }],
  ['rsyncd, for rsync://rsync.lab/repo/a.roa', { rsyncd: 'exclude = *.roa' }],
])('it finds "%s"', async (problem, scene) => {
  expect(await probeWith(scene)).toContain(problem);
});
