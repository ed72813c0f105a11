import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { type ClusterSettings, parseIp, usualSettings } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { servingCertificates } from '@krillmanager/tls/testing/serving-certificates';
import { fetched } from './fetched.ts';
import { LocalNginx } from './local-nginx.ts';

const [full, empty] = ['127.0.26.1', '127.0.26.2'] as const;
const ports = { ...usualSettings.ports, http: 18_026, https: 18_426 };
const name = 'rpki.lab';
const snapshot = '346b0160-76c7-4a45-ab60-d52b4d0b8547/2/7feb45cc22557636/snapshot.xml';

const nginx = {
  http: 'map $scheme $where { default "a;b"; }\nadd_header X-Http $where always;',
  server: `# add_header X-Comment no;
add_header X-Server
  "one; {two} #three" always;
location = /robots.txt { add_header X-Robots yes; return 200 "none"; }
location ~* (snapshot|notification)\\.xml$ { add_header Access-Control-Allow-Origin *; }
location ~ \\.tal$ { return 200 "mine"; }`,
};

describe.each([
  { rrdpPath: '/rrdp/' },
  { rrdpPath: '/', rrdpPort: 18_526 },
  { rrdpPath: `/rrdp/v1.0/${'long'.repeat(40)}/` },
])('NGINX with lines of the operator, and %j', (uris) => {
  let dir: string;
  let nodes: readonly LocalNginx[];

  beforeAll(async () => {
    dir = temporaryDirectory();
    const settings: ClusterSettings = {
      ...usualSettings,
      ports,
      nginx,
      uris: { ...uris, rsyncModule: 'repo' },
      domains: { krill: name, rrdp: name, rsync: name },
      krill: { mode: 'testbed', cas: 1, roas: 1 },
      access: { ...usualSettings.access, krill: [] },
      release: 'r1',
      nodes: [full, empty].map(parseIp),
    };
    const files = {
      'notification.xml': 'new',
      [snapshot]: 'all',
      [`${snapshot}.gz`]: gzipSync('all'),
    };
    for (const [path, content] of Object.entries(files)) {
      const file = join(dir, full, 'publish/rrdp', path);
      await mkdir(dirname(file), { recursive: true });
      await writeFile(file, content);
    }
    const certificates = await servingCertificates([name]);
    nodes = [full, empty].map((ip) => new LocalNginx(ip, join(dir, ip)));
    for (const node of nodes) await node.start(settings, certificates);
  });
  afterAll(async () => {
    for (const node of nodes) await node.stop();
  });

  const ask = (path: string, ip: string = full, ...curl: readonly string[]) =>
    fetched(`https://${name}:${uris.rrdpPort ?? ports.https}${path}`, {
      ip,
      authority: join(dir, ip, 'serving/tls/authority.pem'),
      curl,
    });

  test.each([
    ['the notification', 'notification.xml', full, 'new', 'max-age=60,'],
    ['a snapshot', snapshot, full, 'all', 'immutable'],
    ['the snapshot of a peer', snapshot, empty, 'all', 'immutable'],
  ])('gives %s with each header once', async (_what, path, ip, body, cached) => {
    const answer = await ask(uris.rrdpPath + path, ip);
    expect(answer).toMatchObject({ status: 200, body });
    expect(answer.headers).toMatchObject({
      'x-server': 'one; {two} #three',
      'x-http': 'a;b',
      'x-content-type-options': 'nosniff',
      'content-type': 'application/xml',
      'cache-control': expect.stringContaining(cached),
    });
    expect(Object.keys(answer.headers).join()).not.toMatch(/x-robots|x-comment/);
  });

  test("gives the trust anchor, and leaves other files to the operator's pattern", async () => {
    await nodes[0]?.write('ta/ta.tal', 'anchor');
    expect((await ask('/ta/ta.tal')).body).toBe('anchor');
    expect((await ask('/other.tal')).body).toBe('mine');
  });

  test('compresses, and refuses as before', async () => {
    const file = uris.rrdpPath + snapshot;
    expect((await ask(file, full, '--compressed')).headers['content-encoding']).toBe('gzip');
    expect((await ask(`${file}?a`)).status).toBe(404);
    expect((await ask(file, full, '--data', 'x')).status).toBe(405);
    expect((await ask('/rrdp/other.xml')).status).toBe(404);
  });

  test("has the operator's location, and gives Krill's version only to clients of its interface", async () => {
    expect((await ask('/robots.txt')).body).toBe('none');
    expect((await ask('/stats/info')).status).toBe(403);
    expect((await ask('/stats/repo')).status).toBe(404);
  });
});
