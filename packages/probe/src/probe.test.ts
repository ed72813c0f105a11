import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import type { RequestListener } from 'node:http';
import { createServer, type Server } from 'node:https';
import { type AddressInfo, connect, createServer as createTcpServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { type KeyPair, parseIp } from '@krillmanager/core';
import { manifest } from '@krillmanager/rrdp/testing/manifest';
import { RrdpRepository } from '@krillmanager/testkit/rrdp-repository';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { isRoot } from '@krillmanager/testkit/test-if-root';
import { trustedCas } from '@krillmanager/tls/certificates/judge-as-client';
import { opensslCertificates } from '@krillmanager/tls/certificates/openssl-certificates';
import { fetchFrom } from './fetch-from-address.ts';
import { probeText } from './print-probe.ts';
import { probe } from './probe.ts';

const name = 'rrdp.example.net';
const addresses = ['127.0.0.1', '127.0.0.2', '127.0.0.3'];
const [first = '', second = '', third = ''] = addresses;
const hourAgo = Date.now() / 1000 - 3600;

const root = temporaryDirectory();

let tlsCa: KeyPair;
let certificates: Record<'good' | 'expired' | 'ofOther', KeyPair>;
beforeAll(async () => {
  const made = (agoDays = 0) =>
    opensslCertificates({ scratch: root, now: () => Date.now() - agoDays * 86_400_000 });
  tlsCa = await made(200).issueCa('Try', 3650);
  const [good, expired, ofOther] = await Promise.all([
    made().server(tlsCa, [name], 90),
    made(100).server(tlsCa, [name], 90),
    made().server(tlsCa, ['www.example.net'], 90),
  ]);
  certificates = { good, expired, ofOther };
});

let servers: Server[] = [];
let port = 0;
let repository: RrdpRepository;
beforeEach(async () => {
  port = 0;
  for (const address of addresses) await serve(address, (...asked) => files(address)(...asked));
  repository = new RrdpRepository({
    dir: mkdtempSync(join(root, 'repository-')),
    notificationUri: `https://${name}:${port}/rrdp/notification.xml`,
  });
  publish('a').publish('b');
  repository.touch(hourAgo);
  dirs.clear();
});
afterEach(() => {
  for (const server of servers) server.close().closeAllConnections();
  servers = [];
});

/** The directory of an address that does not serve the newest content. */
const dirs = new Map<string, string>();

const files =
  (address: string): RequestListener =>
  ({ url = '' }, response) => {
    const dir = dirs.get(address) ?? repository.dir;
    const path = join(dir, url.replace('/rrdp/', ''));
    if (!existsSync(path)) return void response.writeHead(404).end();
    response.setHeader('last-modified', statSync(path).mtime.toUTCString());
    response.end(readFileSync(path));
  };

async function serve(address: string, listener: RequestListener, pair = certificates.good) {
  const { certificate: cert, key } = pair;
  const server = createServer({ cert, key: key.reveal() }, listener);
  await once(server.listen(port, address), 'listening');
  port = (server.address() as AddressInfo).port;
  servers.push(server);
}

async function replaceThird(listener: RequestListener | null, pair = certificates.good) {
  const server = servers.pop();
  server?.closeAllConnections();
  await new Promise((resolve) => server?.close(resolve));
  if (listener !== null) await serve(third, listener, pair);
}

function publish(content: string) {
  repository.publish(`rsync://${name}/repo/${content}.roa`, content).commit();
  return { publish };
}

function leaveBehind(address: string): void {
  const dir = mkdtempSync(join(root, 'old-'));
  cpSync(repository.dir, dir, { recursive: true, preserveTimestamps: true });
  dirs.set(address, dir);
}

const run = async (target = {}, found = addresses, ofRsync = [first]) =>
  probe(
    {
      uri: repository.notificationUri,
      trust: await trustedCas(tlsCa.certificate),
      ...target,
    },
    async (asked) => (asked === name ? found : ofRsync),
  );

const problemsOf = ({ addresses: all }: Awaited<ReturnType<typeof run>>) =>
  all.map(({ problems }) => problems);

test.each([
  ['within the origin is followed', '/rrdp/notification.xml?moved', []],
  ['to another origin is not', 'https://other.example.net/', [expect.stringContaining('301')]],
])('a redirect %s', async (_what, location, problems) => {
  await replaceThird((request, response) => {
    if (request.url === '/rrdp/notification.xml') response.writeHead(301, { location }).end();
    else
      files(third)(Object.assign(request, { url: request.url?.replace('?moved', '') }), response);
  });
  expect(problemsOf(await run())[2]).toEqual(problems);
});

test('it says if it has checked no content', async () => {
  expect(probeText(await run())).toContain('! whether the content has expired is not checked');
});

test('a missing address family is a note, and no problem', async () => {
  const aboutRecords = ({ notes }: Awaited<ReturnType<typeof run>>) =>
    notes.filter((note) => note.includes(' record '));
  const result = await run();
  expect(result.ok).toBe(true);
  expect(aboutRecords(result)).toEqual([expect.stringContaining(`no AAAA record for ${name}`)]);
  expect(aboutRecords(await run({}, ['::1']))).toEqual([expect.stringContaining('no A record')]);
  expect(aboutRecords(await run({}, [first, '::1']))).toEqual([]);
  expect(aboutRecords(await run({}, []))).toEqual([]);
});

test('equal and current addresses are well', async () => {
  const result = await run();
  expect(result).toMatchObject({ ok: true, problems: [] });
  expect(result.addresses).toHaveLength(3);
  for (const each of result.addresses) {
    expect(each).toMatchObject({ ok: true, session: repository.session, serial: 2, problems: [] });
    expect(each.certificate?.names).toEqual([name]);
    expect(each.ageSeconds).toBeGreaterThanOrEqual(3599);
    expect(each.ms?.total).toBeGreaterThanOrEqual(each.ms?.tls ?? Infinity);
  }
  expect(probeText(result)).toMatch(
    /^✓ all addresses serve the same .*\n\n {2}✓ {2}127\.0\.0\.1 {2}rrdp {2}serial 2 {2}60 min old/,
  );
});

test('an address that is behind is named, once it had time to follow', async () => {
  leaveBehind(third);
  publish('c');
  expect(await run()).toMatchObject({ ok: true });
  repository.touch(hourAgo);
  // The newest serial is young. The one that the address lacks is not.
  publish('d');
  const result = await run();
  expect(result.ok).toBe(false);
  expect(problemsOf(result)).toEqual([
    [],
    [],
    [expect.stringMatching(/^it is behind since .*: it serves serial 2, and 127.0.0.1 serves 4$/)],
  ]);
  expect(probeText(result)).toContain('\n  ✗ 127.0.0.3 over rrdp: it is behind since');
});

test('an address with an old session is named', async () => {
  leaveBehind(second);
  repository.resetSession();
  publish('c');
  repository.touch(hourAgo + 600);
  expect(problemsOf(await run())).toEqual([
    [],
    [expect.stringMatching(/^it serves another session than 127.0.0.1, whose content is newer/)],
    [],
  ]);
});

test.each([
  ['expired', /^its certificate expired at /],
  ['ofOther', /^its certificate .* it is not for rrdp.example.net, but for www.example.net$/],
] as const)('a certificate that clients refuse is a problem: %s', async (which, problem) => {
  await replaceThird(files(third), certificates[which]);
  const result = await run();
  expect(problemsOf(result)).toEqual([[], [], [expect.stringMatching(problem)]]);
  expect(result.addresses[2]).toMatchObject({ ok: false, serial: 2 });
});

test('certificates of an unknown authority are a problem', async () => {
  const problem = expect.stringMatching(/^its certificate ends at "Try", which .* not know/);
  const result = await run({ trust: await trustedCas() });
  expect(problemsOf(result)).toEqual([[problem], [problem], [problem]]);
});

const html: RequestListener = (_, response) =>
  void response.setHeader('content-type', 'text/html').end('<html><p>Welcome</p></html>');
const withoutSnapshot: RequestListener = (asked, response) =>
  asked.url?.endsWith('notification.xml')
    ? files(third)(asked, response)
    : void response.writeHead(404).end();
const old: RequestListener = (asked, response) => {
  response.setHeader('age', '4000');
  files(third)(asked, response);
};

test.each([
  ['no server', null, /ECONNREFUSED/],
  ['a web page', html, /^no valid notification \(text\/html\): /],
  ['no snapshot', withoutSnapshot, /^HTTP status 404 for the snapshot$/],
  ['a failure', (_, response) => void response.writeHead(503).end(), /^HTTP status 503/],
  ['an old copy of a cache', old, /^a cache answers with a copy that is 4000 s old/],
] as [string, RequestListener | null, RegExp][])(
  '%s is a problem',
  async (_, listener, problem) => {
    await replaceThird(listener);
    const result = await run();
    expect(result.ok).toBe(false);
    expect(problemsOf(result)).toEqual([[], [], [expect.stringMatching(problem)]]);
  },
);

test('a long time for shared caches is noted', async () => {
  await replaceThird((asked, response) => {
    response.setHeader('cache-control', 'max-age=60, s-maxage=3600');
    files(third)(asked, response);
  });
  expect((await run()).addresses[2]?.notes).toEqual([expect.stringContaining('for 3600 s')]);
});

test('an old compressed copy in a cache is found', async () => {
  leaveBehind(third);
  publish('c');
  repository.touch(hourAgo + 600);
  await replaceThird((asked, response) => {
    if (!asked.headers['accept-encoding']?.includes('gzip')) return files(first)(asked, response);
    const copy = readFileSync(join(dirs.get(third) ?? '', 'notification.xml'));
    response.setHeader('content-encoding', 'gzip').end(gzipSync(copy));
  });
  expect(problemsOf(await run())[2]).toContainEqual(expect.stringMatching(/^it is behind/));
});

test('an address that stays silent ends with the probe', async () => {
  await replaceThird(() => undefined);
  const client = { trust: await trustedCas(), stop: AbortSignal.timeout(200) };
  const asked = { url: repository.notificationUri, method: 'GET' } as const;
  await expect(fetchFrom(third, asked, client, async () => null)).rejects.toThrow(
    /^no complete answer after \d+ ms$/,
  );
});

test('a node suspects NAT only if an address that is no node gives no answer', async () => {
  const natNotes = async (nodes: readonly string[]) =>
    (await run({ nodes: nodes.map(parseIp) })).notes.filter((note) => note.includes('NAT'));
  expect(await natNotes(['10.0.0.1'])).toEqual([]);
  await replaceThird((asked) => asked.socket.destroy());
  expect(await natNotes(['10.0.0.1'])).toEqual([expect.stringContaining(` ${third} to your`)]);
  expect([await natNotes(addresses), await natNotes([])]).toEqual([[], []]);
});

test('a node that DNS forgot is named, but not behind a balancer', async () => {
  const nodes = addresses.map(parseIp);
  expect(await run({ nodes }, [first, second])).toMatchObject({
    ok: false,
    problems: [`DNS does not point to 127.0.0.3: add this node's address to ${name}`],
  });
  expect(await run({ nodes: ['10.0.0.1'].map(parseIp) })).toMatchObject({ ok: true });
  expect(await run({}, [])).toMatchObject({ ok: false });
});

test('behind a service address, each node is checked, too', async () => {
  const target = { nodes: [second, third], serviceAddresses: [first] };
  expect(await run(target, [first])).toMatchObject({ ok: true });
  await replaceThird(null);
  expect(problemsOf(await run(target, [first]))).toEqual([
    [],
    [],
    [expect.stringContaining('ECONNREFUSED')],
  ]);
});

describe('over rsync', () => {
  const rsyncName = 'rsync.example.net';
  const fresh = manifest('20990102000000Z');
  const older = Buffer.from(
    fresh.toString('latin1').replace('20260101000000Z', '20250101000000Z'),
    'latin1',
  );
  let daemon: ChildProcess;
  let dir = '';
  let rsyncPort = 0;

  beforeAll(async () => {
    dir = mkdtempSync(join(root, 'rsync-'));
    const config = join(root, 'rsyncd.conf');
    const lines = [
      'use chroot = no',
      ...(isRoot ? ['uid = root', 'gid = root'] : []),
      '[repo]',
      `path = ${dir}`,
    ];
    writeFileSync(config, lines.join('\n'));
    const free = createTcpServer().listen(0, first);
    await once(free, 'listening');
    rsyncPort = (free.address() as AddressInfo).port;
    await new Promise((resolve) => free.close(resolve));
    const at = [`--address=${first}`, `--port=${rsyncPort}`, `--config=${config}`];
    daemon = spawn('rsync', ['--daemon', '--no-detach', ...at], { stdio: 'ignore' });
    while (!(await tcpAnswers(rsyncPort))) await sleep(50);
  });
  afterAll(async () => {
    daemon.kill();
    await once(daemon, 'exit');
  });

  const publishManifest = (content: Buffer) =>
    repository.publish(`rsync://${rsyncName}:${rsyncPort}/repo/a.mft`, content).commit();

  const rsyncProblems = (result: Awaited<ReturnType<typeof run>>) =>
    result.addresses.filter(({ transport }) => transport === 'rsync').map((each) => each.problems);

  test('the same manifest as over RRDP is well', async () => {
    publishManifest(fresh);
    writeFileSync(join(dir, 'a.mft'), fresh);
    const result = await run();
    expect(result).toMatchObject({ ok: true, validUntil: '2099-01-02T00:00:00.000Z' });
    expect(rsyncProblems(result)).toEqual([[]]);
    expect(probeText(result)).toMatch(/✓ {2}127\.0\.0\.1 {2}rsync .* all \d+ ms\n/);
  });

  test.each([
    ['RSYNC_PROXY', () => `${first}:${rsyncPort}`],
    ['RSYNC_CONNECT_PROG', () => 'false'],
  ])('it connects directly, whatever %s says', async (variable, value) => {
    publishManifest(fresh);
    writeFileSync(join(dir, 'a.mft'), fresh);
    process.env[variable] = value();
    const result = await run().finally(() => delete process.env[variable]);
    expect(rsyncProblems(result)).toEqual([[]]);
  });

  test('an older manifest, none, and a silent address are problems', async () => {
    publishManifest(fresh);
    writeFileSync(join(dir, 'a.mft'), older);
    const result = await run({}, addresses, [first, second]);
    expect(result.ok).toBe(false);
    expect(rsyncProblems(result)).toEqual([
      [expect.stringMatching(/^it is behind: .*a.mft is of 2025-01-01T.*, and over RRDP of 2026/)],
      [expect.stringContaining('Connection refused')],
    ]);
    rmSync(join(dir, 'a.mft'));
    expect(rsyncProblems(await run())).toEqual([[expect.stringContaining('No such file')]]);
  });

  test('is asked also if no address answers over RRDP', async () => {
    const rsync = `rsync://${rsyncName}:${rsyncPort}`;
    await replaceThird(null);
    const result = await run({ rsync }, [third]);
    expect(result.addresses.map(({ ok }) => ok)).toEqual([false, true]);
  });

  test('expired manifests are a problem', async () => {
    publishManifest(manifest('20260102000000Z'));
    writeFileSync(join(dir, 'a.mft'), manifest('20260102000000Z'));
    expect(await run()).toMatchObject({
      ok: false,
      problems: [expect.stringContaining('all manifests have expired')],
    });
  });
});

async function tcpAnswers(port: number): Promise<boolean> {
  const socket = connect(port, first);
  const answers = once(socket, 'data').then(
    () => true,
    () => false,
  );
  return answers.finally(() => socket.destroy());
}
