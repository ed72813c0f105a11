import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { reloadNginx, withHash } from '@krillmanager/agent/logic';
import { type ClusterSettings, parseIp, usualSettings } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { servingCertificates } from '@krillmanager/tls/testing/serving-certificates';
import { fetched } from './fetched.ts';
import { LocalNginx } from './local-nginx.ts';

const ip = '127.0.17.1';
const domains = { krill: 'krill.lab', rrdp: 'rrdp.lab', rsync: 'rsync.lab' };
const settings: ClusterSettings = {
  ...usualSettings,
  domains,
  release: 'r1',
  nodes: [parseIp(ip)],
  ports: { ...usualSettings.ports, http: 18_080, https: 18_443 },
  krill: { mode: 'own', ca: 'ca' },
};

let dir: string;
let nginx: LocalNginx;
beforeAll(async () => {
  dir = temporaryDirectory();
  nginx = new LocalNginx(ip, dir);
  await nginx.start(settings, await servingCertificates(Object.values(domains)));
});
afterAll(async () => {
  await nginx.stop();
});

/** The deadline runs only after NGINX has logged a refusal, so a busy machine cannot miss it. */
let now = 0;
const ports = {
  containers: { signal: async (_name: string, signal: NodeJS.Signals) => nginx.signal(signal) },
  nginxStatus: async () => (await fetched(`http://status.lab:19656/healthz`, { ip })).body,
  clock: {
    now: () => now,
    sleep: async (ms: number) => {
      if (nginx.log.includes('unknown directive "nonsense"')) now += 30 * ms;
      await new Promise((resolve) => setTimeout(resolve, ms));
    },
  },
};

test('the real NGINX says which files it has loaded, and keeps them if the next are not valid', async () => {
  const valid = await readFile(join(nginx.serving, 'nginx.conf'), 'utf8');
  await nginx.write('nginx.conf', withHash(valid, 'h1'));
  // Until they have exited, old workers may answer, too.
  await nginx.reload(() => reloadNginx('h1', ports));
  await nginx.write('nginx.conf', `${withHash(valid, 'h2')} nonsense;`);
  await expect(reloadNginx('h2', ports)).rejects.toThrow('it refuses its new configuration');
  expect(await ports.nginxStatus()).toBe('ok h1\n');
  nginx.log = '';
  await nginx.write('nginx.conf', withHash(valid, 'h3'));
  await reloadNginx('h3', ports);
});
