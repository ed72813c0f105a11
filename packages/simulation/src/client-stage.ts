// A real Krill with the manual's logins, behind TLS, and the client as npm installs it for a user without root.
import { execFileSync, spawn } from 'node:child_process';
import { scryptSync } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { request } from 'node:http';
import { createServer } from 'node:https';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect } from '@jest/globals';
import { minuteMs, oneAtATime, usualSettings } from '@krillmanager/core';
import { freePorts } from '@krillmanager/testkit/free-ports';
import { eventually } from '@krillmanager/testkit/until';
import { opensslCertificates } from '@krillmanager/tls/certificates/openssl-certificates';
import { parse } from 'yaml';
import { withRealKrill } from './with-real-krill.ts';

export const page = readFileSync('docs/roas-in-ci.md', 'utf8');
export const [gitlab, github] = Array.from(page.matchAll(/```yaml\n(.*?)```/gs), ([, yaml = '']) =>
  parse(yaml),
);
export const ca = 'benchmark-0';
export const header = 'ca,asn,prefix,max_length,comment';
export const ci = { KRILL_CLI_USER: 'ci', KRILL_CLI_PASSWORD: 'password of ci' };
export const admin = { KRILL_CLI_TOKEN: 't' };

export const failure = (code: number, message: RegExp) => ({
  code,
  stderr: expect.stringMatching(message),
});

const nobody = process.getuid?.() === 0 && { uid: 65_534, gid: 65_534 };

function userOf(name: string, role: string) {
  const hash = (secret: string | Buffer, salt: string) =>
    scryptSync(secret, salt, 32, { N: 2 ** 13 });
  const hashed = hash(hash(`password of ${name}`, `krill-lagosta-${name}`), 'salt');
  return { role, password_hash: hashed.toString('hex'), salt: Buffer.from('salt').toString('hex') };
}

type RealKrill = Awaited<ReturnType<typeof withRealKrill>>;
/** Runs before a request is passed on, and may lose it as a failover does. */
type Interception = () => Promise<'lose-request' | 'lose-answer' | undefined>;

/** Stands for NGINX: it serves what krillsync has published, and forwards the rest to Krill. */
async function startFront(real: RealKrill, home: string, port: number, krillPort: number) {
  const certificates = opensslCertificates();
  const issuer = await certificates.issueCa('front', 1);
  const { certificate, key } = await certificates.server(issuer, ['localhost'], 1);
  writeFileSync(`${home}/tls-ca.pem`, issuer.certificate);
  const inTurn = oneAtATime();
  const interceptions = new Map<RegExp, Interception>();
  const front = {
    requests: [] as string[],
    /** The front answers 404 for these, as a Krill without our patches does. */
    unknownPaths: null as RegExp | null,
    /** @param line matches "METHOD PATH" */
    once: (line: RegExp, interception: Interception) => void interceptions.set(line, interception),
  };
  const server = createServer({ cert: certificate, key: key.reveal() }, async (asked, answer) => {
    const { url: path = '', method, headers } = asked;
    front.requests.push(`${method} ${path}${headers.authorization ? ' with a login' : ''}`);
    const [line, interception] =
      [...interceptions].find(([each]) => each.test(`${method} ${path}`)) ?? [];
    if (line) interceptions.delete(line);
    const fate = await interception?.();
    if (fate === 'lose-request') return void asked.socket.destroy();
    if (front.unknownPaths?.test(path)) return void answer.writeHead(404).end();
    if (path.startsWith('/rrdp/')) {
      if (path.endsWith('notification.xml')) await inTurn(real.sync);
      return void answer.end(await readFile(join(real.publish, path)));
    }
    const upstream = request(
      { host: '127.0.0.1', port: krillPort, path, method, headers },
      (got) => {
        if (fate !== 'lose-answer') return void got.pipe(answer.writeHead(got.statusCode ?? 502));
        got.resume();
        answer.writeHead(502).end('The outcome is unknown');
      },
    );
    asked.pipe(upstream);
  });
  await once(server.listen(port, 'localhost'), 'listening');
  return { front, server };
}

/** The pipeline's own line, with a repository of the working tree. */
function installClient(home: string): void {
  const repository = `${home}/krillmanager.git`;
  const git = (...argv: string[]) =>
    execFileSync('git', [`--git-dir=${repository}`, '--work-tree=.', ...argv]);
  execFileSync('git', ['init', '--quiet', '--bare', repository]);
  git('add', '--all');
  git('-c', 'user.name=test', '-c', 'user.email=test@example.net', 'commit', '--message=tree');
  execFileSync('bash', ['-ec', gitlab.default.before_script.join('\n')], {
    env: {
      ...process.env,
      NODE_OPTIONS: '',
      KRILLMANAGER_GIT: `file://${repository}`,
      npm_config_prefix: `${home}/prefix`,
    },
  });
}

export type ClientStage = Awaited<ReturnType<typeof startClientStage>>;

/** @param keys of krill.conf */
export async function startClientStage(keys: object = {}) {
  // Jest's temporary directory is closed to other users.
  const home = mkdtempSync('/tmp/roas-in-ci-');
  chmodSync(home, 0o755);
  mkdirSync(`${home}/work`);
  chmodSync(`${home}/work`, 0o777);
  installClient(home);
  const [port = 0, krillPort = 0] = await freePorts(2);
  const url = `https://localhost:${port}`;
  // Otherwise Krill certifies no URI with "localhost".
  process.env['KRILL_TEST'] = 'true';
  const reading = ['login', 'ca-list', 'ca-read', 'routes-read', 'routes-analysis', 'aspas-read'];
  const real = await withRealKrill(
    2,
    1,
    {
      domains: { krill: 'localhost', rrdp: 'localhost', rsync: 'localhost' },
      uris: { ...usualSettings.uris, rrdpPort: port },
    },
    {
      ...keys,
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
  const { front, server } = await startFront(real, home, port, krillPort);
  await eventually(
    real.api.repositoryStats,
    ({ publishers }) => [ca, 'benchmark-1'].every((name) => publishers[name]?.objects === 3),
    minuteMs,
  );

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
  return {
    home,
    url,
    real,
    front,
    shell,
    resetFront: () => void Object.assign(front, { requests: [], unknownPaths: null }),
    stop: async () => {
      server.close().closeAllConnections();
      await real.krill.stop();
      rmSync(home, { recursive: true });
    },
  };
}
