import { execFileSync, spawn } from 'node:child_process';
import { scryptSync } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { request } from 'node:http';
import { createServer, type Server } from 'node:https';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, beforeEach, expect, jest, test } from '@jest/globals';
import { minuteMs, oneAtATime, usualSettings } from '@krillmanager/core';
import { freePorts } from '@krillmanager/testkit/free-ports';
import { eventually } from '@krillmanager/testkit/until';
import { opensslCertificates } from '@krillmanager/tls/certificates/openssl-certificates';
import { parse } from 'yaml';
import { addresses, formedWorld } from './crash-scenarios.ts';
import { krillmanager } from './run-command.ts';
import { withRealKrill } from './with-real-krill.ts';

jest.setTimeout(5 * minuteMs);

const page = readFileSync('docs/roas-in-ci.md', 'utf8');
const pipeline = parse(/```yaml\n(.*?)```/s.exec(page)?.[1] ?? '');
const ca = 'benchmark-0';
const header = 'ca,asn,prefix,max_length,comment';
const hosts = Array.from({ length: 20 }, (_, at) => `${ca},64496,10.0.0.${at}/32,32,`);
/** Jest's temporary directory is closed to other users. */
const home = mkdtempSync('/tmp/roas-in-ci-');
const nobody = process.getuid?.() === 0 && { uid: 65_534, gid: 65_534 };

let real: Awaited<ReturnType<typeof withRealKrill>>;
let front: Server;
let url: string;
let requests: string[];
/** The front answers 404 for these, as a Krill without our patches does. */
let unknownPaths: RegExp | null;

/** Runs shell lines as a user without root, who has only what npm has installed. */
async function shell(lines: string, variables: Readonly<Record<string, string>> = {}) {
  const env = {
    PATH: `${home}/prefix/bin:${dirname(process.execPath)}:/usr/bin:/bin`,
    KRILL_CLI_SERVER: url,
    KRILL_HTTPS_ROOT_CERTS: `${home}/tls-ca.pem`,
    ...variables,
  };
  const child = spawn('bash', ['-ec', lines], { ...nobody, env, cwd: `${home}/work` });
  child.stdin.end();
  const [stdout, stderr, [code]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'exit'),
  ]);
  return { code, stdout, stderr };
}

const ci = { KRILL_CLI_USER: 'ci', KRILL_CLI_PASSWORD: 'password of ci' };
const admin = { KRILL_CLI_TOKEN: 't' };
const job = (name: string) =>
  shell(pipeline[name].script.join('\n'), {
    CHECK_PASSWORD: 'password of ci-check',
    APPLY_PASSWORD: ci.KRILL_CLI_PASSWORD,
    CI_COMMIT_AUTHOR: 'Bob <bob@example.net>',
    CI_COMMIT_SHORT_SHA: '1f3a9c2e',
    CI_COMMIT_MESSAGE: 'CHG-4711 Add hosts\n\nSee merge request !7',
  });
const apply = (rows: readonly string[], options: string, login: Record<string, string> = ci) => {
  writeFileSync(`${home}/input`, [header, ...rows].join('\n'));
  return shell(`krillmanager roas apply - ${options} <../input`, login);
};
const failure = (code: number, message: RegExp) => ({
  code,
  stderr: expect.stringMatching(message),
});

function userOf(name: string, role: string) {
  const hash = (secret: string | Buffer, salt: string) =>
    scryptSync(secret, salt, 32, { N: 2 ** 13 });
  const hashed = hash(hash(`password of ${name}`, `krill-lagosta-${name}`), 'salt');
  return { role, password_hash: hashed.toString('hex'), salt: Buffer.from('salt').toString('hex') };
}

/** Stands for NGINX: it serves what krillsync has published, and forwards the rest to Krill. */
async function startFront(port: number, krillPort: number): Promise<Server> {
  const certificates = opensslCertificates();
  const issuer = await certificates.issueCa('front', 1);
  const { certificate, key } = await certificates.server(issuer, ['localhost'], 1);
  writeFileSync(`${home}/tls-ca.pem`, issuer.certificate);
  const inTurn = oneAtATime();
  const server = createServer({ cert: certificate, key: key.reveal() }, async (asked, answer) => {
    const { url: path = '', method, headers } = asked;
    requests.push(`${method} ${path}${headers.authorization ? ' with a login' : ''}`);
    if (unknownPaths?.test(path)) return void answer.writeHead(404).end();
    if (path.startsWith('/rrdp/')) {
      if (path.endsWith('notification.xml')) await inTurn(real.sync);
      return void answer.end(await readFile(join(real.publish, path)));
    }
    const upstream = { host: '127.0.0.1', port: krillPort, path, method, headers };
    asked.pipe(request(upstream, (got) => got.pipe(answer.writeHead(got.statusCode ?? 502))));
  });
  await once(server.listen(port, 'localhost'), 'listening');
  return server;
}

