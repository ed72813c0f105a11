import { execFile, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeAll, expect, jest, test } from '@jest/globals';
import { type ClusterSettings, describeFault, minuteMs } from '@krillmanager/core';
import { objectMaxBytes, uriMaxLength } from '@krillmanager/core/validator-limits';
import { readNotification } from '@krillmanager/krill-data';
import { krillsync } from '@krillmanager/krillsync/testing/run-command';
import { freePorts } from '@krillmanager/testkit/free-ports';
import { OutsidePublisher, refusedObjects } from '@krillmanager/testkit/outside-publisher';
import { eventually } from '@krillmanager/testkit/until';
import { krillCapabilities } from '../krill/krill-capabilities.ts';
import { krillPathsBelow } from '../paths.ts';
import { krillBuild } from '../testing/krill-build.ts';
import { settingsWith, startLocalKrill, useRealKrill } from '../testing/local-krill.ts';
import { type GuardContext, PublisherGuard } from './publisher-guard.ts';

jest.setTimeout(10 * minuteMs);
beforeAll(() => useRealKrill(), 30 * minuteMs);

let ends = new AsyncDisposableStack();
afterEach(async () => {
  await ends.disposeAsync();
  ends = new AsyncDisposableStack();
});

const roas = 3;
const passesSoon = (check: () => Promise<void>) => eventually(check, () => true, minuteMs);

