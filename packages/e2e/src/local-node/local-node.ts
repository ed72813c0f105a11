import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, globSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ClusterSettings, parseIp, servingView } from '@krillmanager/core';
import { templateRenderer } from '@krillmanager/host';
import {
  settingsWith,
  startLocalKrill,
  useRealKrill,
} from '@krillmanager/supervisor/testing/local-krill';
import { freePorts } from '@krillmanager/testkit/free-ports';
import type { Repository } from '@krillmanager/testkit/relying-party';
import { servingCertificates } from '@krillmanager/tls/testing/serving-certificates';
import { LocalNginx } from '../web/local-nginx.ts';

const root = join(import.meta.dirname, '../../../..');
/** No other name resolves without root. */
const [name, ip] = ['localhost', '127.0.0.1'];

/** The variables that give only Krill another time. */
export function shiftedClock(hours: number): Readonly<Record<string, string>> {
  const [faketime] = globSync('/usr/lib/*/faketime/libfaketimeMT.so.1');
  return {
    LD_PRELOAD: `${process.env['LD_PRELOAD'] ?? ''} ${faketime}`,
    FAKETIME: `${hours < 0 ? '' : '+'}${hours}h`,
    FAKETIME_DONT_FAKE_MONOTONIC: '1',
  };
}

/**
 * Starts Krill with a test bed, krillsync, NGINX and rsyncd as plain processes on loopback.
 * @param ends stops them, also those that have started before an error
 */
export async function startLocalNode(
  dir: string,
  ofKrill: Parameters<typeof settingsWith>[0],
  ends: AsyncDisposableStack,
  which?: 'unpatched',
) {
  // Started by root, rsyncd and rpki-client change to other users.
  chmodSync(dir, 0o755);
  const [http = 0, https = 0, rsyncPort = 0] = await freePorts(3);
  const [web, rsync] = [`https://${name}:${https}`, `rsync://${name}:${rsyncPort}`];
  // Krill takes URIs with "localhost" only as a test.
  const usual = settingsWith({
    ...ofKrill,
    environment: { ...ofKrill.environment, KRILL_TEST: 'true' },
  });
  const settings: ClusterSettings = {
    ...usual,
    domains: { ...usual.domains, rrdp: name, rsync: name },
    ports: { ...usual.ports, http, https },
    nodes: [parseIp(ip)],
  };
  const uris = { rrdp: `${web}/rrdp/notification.xml`, rsync: `${rsync}/repo/` };

  useRealKrill(which);
  const testbed = {
    rrdp_base_uri: `${web}/rrdp/`,
    rsync_jail: uris.rsync,
    ta_aia: `${rsync}/ta/ta.cer`,
    ta_uri: `${web}/ta/ta.cer`,
  };
  const startKrill = async (variables: Readonly<Record<string, string>> = {}) => {
    const environment = { ...settings.krill.environment, ...variables };
    const started = await startLocalKrill(
      { ...settings, krill: { ...settings.krill, environment } },
      join(dir, 'krill'),
      { testbed },
    );
    ends.defer(async () => void (await started.stop()));
    return started;
  };
  const krill = await startKrill();

  const nginx = new LocalNginx(ip, dir);
  ends.defer(() => nginx.stop());
  await nginx.start(settings, await servingCertificates([name]));
  mkdirSync(join(nginx.serving, 'ta'));
  for (const file of ['ta.tal', 'ta.cer'] as const) {
    writeFileSync(join(nginx.serving, 'ta', file), krill.anchorFile(file));
  }

  start(ends, process.execPath, [
    join(root, 'bin/krillsync.js'),
    uris.rrdp,
    `--source-uri-base=${krill.data}/repo/rrdp/`,
    ...['state', 'rrdp', 'rsync'].map((each) => `--${each}-dir=${dir}/publish/${each}`),
    '--gzip',
    '--watch',
  ]);

  const configuration = join(nginx.serving, 'rsyncd.conf');
  writeFileSync(configuration, rsyncdConfiguration(settings, dir));
  const listen = [`--address=${ip}`, `--port=${rsyncPort}`];
  start(ends, 'rsync', ['--daemon', '--no-detach', ...listen, `--config=${configuration}`]);

  const repository: Repository = {
    ip,
    names: [],
    authority: join(nginx.serving, 'tls/authority.pem'),
    tal: join(nginx.serving, 'ta/ta.tal'),
  };
  return { krill, startKrill, uris, repository };
}

/** Our template, without what needs privileges. */
const rsyncdConfiguration = (settings: ClusterSettings, dir: string): string =>
  templateRenderer(join(root, 'templates'))('rsyncd.conf', servingView(settings))
    .replaceAll(/^[ug]id = .*\n/gm, '')
    .replace('use chroot = yes', 'use chroot = no')
    .replace('%RSYNC_LOG%', '/logs/rsyncd.log')
    .replace('/run/', '/')
    .replaceAll('= /', `= ${dir}/`);

function start(ends: AsyncDisposableStack, program: string, argv: readonly string[]): void {
  const bound = ['--pdeathsig', 'TERM', program, ...argv];
  const child = spawn('setpriv', bound, { stdio: ['ignore', 'ignore', 'inherit'] });
  const ended = once(child, 'exit');
  ends.defer(async () => {
    child.kill();
    await ended;
  });
}