/** The pipeline's own line, with a repository of the working tree. */
function installClient(): void {
  const repository = `${home}/krillmanager.git`;
  const git = (...argv: string[]) =>
    execFileSync('git', [`--git-dir=${repository}`, '--work-tree=.', ...argv]);
  execFileSync('git', ['init', '--quiet', '--bare', repository]);
  git('add', '--all');
  git('-c', 'user.name=test', '-c', 'user.email=test@example.net', 'commit', '--message=tree');
  execFileSync('bash', ['-ec', pipeline.default.before_script.join('\n')], {
    env: {
      ...process.env,
      NODE_OPTIONS: '',
      KRILLMANAGER_GIT: `file://${repository}`,
      npm_config_prefix: `${home}/prefix`,
    },
  });
}

beforeAll(async () => {
  chmodSync(home, 0o755);
  mkdirSync(`${home}/work`);
  chmodSync(`${home}/work`, 0o777);
  installClient();
  const [port = 0, krillPort = 0] = await freePorts(2);
  url = `https://localhost:${port}`;
  // Otherwise Krill certifies no URI with "localhost".
  process.env['KRILL_TEST'] = 'true';
  const reading = ['login', 'ca-list', 'ca-read', 'routes-read', 'routes-analysis', 'aspas-read'];
  real = await withRealKrill(
    2,
    1,
    {
      domains: { krill: 'localhost', rrdp: 'localhost', rsync: 'localhost' },
      uris: { ...usualSettings.uris, rrdpPort: port },
    },
    {
      port: krillPort,
      https_mode: 'disable',
      auth_type: 'config-file',
      auth_users: { ci: userOf('ci', 'roas'), 'ci-check': userOf('ci-check', 'readonly') },
      auth_roles: {
        admin: { permissions: ['any'] },
        readonly: { permissions: reading },
        roas: { permissions: [...reading, 'routes-update', 'aspas-update'], cas: [ca, 'testbed'] },
      },
    },
  );
  front = await startFront(port, krillPort);
  await eventually(
    real.api.repositoryStats,
    ({ publishers }) => [ca, 'benchmark-1'].every((name) => publishers[name]?.objects === 3),
    minuteMs,
  );
});
beforeEach(() => {
  [requests, unknownPaths] = [[], null];
});
afterAll(async () => {
  front?.close().closeAllConnections();
  await real?.krill.stop();
  rmSync(home, { recursive: true });
});

test("the manual's pipeline checks a change, applies it, and leaves its record", async () => {
  const exports = page.match(/^krillmanager \w+ export .*/gm) ?? [];
  expect(await shell(exports.join('\n'), ci)).toEqual({ code: 0, stdout: '', stderr: '' });
  // The login does not see the other CA.
  expect(readFileSync(`${home}/work/roas.csv`, 'utf8')).toBe(
    `${header}\n${ca},64512,10.0.0.0/24,24,\n`,
  );
  expect(await job('drift')).toMatchObject({ code: 0 });
  writeFileSync(`${home}/work/roas.csv`, [header, ...hosts].join('\n'));
  writeFileSync(`${home}/work/aspas.csv`, 'testbed,64496,64500\n', { flag: 'a' });
  expect(await job('drift')).toMatchObject({ code: 6 });
  const checked = await job('check');
  expect(checked).toMatchObject({ code: 0, stdout: expect.stringContaining('20 to add') });
  expect(checked.stdout).toMatch(/not checked: Krill has no BGP data.*\+ AS64496 => AS64500/s);
  const applied = await job('apply');
  expect(applied.stdout).toMatch(/20 to add.*RRDP serves these ROAs.*RRDP serves these ASPAs/s);
  expect(applied.code).toBe(0);
  expect(await job('drift')).toMatchObject({ code: 0 });
  const record = 'ci: Bob <bob@example.net>, 1f3a9c2e, CHG-4711 Add hosts See merge request !7';
  expect((await shell('krillmanager roas history 10.0.0.7', ci)).stdout).toContain(
    `CA ${ca}  ${record}\n  + 10.0.0.7/32 => 64496\n  - 10.0.0.0/24 => 64512\n`,
  );
  expect(requests.filter((line) => /rrdp.*login/.test(line))).toEqual([]);
});

test('a long message keeps its beginning and its end, and the client tells its version', async () => {
  const message = `Subject-${'x'.repeat(600)}-CHG-9999`;
  await apply([...hosts, `${ca},99,10.0.0.99/32,32,`], `--yes --message ${message}`);
  await apply(hosts, '--yes');
  const { stdout } = await shell('krillmanager roas history AS99; krillmanager --version', ci);
  expect(stdout).toMatch(/ci: Subject-x+…x+-CHG-9999\n.*without a release/s);
});