/** A test bed with a customer, behind krillsync and a web server on loopback. */
async function start(secondsBetweenSerials = 0, port = 0) {
  const dir = fs.mkdtempSync('/tmp/publishers-');
  ends.defer(() => fs.rmSync(dir, { recursive: true, force: true }));
  // Started by root, rpki-client changes to another user.
  fs.chmodSync(dir, 0o755);
  const at = (name: string) => join(dir, name);
  const pair = `-newkey rsa:2048 -nodes -keyout key.pem -out tls.pem -subj /CN=localhost`;
  execFileSync('openssl', `req -x509 ${pair}`.split(' '), { cwd: dir, stdio: 'pipe' });
  const tls = { key: fs.readFileSync(at('key.pem')), cert: fs.readFileSync(at('tls.pem')) };
  const server = createServer(tls, ({ url = '' }, answer) => {
    fs.readFile(at(`state${url}`), (error, bytes) =>
      answer.writeHead(error ? 404 : 200).end(bytes),
    );
  }).listen(0, '127.0.0.1');
  ends.defer(() => void server.close());
  await once(server, 'listening');
  const origin = `https://localhost:${(server.address() as AddressInfo).port}`;
  // Krill takes URIs with "localhost" only as a test.
  const settings = settingsWith({ cas: 1, roas, environment: { KRILL_TEST: 'true' } });
  const krill = await startLocalKrill(settings, at('krill'), {
    rrdp_delta_interval_min_seconds: secondsBetweenSerials,
    port,
    testbed: {
      rrdp_base_uri: `${origin}/rrdp/`,
      rsync_jail: 'rsync://rsync.lab/repo/',
      ta_aia: 'rsync://rsync.lab/ta/ta.cer',
      ta_uri: `${origin}/ta.cer`,
    },
  });
  ends.defer(async () => void (await krill.stop()));
  fs.mkdirSync(at('state'));
  fs.writeFileSync(at('state/ta.cer'), krill.anchorFile('ta.cer'));
  fs.writeFileSync(at('ta.tal'), krill.anchorFile('ta.tal'));

  /** The number of VRPs that rpki-client gets over RRDP alone; 0 if it fails to get the present ones. */
  const validate = async (cache = 'cache'): Promise<number> => {
    const source = `--source-uri-base=${krill.data}/repo/rrdp/`;
    const options = [source, `--state-dir=${at('state')}`, '--rsync-skip-bad'];
    expect(await krillsync(`${origin}/rrdp/notification.xml`, ...options)).toMatchObject({
      code: 0,
    });
    for (const name of [cache, 'out']) fs.mkdirSync(at(name), { recursive: true });
    if (process.getuid?.() === 0) execFileSync('chown', ['_rpki-client', at(cache), at('out')]);
    // Version 8.2 may hang on a snapshot that it refuses, until a quarter of this time is over.
    const argv = ['-s', '80', '-c', '-e', 'false', '-t', at('ta.tal'), '-d', at(cache), at('out')];
    const env = { ...process.env, SSL_CERT_FILE: at('tls.pem') };
    const { stdout, stderr } = await promisify(execFile)('rpki-client', argv, { env });
    if (stderr.includes('fallback to rsync')) return 0;
    return Number(/VRP Entries: (\d+)/.exec(stdout + stderr)?.[1]);
  };
  await passesSoon(async () => expect(await validate()).toBe(roas));
  const customer = await OutsidePublisher.add(krill.socket, 'customer');

  const snapshot = async (): Promise<string> => {
    const [, path] =
      /rrdp\/([^"]*snapshot.xml)/.exec((await readNotification(krill.data)) ?? '') ?? [];
    return fs.readFileSync(join(krill.data, 'repo/rrdp', path ?? ''), 'latin1');
  };
  const isPublished = (uri: string, is = true) =>
    passesSoon(async () => expect((await snapshot()).includes(`"${uri}"`)).toBe(is));
  const guard = (changes: Partial<ClusterSettings> = {}, more: Partial<GuardContext> = {}) => {
    // It has no directory for its actions, and so no budget.
    const paths = {
      ...krillPathsBelow(at('supervisor')),
      data: krill.data,
      removed: at('removed'),
    };
    const given = { api: krill.api, log() {}, paths, delayMs: secondsBetweenSerials * 1000 };
    const signal = new AbortController();
    ends.defer(() => signal.abort());
    const made = new PublisherGuard(
      // As with an unpatched Krill, so that one customer can show each removal.
      {
        ...given,
        can: { limitsObjects: false, keepsScratchLocal: false },
        settings: { ...settings, ...changes },
        ...more,
      },
      signal.signal,
    );
    const told = () =>
      made.findings.faults.map((each) => `${each.code}: ${describeFault(each)}`).join('\n');
    const tells = (text: string) =>
      passesSoon(async () => {
        await made.poll();
        expect(told()).toContain(text);
      });
    return { poll: () => made.poll(), told, tells, notes: () => made.findings.notes };
  };
  return { at, krill, settings, customer, validate, isPublished, guard };
}

test('each object for which rpki-client refuses the repository is copied, removed and named', async () => {
  const { at, customer, validate, isPublished, guard } = await start();
  await customer.publish({ '1/good.roa': 2000 });
  const { told, tells } = guard();
  for (const [kind, [path, bytes]] of Object.entries(refusedObjects)) {
    const uri = await customer.misbehave(kind as keyof typeof refusedObjects);
    await isPublished(uri);
    // Only later versions have a minimum. On a file that it cannot write, it hangs.
    const failsAtOnce = !['tiny', 'longName', 'directory'].includes(kind);
    if (failsAtOnce) expect([kind, await validate(kind)]).toEqual([kind, 0]);
    await tells(`or validators would refuse RRDP for all CAs: ${uri.slice(0, 300)}`);
    expect(told()).toMatch(
      /^object-removed: one object of the publisher customer had to be removed/,
    );
    expect([kind, await validate(), await validate(kind)]).toEqual([kind, roas, roas]);
    expect([...(await customer.list()).keys()]).toEqual([`${customer.base}1/good.roa`]);
    const copy = fs.readFileSync(at(/removed\/\S+xml/.exec(told())?.[0] ?? ''), 'latin1');
    const [, copied, base64 = ''] = /uri="(.*)">\s*(\S*)\s*<\/publish>/.exec(copy) ?? [];
    expect([copied, Buffer.from(base64, 'base64').equals(Buffer.alloc(bytes, path))]).toEqual([
      uri,
      true,
    ]);
  }
  // The supervisor of the next Krill knows it, too.
  await guard().tells('object-removed');
});

test('a validator whose cache is from before the object gets the next ROA', async () => {
  const { krill, customer, validate, isPublished, guard } = await start();
  // Krill lists no deltas that are larger than the snapshot.
  await customer.publish({ '1/good.roa': 200_000 });
  await isPublished(`${customer.base}1/good.roa`);
  expect(await validate()).toBe(roas);
  await isPublished(await customer.misbehave('longName'));
  await guard().tells('object-removed');
  expect(await readNotification(krill.data)).not.toContain('<delta');
  krill.krillc('roas', 'update', '--ca', 'benchmark-0', '--add', '10.0.0.0/24 => 64999');
  await passesSoon(async () => expect(await validate()).toBe(roas + 1));
});

const withPatch = krillBuild().environment.KRILLMANAGER_KRILL_PATCHES === '' ? test.skip : test;

withPatch(
  'after a removal, Krill refuses such objects of that publisher, and says why',
  async () => {
    const { at, krill, customer, validate, isPublished, guard } = await start();
    const can = krillCapabilities();
    const [manifest = ''] = fs.globSync(at('state/rsync/current/benchmark-0/0/*.mft'));
    await customer.publish({ '1/a.mft': fs.readFileSync(manifest) });
    await isPublished(await customer.misbehave('hidden'));
    const first = guard({}, { can });
    await first.tells('object-removed');
    const { session, publishers } = await krill.api.repositoryStats();

    const others = [
      ['1', 200],
      ['1/a.mft/b.roa', 200],
      ['1/a.mft', 99],
      ["1/.a&b'", 200],
      ['1/b.roa', objectMaxBytes + 1],
      [`${customer.base.replace('rsync', 'RSYNC')}b.roa`, 200],
    ] as const;
    for (const [path, bytes] of [...Object.values(refusedObjects), ...others]) {
      await expect(customer.publish({ '2/good.roa': 200, [path]: bytes })).rejects.toThrow(
        /permission_failure.*relying parties would reject the repository: \S+customer/s,
      );
    }
    await first.poll();
    expect([(await customer.list()).size, await validate()]).toEqual([1, roas]);
    expect(await krill.api.repositoryStats()).toMatchObject({ session });
    const second = guard({}, { can });
    await second.tells('object-removed: Krill refused a whole message of the publisher customer');
    expect(second.told()).toContain(
      `expires at ${publishers['customer']?.manifests?.[0]?.next_update}`,
    );

    await customer.publish({ '1/a.mft': null, 1: 100, 'large.roa': objectMaxBytes });
    await second.tells('had to be removed');
    const other = await OutsidePublisher.add(krill.socket, 'other');
    await other.publish({ [await other.misbehave('tiny')]: null });
    fs.rmSync(at('removed/customer'), { recursive: true });
    await customer.publish({ 'large.roa': null });
    await isPublished(`${customer.base}large.roa`, false);
    await second.poll();
    expect(await customer.misbehave('hidden')).toContain('.partial');
  },
);

withPatch('the next Krill refuses them, too, unless the removal is switched off', async () => {
  const { settings, customer, isPublished, guard } = await start();
  const can = krillCapabilities();
  await isPublished(await customer.misbehave('hidden'));
  await guard().tells('object-removed');
  await guard({ krill: { ...settings.krill, removeRefusedObjects: false } }, { can }).tells(
    'If it continues',
  );
  await customer.publish({ [await customer.misbehave('hidden')]: null });
  await guard({}, { can }).tells('object-removed');
  await expect(customer.misbehave('hidden')).rejects.toThrow('begins with a dot');
});

test('an own CA that publishes under another name is no customer', async () => {
  const [port] = await freePorts(1);
  const { at, krill, guard } = await start(0, port);
  const run = (line: string) => {
    const answer = krill.krillc(...line.split(' '));
    fs.writeFileSync(
      at('xml'),
      answer.replace('//krill.lab/rfc8181', `//localhost:${port}/rfc8181`),
    );
  };
  run('add --ca own');
  run('repo request --ca own');
  run(`pubserver publishers add --publisher alias --request ${at('xml')}`);
  run(`repo configure --ca own --response ${at('xml')}`);
  // A real CA needs very many ROAs for such an object. So another client takes over its directory.
  run('pubserver publishers remove --publisher alias');
  const alias = await OutsidePublisher.add(krill.socket, 'alias');
  await alias.misbehave('large');
  await guard({}, { can: krillCapabilities() }).tells('it belongs to a CA of this Krill');
  expect((await alias.list()).size).toBe(1);
});

test('a validator with a cache follows a path between a file and a directory', async () => {
  const { customer, validate, isPublished } = await start();
  const publish = async (objects: Record<string, number | null>) => {
    await customer.publish(objects);
    for (const [path, bytes] of Object.entries(objects))
      await isPublished(customer.base + path, bytes !== null);
  };
  // Krill lists no deltas that are larger than the snapshot.
  await publish({ 'good.roa': 200_000, 'x.roa': 200 });
  expect([await validate(), await validate('slow')]).toEqual([roas, roas]);
  await publish({ 'x.roa': null });
  expect(await validate()).toBe(roas);
  await publish({ 'x.roa/a.roa': 200 });
  expect([await validate(), await validate('slow')]).toEqual([roas, roas]);
  await publish({ 'x.roa/a.roa': null, 'x.roa': 200 });
  expect(await validate()).toBe(roas);
  await publish({ 'x.roa/a.roa': 200, 'x.roa': null });
  expect(await validate()).toBe(roas);
});

test('objects just within the limits stay, and rpki-client takes them', async () => {
  const { customer, validate, isPublished, guard } = await start();
  const long = `${'d'.repeat(255)}/`.repeat(3).padEnd(uriMaxLength - customer.base.length, 'n');
  await customer.publish({ 'large.roa': objectMaxBytes, 'small.roa': 100, [long]: 2000 });
  await isPublished(`${customer.base}large.roa`);
  const { poll, told, notes } = guard();
  await poll();
  expect(notes()).toEqual([
    expect.stringMatching(/customer has an object near the limit.*large.roa/),
  ]);
  expect([told(), (await customer.list()).size, await validate()]).toEqual(['', 3, roas]);
});

test('a thousand such objects go at once, and so do a clash and an endless URI', async () => {
  const { customer, validate, guard } = await start();
  const junk = Object.fromEntries(Array.from({ length: 1000 }, (_, n) => [`0/${n}/.a`, 200]));
  await customer.publish({ ...junk, '1/good.roa': 2000 });
  const { tells } = guard();
  await tells('object-removed: 1000 objects');
  await customer.publish({ 1: 2000, [`2/${'x'.repeat(100_000)}`]: 2000 });
  await tells('object-removed: 2 objects');
  expect([(await customer.list()).size, await validate()]).toEqual([1, roas]);
});

test('it only names the object in an upgraded cluster, for an own CA, or without a copy', async () => {
  const { at, krill, customer, guard } = await start();
  const uri = await customer.misbehave('hidden');
  const upgraded = guard({ defaultsVersion: 3 });
  await upgraded.tells(
    `object-refused: validators refuse RRDP for all CAs, because of the publisher customer: ${uri}`,
  );
  expect(upgraded.told()).toContain('krill.removeRefusedObjects: true');
  await guard(
    {},
    { paths: { ...krillPathsBelow(at('supervisor')), data: krill.data, removed: at('ta.tal') } },
  ).tells('its removal has failed');
  await krill.api.addCa('customer');
  await guard().tells('it belongs to a CA of this Krill');
  expect((await customer.list()).size).toBe(1);

  await customer.publish({ '0/.partial/a.roa': null, 'large.roa': 9_000_000 });
  krill.krillc('delete', '--ca', 'customer');
  await upgraded.tells('"krillc pubserver delete');
  krill.krillc(...(/"krillc (.*)"/.exec(upgraded.told())?.[1] ?? '').split(' '));
  await upgraded.poll();
  expect(upgraded.told()).toBe('');
});

test('between the serials of a large repository, a removal comes out, and a correction stays', async () => {
  const { customer, isPublished, guard } = await start(4);
  const { poll, tells } = guard();
  await isPublished(await customer.misbehave('hidden'));
  await tells('object-removed');
  const uri = await customer.misbehave('tiny');
  await isPublished(uri);
  await customer.publish({ [uri]: 2000 });
  await poll();
  await tells('object-removed');
  expect([...(await customer.list()).keys()]).toEqual([uri]);
});

test("a growing publisher is named while Krill's memory has room", async () => {
  const { krill, settings, customer, isPublished, guard } = await start();
  const limits = { ...settings.limits, krillMiB: 256 };
  const { poll, told } = guard({ limits });
  for (let n = 0; n < 30 && told() === ''; n += 1) {
    await customer.publish({ [`${n}.roa`]: 1_000_000 });
    await isPublished(`${customer.base}${n}.roa`);
    await poll();
  }
  expect(told()).toMatch(/^publisher-too-large: the publisher customer has \d+ objects/);
  const status = fs.readFileSync(`/proc/${krill.process.pid}/status`, 'utf8');
  expect(Number(/VmHWM:\s*(\d+)/.exec(status)?.[1]) / 1024).toBeLessThan(0.7 * limits.krillMiB);
});

test('a publisher with a slash in its handle can be removed, and its neighbour stays', async () => {
  const { krill } = await start();
  await OutsidePublisher.add(krill.socket, 'customer/member');
  krill.krillc('pubserver', 'publishers', 'remove', '--publisher', 'customer/member');
  const names = await krill.api.publishers();
  expect(names.filter((name) => name.startsWith('customer'))).toEqual(['customer']);
});
