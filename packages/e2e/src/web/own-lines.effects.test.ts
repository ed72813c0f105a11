/** What `init` says about an operator's line is what the real NGINX does with it. */

import { mkdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeAll, expect, test } from '@jest/globals';
import { type ClusterSettings, nginxRisks, parseIp, usualSettings } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import {
  type ServingCertificates,
  servingCertificates,
} from '@krillmanager/tls/testing/serving-certificates';
import { fetched } from './fetched.ts';
import { LocalNginx } from './local-nginx.ts';

const [ip, name] = ['127.0.97.6', 'rpki.lab'];
const ports = { ...usualSettings.ports, http: 18_297, https: 18_797 };
const notification = '/rrdp/notification.xml';
const snapshot = '/rrdp/346b0160-76c7-4a45-ab60-d52b4d0b8547/2/7feb45cc22557636/snapshot.xml';

let certificates: ServingCertificates;
let dir: string;
let nginx: LocalNginx;
beforeAll(async () => {
  certificates = await servingCertificates([name]);
});
afterEach(() => nginx.stop());

async function publish(path: string, text: string): Promise<void> {
  await mkdir(join(dir, 'publish', path, '..'), { recursive: true });
  await writeFile(join(dir, 'new'), text);
  await rename(join(dir, 'new'), join(dir, 'publish', path));
}

/** @returns the warnings of `init` */
async function start(key: string, line: string) {
  const settings: ClusterSettings = {
    ...usualSettings,
    ports,
    nginx: { [key]: line },
    serving: { ...usualSettings.serving, waitForKrillSeconds: 0 },
    domains: { krill: name, rrdp: name, rsync: name },
    krill: { mode: 'own', ca: 'ca' },
    release: 'r1',
    nodes: [parseIp(ip)],
  };
  dir = temporaryDirectory();
  for (const path of [notification, snapshot]) await publish(path, 'first');
  nginx = new LocalNginx(ip, dir);
  nginx.workers = 1;
  await nginx.start(settings, certificates);
  const risks = nginxRisks(settings);
  expect(risks.filter(({ isWarning }) => !isWarning)).toEqual([]);
  return risks.map(({ what }) => what).join();
}

const ask = (path: string, ...curl: readonly string[]) =>
  fetched(`https://${name}:${ports.https}${path}`, {
    ip,
    authority: join(nginx.serving, 'tls/authority.pem'),
    curl,
  });

test.each(['http', 'server'])('"expires" in nginx.%s spares the notification', async (key) => {
  const warning = await start(key, 'expires 1d;');
  const { headers } = await ask(notification);
  expect(headers['cache-control']).toMatch(/^public, max-age=60,/);
  expect(headers['expires']).toBeUndefined();
  expect(warning).toContain('has no effect on the notification');
});

test.each(['http', 'server'])('"open_file_cache" in nginx.%s delays it', async (key) => {
  const warning = await start(key, 'open_file_cache max=100;');
  await ask(notification);
  await publish(notification, 'second');
  expect((await ask(notification)).body).toBe('first');
  expect(warning).toContain('old notification');
});

const tls12 = ['--tls-max', '1.2'];
const aes128 = ['--tls13-ciphers', 'TLS_AES_128_GCM_SHA256', '--tlsv1.3'];
const x25519 = ['--curves', 'X25519', '--tlsv1.3'];

test.each([
  ['server', 'ssl_protocols TLSv1.3;', tls12, false],
  ['http', 'ssl_protocols TLSv1.3;', tls12, false],
  ['server', 'ssl_conf_command MinProtocol TLSv1.3;', tls12, false],
  ['http', 'ssl_conf_command MinProtocol TLSv1.3;', tls12, true],
  ['server', 'ssl_conf_command Ciphersuites TLS_AES_256_GCM_SHA384;', aes128, false],
  ['http', 'ssl_conf_command Ciphersuites TLS_AES_256_GCM_SHA384;', aes128, true],
  ['server', 'ssl_ecdh_curve secp384r1;', x25519, false],
  ['http', 'ssl_conf_command Groups secp384r1;', x25519, true],
])('nginx.%s: "%s" refuses curl %j, or has a warning', async (key, line, curl, hasEffect) => {
  const warning = await start(key, line);
  const isRefused = await ask(notification, ...curl).then(
    () => false,
    () => true,
  );
  expect([isRefused, warning === '']).toEqual([hasEffect, hasEffect]);
  expect((await ask(notification)).status).toBe(200);
});

test.each([
  ['server', 'location ~ notification { add_header X-Own 1; }', notification],
  ['server', 'location /rrdp/346b { add_header X-Own 1; }', snapshot],
  ['server', 'root /nowhere;', notification],
  ['server', 'client_max_body_size 1;', '/rfc8181/ca/'],
  ['http', 'error_page 404 =200 /rrdp/notification.xml;', '/metrics'],
])('nginx.%s: "%s" has no effect on %s, and a warning', async (key, line, path) => {
  const answer = async () => {
    const upload = ['--data', 'message'];
    const { status, headers, body } = await ask(path, ...(path.includes('rfc') ? upload : []));
    return { status, body, headers: Object.keys(headers) };
  };
  await start(key, '');
  const usual = await answer();
  await nginx.stop();
  expect(await start(key, line)).toContain('has no effect');
  expect(await answer()).toEqual(usual);
});

test('an own HSTS header comes second, and has a warning', async () => {
  const warning = await start('server', 'add_header Strict-Transport-Security max-age=300 always;');
  const { headers } = await ask(notification);
  expect(headers['strict-transport-security']).toBe('max-age=63072000, max-age=300');
  expect(warning).toContain('has no effect');
});
