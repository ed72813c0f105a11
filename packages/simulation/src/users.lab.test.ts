/**
 * The real commands change the simulated cluster. A real supervisor and a real Krill then start on
 * the files that they have written. Requests go over TCP, because the socket knows this account.
 */

import { once } from 'node:events';
import { globSync } from 'node:fs';
import { cp, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { type AddressInfo, createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { type ClusterSettings, minuteMs, onVolume, rootOnly } from '@krillmanager/core';
import { ownAddresses } from '@krillmanager/host';
import { krillPathsBelow } from '@krillmanager/supervisor/paths';
import {
  type Killable,
  programs,
  runKrillc,
  startKillable,
} from '@krillmanager/supervisor/testing/killable';
import { useRealKrill } from '@krillmanager/supervisor/testing/local-krill';
import { tryKrill } from '@krillmanager/supervisor/trial/try-krill';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { eventually } from '@krillmanager/testkit/until';
import { addresses, freshWorld } from './crash-scenarios.ts';
import { initWith, krillmanager } from './run-command.ts';

jest.setTimeout(5 * minuteMs);

const [h1] = addresses(1);
const world = freshWorld({ nodes: 1 });
const root = temporaryDirectory();
const places = krillPathsBelow(root);
const testbed = { mode: 'testbed', cas: 2, roas: 1, bgp: false } as const;
const password = 'the first password';
let supervisor: Killable | undefined;
let port: number;
let [ca, otherCa] = ['', ''];

beforeAll(async () => {
  useRealKrill();
  const probe = createServer().listen(0, '127.0.0.1');
  await once(probe, 'listening');
  port = (probe.address() as AddressInfo).port;
  probe.close();
  for (const each of [places.data, ...[places.state, places.ends, places.socket].map(dirname)])
    await mkdir(each, { recursive: true });
  for (const each of [places.trustAnchor, join(root, 'bin')]) await mkdir(each);
  const script = `#!/bin/sh
    sed -i 's/^port = .*/port = ${port}/; s/^ip = .*/ip = "127.0.0.1"/' ${places.configuration}
    [ ! -e ${root}/clock ] || . ${root}/clock
    exec ${programs}/krill "$@"`;
  await writeFile(join(root, 'bin/krill'), script, { mode: 0o755 });
  await writeFile(places.sentinel, JSON.stringify({ id: 'cluster-1', epoch: 1 }));
  await writeFile(places.permit, '{"id":"1"}');
  await initWith(world, [h1], { krill: testbed });
  await restart();
  const { stdout } = await runKrillc(root, 'list');
  [ca = '', otherCa = ''] = stdout.match(/^benchmark.*$/gm)?.sort() ?? [];
}, 30 * minuteMs);

afterAll(() => supervisor?.kill());

const onTheVolume = (path: string) => world.at(h1).files.read(path);

async function restart(): Promise<void> {
  await supervisor?.kill();
  const settings = JSON.parse((await onTheVolume(onVolume.krillSettings)) ?? '');
  await writeFile(places.settings, JSON.stringify({ ...settings, nodes: ownAddresses() }));
  for (const [path, file] of [
    [onVolume.krillToken, places.token],
    [onVolume.krillSecrets, places.secrets],
    [onVolume.krillUsers, places.users],
  ] as const) {
    const content = await onTheVolume(path);
    if (content !== null) await writeFile(file, content);
  }
  const program = import.meta.resolve('@krillmanager/supervisor/testing/real-supervisor');
  supervisor = startKillable(root, [process.execPath, fileURLToPath(program), root, 'cluster-1']);
  const { said, reaches } = supervisor;
  await reaches(() => /Krill (is initialised|answers|is not started)/.test(said()));
  expect(said()).toMatch(/Krill (is initialised|answers)/);
  await eventually(
    () => call('', 'GET', '/health').catch(() => null),
    (answer) => answer?.status === 200,
    minuteMs,
  );
}

async function tryKrillOffline(settings: ClusterSettings, secrets: string) {
  const [work, kept] = [await mkdtemp(`${root}/work-`), await mkdtemp(`${root}/kept-`)];
  return tryKrill({ settings, secrets, isFirst: true }, { work, kept });
}

async function users(line: string): Promise<void> {
  await krillmanager(world, h1, `users ${line} --yes`, { replace: () => ({ tryKrillOffline }) });
  await restart();
}

async function add(line: string, secret = password): Promise<void> {
  await world.at(h1).local.write('/password', secret, rootOnly);
  await users(`add ${line} --password-file /password`);
}

async function call(authorization: string, method: string, path: string, body?: object) {
  const options = { host: '127.0.0.1', port, agent: false, rejectUnauthorized: false };
  const sent = request({ ...options, method, path, headers: { authorization } });
  const [answer] = await once(sent.end(body && JSON.stringify(body)), 'response');
  return { status: (answer as IncomingMessage).statusCode, body: await text(answer) };
}

/** @returns the header of its requests; null if Krill refuses */
async function logIn(name: string, secret = password): Promise<string | null> {
  const { status, body } = await call(`Basic ${btoa(`${name}:${secret}`)}`, 'POST', '/auth/login');
  return status === 200 ? `Bearer ${JSON.parse(body).token}` : null;
}

const api = async (login: string | null, method: string, path: string, body?: object) =>
  (await call(login ?? '', method, `/api/v1/${path}`, body)).status;
const isValid = async (login: string | null) => (await api(login, 'GET', 'authorized')) === 200;
const adminToken = async () => `Bearer ${await onTheVolume(onVolume.krillToken)}`;

test('the role for ROAs changes the ROAs and ASPAs of its CA, and nothing else', async () => {
  await add(`ci --role roas --ca ${ca}`);
  const ci = await logIn('ci');
  const { resources } = JSON.parse((await call(ci ?? '', 'GET', `/api/v1/cas/${ca}`)).body);
  const roas = { added: [{ asn: 64_500, prefix: resources.ipv4 }], removed: [] };
  expect(await api(ci, 'POST', `cas/${ca}/routes/analysis/dryrun`, roas)).toBe(200);
  expect(await api(ci, 'POST', `cas/${ca}/routes`, roas)).toBe(200);
  expect(await api(ci, 'POST', `cas/${ca}/aspas`, { add_or_replace: [], remove: [] })).toBe(200);
  const history = await call(ci ?? '', 'GET', `/api/v1/cas/${ca}/history/commands/100/0`);
  expect(JSON.parse(history.body).commands.at(-1).actor).toMatch(/^(user:)?ci$/);
  expect(JSON.parse((await call(ci ?? '', 'GET', '/api/v1/cas')).body).cas).toEqual([
    { handle: ca },
  ]);
  const ofItsCa = ['bgpsec', 'children', 'id', 'keys/roll_init', 'keys/roll_activate', 'parents'];
  const posts = [
    ...[...ofItsCa, 'repo', 'sync/parents', 'sync/repo'].map((path) => `cas/${ca}/${path}`),
    ...['routes', 'aspas'].map((path) => `cas/${otherCa}/${path}`),
    ...['cas', 'bulk/cas/import', 'bulk/cas/publish', 'bulk/cas/suspend', 'ta/proxy/init'],
    ...['publishers', 'delete', 'session_reset'].map((path) => `pubd/${path}`),
  ];
  const deletions = [
    `cas/${ca}`,
    `cas/${ca}/parents/testbed`,
    `pubd/publishers/${ca}`,
    'pubd/init',
  ];
  for (const [method, paths] of [
    ['POST', posts],
    ['DELETE', deletions],
    ['GET', [`cas/${otherCa}/routes`, 'pubd/publishers']],
  ] as const) {
    for (const path of paths)
      expect([method, path, await api(ci, method, path)]).toEqual([method, path, 403]);
  }
});

test("Krill's own roles and the admin token stay, and a new user ends no login", async () => {
  const ci = await logIn('ci');
  await add('joe@example.net --role admin');
  await add('ann --role readonly');
  await add('bob --role readwrite');
  const noRoas = { added: [], removed: [] };
  const rightsOf = async (login: string | null) => [
    await api(login, 'GET', `cas/${otherCa}/routes`),
    await api(login, 'POST', `cas/${otherCa}/routes`, noRoas),
    await api(login, 'POST', 'bulk/cas/sync/repo'),
  ];
  expect(await rightsOf(await logIn('ann'))).toEqual([200, 403, 403]);
  expect(await rightsOf(await logIn('bob'))).toEqual([200, 200, 403]);
  expect(await rightsOf(await logIn('joe@example.net'))).toEqual([200, 200, 200]);
  expect(await rightsOf(await adminToken())).toEqual([200, 200, 200]);
  expect(await isValid(ci)).toBe(true);
});

test('a new password ends the open login, and so does another role', async () => {
  const before = await logIn('bob');
  await add('bob', 'the second password');
  const after = await logIn('bob', 'the second password');
  expect([await isValid(before), await logIn('bob'), await isValid(after)]).toEqual([
    false,
    null,
    true,
  ]);
  await users('add bob --role readonly --keep-password');
  expect(await isValid(after)).toBe(false);
  expect(await isValid(await logIn('bob', 'the second password'))).toBe(true);
});

test('a removal ends the open login, and an older key does not bring it back', async () => {
  const ann = await logIn('ann');
  const keyDirectory = join(places.data, 'login_sessions');
  await cp(keyDirectory, join(root, 'backup'), { recursive: true });
  await users('remove ann');
  expect([await isValid(ann), await logIn('ann')]).toEqual([false, null]);
  await cp(join(root, 'backup'), keyDirectory, { recursive: true });
  await restart();
  expect(await isValid(ann)).toBe(false);
  // As a backup of 1.6.0 has it.
  await cp(join(root, 'backup'), keyDirectory, { recursive: true });
  await rm(join(keyDirectory, 'krillmanager-users'));
  await restart();
  expect([await isValid(ann), await isValid(await logIn('ci'))]).toEqual([false, true]);
});

test('a new admin token ends the former one, and no login', async () => {
  const [former, ci] = [await adminToken(), await logIn('ci')];
  await users('replace-token');
  expect(await Promise.all([former, await adminToken(), ci].map(isValid))).toEqual([
    false,
    true,
    true,
  ]);
});

test('a user who is deleted from the configuration loses the open login, too', async () => {
  const { ci } = JSON.parse((await onTheVolume(onVolume.krillUsers)) ?? '').users;
  await world.at(h1).files.remove(onVolume.krillUsers);
  await rm(places.users);
  const apply = async (secrets: string) => {
    await world.at(h1).local.write('/secrets.toml', secrets, rootOnly);
    const more = { secretsFile: '/secrets.toml', settings: { auth_type: 'config-file' } };
    await initWith(world, [h1], { krill: { ...testbed, ...more } });
    await restart();
  };
  await apply(
    `[auth_users.ci]\npassword_hash = "${ci.password_hash}"\nsalt = "${ci.salt}"\nrole = "admin"`,
  );
  const login = await logIn('ci');
  expect(await isValid(login)).toBe(true);
  await apply('[auth_users]');
  expect(await isValid(login)).toBe(false);
});

test('guesses for one name take a second each, also in parallel, and lock nobody out', async () => {
  await add('eve --role readonly');
  const beganMs = performance.now();
  const guesses = await Promise.all(['a', 'b', 'c', 'd'].map((guess) => logIn('eve', guess)));
  expect(performance.now() - beganMs).toBeGreaterThan(3000);
  expect([guesses, await isValid(await logIn('eve'))]).toEqual([Array(4).fill(null), true]);
});

test('a login lasts twelve hours', async () => {
  const login = await logIn('eve');
  const [library] = globSync('/usr/lib/*/faketime/libfaketimeMT.so.1');
  const isValidAfter = async (hours: number) => {
    const variables = `LD_PRELOAD="$LD_PRELOAD ${library}" FAKETIME=+${hours}h FAKETIME_DONT_FAKE_MONOTONIC=1`;
    await writeFile(join(root, 'clock'), `export ${variables}`);
    await restart();
    return isValid(login);
  };
  expect([await isValidAfter(11), await isValidAfter(13)]).toEqual([true, false]);
  expect(await isValid(await logIn('eve'))).toBe(true);
});
