import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, beforeEach, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import {
  admin,
  type ClientStage,
  ca,
  ci,
  failure,
  header,
  startClientStage,
} from './client-stage.ts';
import { addresses, formedWorld } from './crash-scenarios.ts';
import { krillmanager } from './run-command.ts';

jest.setTimeout(5 * minuteMs);

const hosts = Array.from({ length: 20 }, (_, at) => `${ca},64496,10.0.0.${at}/32,32,`);
let stage: ClientStage;

const shell: ClientStage['shell'] = (lines, variables) => stage.shell(lines, variables);
let inputCount = 0;
function apply(rows: readonly string[], options: string, login: Record<string, string> = ci) {
  inputCount += 1;
  writeFileSync(`${stage.home}/input-${inputCount}`, [header, ...rows].join('\n'));
  return shell(`krillmanager roas apply - ${options} <../input-${inputCount}`, login);
}
const changes = () =>
  stage.front.requests.filter((line) => line.startsWith(`POST /api/v1/cas/${ca}/routes `));

beforeAll(async () => {
  stage = await startClientStage();
  await apply(hosts, '--yes');
});
beforeEach(() => stage.resetFront());
afterAll(() => stage?.stop());

test('the client has a help, and sends no login to RRDP', async () => {
  expect(await shell('krillmanager --help')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/roas.*aspas.*pipeline/s),
  });
  expect(await apply(hosts, '--yes')).toMatchObject({ code: 0 });
  const downloads = stage.front.requests.filter((line) => line.includes('/rrdp/'));
  expect(downloads.join()).toMatch(/^(?!.*login).*snapshot/);
});

test.each([
  ['before Krill has it', 'lose-request', 2],
  ['after Krill has made it', 'lose-answer', 1],
] as const)('a change that is lost %s is planned again, and made once', async (_, fate, calls) => {
  stage.front.once(/^GET .*routes\/configured/, async () => 'lose-answer');
  stage.front.once(/^POST .*\/routes$/, async () => fate);
  const { code, stdout } = await apply([...hosts, `${ca},77,10.0.0.77/32,32,`], '--yes');
  expect([code, stdout]).toEqual([0, expect.stringContaining('RRDP serves these ROAs')]);
  expect(changes()).toHaveLength(calls);
  await apply(hosts, '--yes');
});

test.each([
  ['just before its change', /^POST .*\/routes$/],
  ['while it waits for RRDP', /^GET .*notification/],
])('a job that is overtaken %s says so, and leaves the other change', async (_, moment) => {
  const [mine, theirs] = [`${ca},1,10.0.0.77/32,32,`, `${ca},2,10.0.0.77/32,32,`];
  const overtake = () =>
    stage.front.once(moment, async () => void (await apply([...hosts.slice(1), theirs], '--yes')));
  if (moment.source.includes('POST')) overtake();
  else stage.front.once(/^POST .*\/routes$/, async () => void overtake());
  const { code, stderr } = await apply([...hosts.slice(1), mine], '--yes');
  expect([code, stderr]).toEqual([
    5,
    expect.stringContaining('somebody else has changed the ROAs'),
  ]);
  expect(stderr).not.toMatch(/[{}]|held/);
  expect((await shell('krillmanager roas export', ci)).stdout).toContain(theirs);
  await apply(hosts, '--yes');
});

test('a misspelt CA is refused if the login can tell, and named if not', async () => {
  const rows = [...hosts.slice(1), hosts[0]?.replace('bench', 'bnech') ?? ''];
  expect(await apply(rows, `--dry-run --ca ${ca}`, admin)).toMatchObject(
    failure(2, /line 21: Krill has no CA bnech/),
  );
  expect((await apply(rows, '--dry-run', { ...ci, KRILL_CLI_MY_CA: ca })).stdout).toContain(
    '! Skipped for CA bnechmark-0: one line (21)',
  );
});