test('the history is the same as on a node, also with a comment that looks like a ROA', async () => {
  await apply([...hosts, `${ca},7,10.0.0.128/25,26,was 10.0.0.0/8 => 1`], '--yes', admin);
  await apply([...hosts, `${ca},8,10.0.0.128/25,,a  REMOVE:`], '--yes');
  await apply(hosts, '--yes');
  const [ip] = addresses(1);
  const { replace } = real;
  const onNode = await krillmanager(await formedWorld(1), ip, 'roas history --json', { replace });
  const { stdout } = await shell('krillmanager roas history --json', admin);
  expect(JSON.parse(stdout)).toEqual(onNode.json);
  expect(onNode.json.changes.at(-3)).toMatchObject({ login: 'admin-token', author: null });
});

test('only an administrator can name an author', async () => {
  const update = JSON.stringify({ added: [{ asn: 9, prefix: '2001:db8::/32' }], removed: [] });
  const curl = 'curl -fsS --cacert "$KRILL_HTTPS_ROOT_CERTS"';
  const { stdout } = await shell(
    `token=$(${curl} -X POST -u "ci:$KRILL_CLI_PASSWORD" ${url}/auth/login | grep -oP '"token": ?"\\K[^"]+')
     ${curl} --oauth2-bearer "$token" -H 'Krill-Author: alice' -d '${update}' ${url}/api/v1/cas/testbed/routes
     krillmanager roas history AS9 --json --token-file <(echo "$token")`,
    ci,
  );
  expect(JSON.parse(stdout).changes).toMatchObject([{ login: 'ci', author: 'ci' }]);
});

test.each([
  [
    'a wrong password',
    { ...ci, KRILL_CLI_PASSWORD: 'x' },
    1,
    /refuses the user ci, or the password/,
  ],
  ['a wrong token', { KRILL_CLI_TOKEN: 'x' }, 1, /refuses the token/],
  ['no login', {}, 2, /no login.*KRILL_CLI_USER/s],
  ['no server', { ...ci, KRILL_CLI_SERVER: '' }, 2, /no node.*--server/s],
])('%s is an error that says so', async (_, variables, code, message) => {
  expect(await shell('krillmanager roas export', variables)).toMatchObject(failure(code, message));
});

test('an unknown TLS CA gets no password', async () => {
  const variables = { ...ci, KRILL_HTTPS_ROOT_CERTS: '', NODE_TLS_REJECT_UNAUTHORIZED: '0' };
  expect(await shell('krillmanager roas export', variables)).toMatchObject(
    failure(1, /not trusted.*--ca-file/s),
  );
  expect(requests).toEqual([]);
  expect((await shell('krillmanager roas export --ca-file ../tls-ca.pem', variables)).code).toBe(0);
});

test('a login changes nothing beyond its role, and an empty input nothing at all', async () => {
  expect(await apply(['benchmark-1,1,10.0.1.0/24,,'], '--yes')).toMatchObject(
    failure(2, /no CA benchmark-1.*role/),
  );
  const reader = { KRILL_CLI_USER: 'ci-check', KRILL_CLI_PASSWORD: 'password of ci-check' };
  expect(await apply(hosts.slice(1), '--yes', reader)).toMatchObject(
    failure(1, /may not change CA.*role/s),
  );
  expect(await shell('true | krillmanager roas apply - --yes', ci)).toMatchObject(
    failure(2, /standard input is empty/),
  );
});

test('a Krill without the patches takes no message, and is never asked for a large list', async () => {
  const large = Array.from({ length: 1001 }, (_, n) => `testbed,1,2001:db8:${n + 1000}::/48,48,`);
  const patchedPaths = /annotations|routes\/configured/;
  unknownPaths = patchedPaths;
  expect(await apply(hosts.slice(1), '--yes --message x')).toMatchObject(
    failure(2, /--message needs a Krill with the patch "authors"/),
  );
  expect(await apply(hosts.slice(1), '--yes')).toMatchObject({ code: 0 });
  expect(await apply(large, '--yes')).toMatchObject(failure(1, /would have 1001 ROAs/));
  expect(requests.filter((line) => line.includes('history'))).toEqual([]);
  unknownPaths = null;
  expect(await apply(large, '--yes')).toMatchObject({ code: 0 });
  for (unknownPaths of [patchedPaths, new RegExp(`${patchedPaths.source}|repo/status`)]) {
    requests = [];
    expect(await shell('krillmanager roas export', ci)).toMatchObject(
      failure(1, /CA testbed has 1001 ROAs/),
    );
    expect(requests.filter((line) => line.includes('testbed/routes '))).toEqual([]);
  }
});

test('a large removal needs --allow-removal, and somebody on a node for its hold', async () => {
  const few = ['testbed,1,2001:db8:1000::/48,48,'];
  expect(await apply(few, '--yes')).toMatchObject(failure(3, /--allow-removal/));
  expect(await apply(few, '--yes --allow-removal')).toMatchObject(
    failure(5, /cannot accept a hold. Root on any node can: "krillmanager accept"/),
  );
  writeFileSync(`${real.publish}/state/accepted.json`, JSON.stringify(await real.served.held()));
  expect(await apply(few, '--yes')).toMatchObject({ code: 0, stdout: 'Nothing to do.\n' });
});
