import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cachingView, parseConfiguration } from '@krillmanager/core';
import { eventually } from '@krillmanager/testkit/until';
import type { ServingCertificates } from '@krillmanager/tls/testing/serving-certificates';
import { fetched } from './fetched.ts';
import { nginxProgram } from './local-nginx.ts';
import { renderTemplate } from './serving-node.ts';

export const nameServer = { ip: '127.0.97.53', port: 15_397 };
const ip = '127.0.97.2';
const ports = { http: 18_197, https: 18_597 };

interface Wanted {
  readonly dir: string;
  readonly certificates: ServingCertificates;
  readonly origin: string;
  /** The address that the origin's name has when NGINX starts. */
  readonly originIp: string;
  /** The text of /etc/hosts. */
  readonly hosts: string;
}

/** The caching mode's NGINX as a process on loopback. What it keeps for 30 s, it keeps for 1 s here. */
export async function startLocalCache({ dir, certificates, origin, originIp, hosts }: Wanted) {
  const text = `
domains: rrdp.lab
tls: { mode: own, certificate: ${dir}/server.pem, key: ${dir}/server.key }
ports: ${JSON.stringify(ports)}
publication: { mode: caching, origin: "${origin}", originAuthority: ${dir}/authority.pem, cacheDirectory: ${dir}/cache }`;
  const configuration = parseConfiguration({ file: { name: 'caching.yaml', text } });
  const view = cachingView(configuration, { hosts, resolvConf: `nameserver ${nameServer.ip}\n` });
  const temporaryPaths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi']
    .map((use) => `${use}_temp_path ${dir}/${use};`)
    .join(' ');
  const files = {
    'server.pem': certificates.server,
    'server.key': certificates.key,
    'authority.pem': certificates.authority,
    'nginx.conf': renderTemplate('nginx-caching.conf', view)
      .replaceAll(/listen \[::\]:.*\n/g, '\n')
      .replaceAll(/listen (\d+)\b(?!\.)/g, `listen ${ip}:$1`)
      .replaceAll(/\/(run|var\/log\/nginx)\//g, `${dir}/`)
      .replaceAll(/(valid 200 |valid=)30s/g, '$11s')
      .replace('user www-data;', process.getuid?.() === 0 ? 'user root;' : '')
      .replace('worker_processes auto', 'worker_processes 1')
      .replace('http {', `http { ${temporaryPaths}`)
      .replace(`server ${view.origin.host}:`, `server ${originIp}:`)
      .replace(`resolver ${nameServer.ip}`, `$&:${nameServer.port}`),
  };
  for (const [name, content] of Object.entries(files)) await writeFile(join(dir, name), content);
  const argv = ['-e', 'stderr', '-c', join(dir, 'nginx.conf'), '-g', 'daemon off;'];
  const nginx = spawn(nginxProgram, argv, { stdio: ['ignore', 'ignore', 'inherit'] });
  const exited = once(nginx, 'exit');
  const ask = (path: string, ...curl: readonly string[]) =>
    fetched(`https://rrdp.lab:${ports.https}${path}`, {
      ip,
      authority: join(dir, 'authority.pem'),
      curl,
    });
  await eventually(
    () => ask('/').catch(() => null),
    (answer) => answer !== null || nginx.exitCode !== null,
    120_000,
  );
  return {
    ask,
    log: (name: 'access' | 'error') => readFile(join(dir, `${name}.log`), 'utf8'),
    stop: async () => {
      nginx.kill('SIGTERM');
      await exited;
    },
  };
}