test('a certificate without a host name is trusted only if it is the very one that was given', async () => {
  const make = (name: string, ...options: string[]) => {
    const [pem, key] = [`${stage.home}/${name}.pem`, `${stage.home}/${name}.key`];
    const request = ['req', '-x509', '-newkey', 'ed25519', '-nodes', '-subj', `/CN=${name}`];
    execFileSync('openssl', [...request, '-out', pem, '-keyout', key, ...options], {
      stdio: 'pipe',
    });
    return { pem, key };
  };
  const issuer = make('issuer');
  const [own, issued] = [make('own'), make('issued', '-CA', issuer.pem, '-CAkey', issuer.key)];
  for (const [served, given, message] of [
    [own, own, /refuses the user/],
    [own, issuer, /not trusted/],
    [issued, issuer, /not trusted/],
  ] as const) {
    const tls = { cert: readFileSync(served.pem), key: readFileSync(served.key) };
    await using server = createServer(tls, (_, answer) => answer.writeHead(401).end());
    await once(server.listen(0, 'localhost'), 'listening');
    const url = `https://localhost:${(server.address() as AddressInfo).port}`;
    expect(
      await shell(`krillmanager roas export --server ${url} --ca-file ${given.pem}`, ci),
    ).toMatchObject(failure(1, message));
  }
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
  const { replace } = stage.real;
  const onNode = await krillmanager(await formedWorld(1), ip, 'roas history --json', { replace });
  const { stdout } = await shell('krillmanager roas history --json', admin);
  expect(JSON.parse(stdout)).toEqual(onNode.json);
  expect(onNode.json.changes.at(-3)).toMatchObject({ login: 'admin-token', author: null });
});

test('only an administrator can name an author', async () => {
  const update = JSON.stringify({ added: [{ asn: 9, prefix: '2001:db8::/32' }], removed: [] });
  const curl = 'curl -fsS --cacert "$KRILL_HTTPS_ROOT_CERTS"';
  const { stdout } = await shell(
    `token=$(${curl} -X POST -u "ci:$KRILL_CLI_PASSWORD" ${stage.url}/auth/login | grep -oP '"token": ?"\\K[^"]+')
     ${curl} --oauth2-bearer "$token" -H 'Krill-Author: alice' -d '${update}' ${stage.url}/api/v1/cas/testbed/routes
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
  expect(stage.front.requests).toEqual([]);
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
  stage.front.unknownPaths = patchedPaths;
  expect(await apply(hosts.slice(1), '--yes --message x')).toMatchObject(
    failure(2, /--message needs a Krill with the patch "authors"/),
  );
  expect(await apply(hosts.slice(1), '--yes')).toMatchObject({ code: 0 });
  expect(await apply(large, '--yes')).toMatchObject(failure(1, /would have 1001 ROAs/));
  expect(stage.front.requests.filter((line) => line.includes('history'))).toEqual([]);
  stage.front.unknownPaths = null;
  expect(await apply(large, '--yes')).toMatchObject({ code: 0 });
  for (const paths of [patchedPaths, new RegExp(`${patchedPaths.source}|repo/status`)]) {
    stage.resetFront();
    stage.front.unknownPaths = paths;
    expect(await shell('krillmanager roas export', ci)).toMatchObject(
      failure(1, /CA testbed has 1001 ROAs/),
    );
    expect(stage.front.requests.filter((line) => line.includes('testbed/routes '))).toEqual([]);
  }
});

test('a large removal needs --allow-removal, and somebody on a node for its hold', async () => {
  const few = ['testbed,1,2001:db8:1000::/48,48,'];
  expect(await apply(few, '--yes')).toMatchObject(failure(3, /--allow-removal/));
  expect(await apply(few, '--yes --allow-removal')).toMatchObject(
    failure(5, /cannot accept a hold. Root on any node can: "krillmanager accept"/),
  );
  writeFileSync(
    `${stage.real.publish}/state/accepted.json`,
    JSON.stringify(await stage.real.served.held()),
  );
  expect(await apply(few, '--yes')).toMatchObject({ code: 0, stdout: 'Nothing to do.\n' });
});
