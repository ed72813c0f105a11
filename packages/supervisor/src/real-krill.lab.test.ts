import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, globSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rename, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeAll, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { type ClusterSettings, hourMs, minuteMs } from '@krillmanager/core';
import { ifAnswered, krillApi, overSocket } from '@krillmanager/krill-api';
import { copyForTrial, krillsRsyncTree } from '@krillmanager/krill-data';
import { isFull } from '@krillmanager/testkit/counts';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { unpacked } from '@krillmanager/testkit/unpacked';
import { eventually } from '@krillmanager/testkit/until';
import { krillPathsBelow } from './paths.ts';
import { hangCheckEveryMs } from './policy.ts';
import { awaitIdle, settingsWith, startLocalKrill, useRealKrill } from './testing/local-krill.ts';
import { dryRunKrill } from './trial/dry-run-krill.ts';
import { tryKrill } from './trial/try-krill.ts';
import { dumpWatch } from './watch/watch-dump.ts';
import { watchHang } from './watch/watch-hang.ts';

jest.setTimeout(3 * minuteMs);
beforeAll(() => useRealKrill(), 30 * minuteMs);

let dir: string;
let ends: (() => unknown)[];
beforeEach(async () => {
  dir = temporaryDirectory();
  await mkdir(join(dir, 'kept'));
  ends = [];
});
afterEach(async () => {
  for (const end of ends) await end();
});

type Krill = Partial<ClusterSettings['krill']>;

const trial = async (krill: Krill, secrets: string | null = null, isFirst = true) =>
  tryKrill(
    { settings: settingsWith(krill), secrets, isFirst },
    { work: await mkdtemp(join(dir, 'work-')), kept: join(dir, 'kept') },
  );

async function start(settings: ClusterSettings) {
  const krill = await startLocalKrill(settings, dir);
  ends.push(krill.stop);
  return krill;
}

describe('a trial', () => {
  test.each<[Record<string, unknown>, string | null]>([
    [{ timing_publish_next_hours: 72 }, null],
    [{ auth_roles: { viewer: { permissions: ['login', 'read'] } } }, null],
    [{ timing_publish_next_hour: 72 }, 'unknown field `timing_publish_next_hour`'],
    [{ timing_publish_next_hours: 1 }, 'timing_publish_next_hours must be at least 2'],
    [{ timing_publish_next_hours: '72' }, 'invalid type: string "72", expected u32'],
    [{ auth_type: 'config-file' }, 'Missing [auth_users]'],
    [{ default_signer: 'none' }, 'no signer with that name'],
  ])('of %j says %s', async (settings, message) => {
    expect(await trial({ settings })).toEqual(message && expect.stringContaining(message));
  });

  test('quotes no secret', async () => {
    const output = await trial(
      {},
      '[auth_users.joe]\npassword_hash = 73914\nsalt = "00"\nrole = "admin"',
    );
    expect(output).toContain('invalid type: integer `[secret]`');
  });

  test('logs in to an HSM, makes one key for all trials, and notices another token', async () => {
    const root = unpacked('softhsm');
    const library = join(root, 'usr/lib/x86_64-linux-gnu/softhsm/libsofthsm2.so');
    const hsm = async (name: string, signer: object = {}): Promise<Krill> => {
      const environment = { SOFTHSM2_CONF: join(dir, `${name}.conf`) };
      await mkdir(join(dir, name));
      await writeFile(environment.SOFTHSM2_CONF, `directories.tokendir = ${join(dir, name)}\n`);
      const token = '--init-token --free --label krill --pin 73914 --so-pin 1234'.split(' ');
      execFileSync(join(root, 'usr/bin/softhsm2-util'), ['--module', library, ...token], {
        env: environment,
      });
      const signers = [
        { name: 'HSM', type: 'PKCS#11', lib_path: library, slot: 'krill', ...signer },
      ];
      return { environment, settings: { signers } };
    };
    const pin = (text: string): string => `[[signers]]\nname = "HSM"\nuser_pin = "${text}"`;
    const first = await hsm('first');
    expect(await trial(first, pin('73914'))).toBeNull();
    const objects = () => readdir(join(dir, 'first'), { recursive: true });
    const made = await objects();
    expect(await trial(first, pin('73914'), false)).toBeNull();
    expect(await objects()).toEqual(made);
    expect(await trial(await hsm('second'), pin('73914'), false)).toContain(
      'does not have the keys',
    );
    const output = [
      await trial(first, pin('00000')),
      await trial(await hsm('third', { lib_path: '/none.so' }), pin('73914')),
      await trial(await hsm('fourth', { slot: 'none' }), pin('73914')),
    ];
    expect(output).toEqual([
      expect.stringMatching(/"HSM" is not ready: .*PIN/),
      expect.stringContaining('/none.so'),
      expect.stringContaining("with label 'none'"),
    ]);
  });
});

test('the list of issues needs no file of a CA, because the supervisor asks for it constantly', async () => {
  const { api, data } = await start(settingsWith({}));
  await rename(join(data, 'cas/benchmark-0/command-0.json'), join(dir, 'aside'));
  expect(await api.issues()).toEqual({});
});

describe('a Krill that does not answer', () => {
  async function watched(environment = {}) {
    // With one worker, one large call is sure to keep Krill from answering any other.
    const settings = settingsWith({ environment: { ...environment, TOKIO_WORKER_THREADS: '1' } });
    const krill = await start(settings);
    const paths = krillPathsBelow(dir);
    for (const file of [paths.waiting, paths.silence])
      await mkdir(dirname(file), { recursive: true });
    const signal = new AbortController();
    void krill.process.ended.then(() => signal.abort());
    const supervision = { paths, api: krill.api, log: () => undefined };
    const hung = watchHang(supervision, { settings }, krill.process, signal.signal);
    const tells = (words: RegExp) =>
      eventually(
        () => readFile(paths.silence, 'utf8'),
        (text) => words.test(text),
        2 * minuteMs,
      );
    // The watch must have had an answer, too.
    await pause(hangCheckEveryMs);
    return { krill, paths, hung, tells };
  }

  type Started = Awaited<ReturnType<typeof start>>;

  /** Another process takes the lock of a CA, and Krill waits for it. */
  async function deadlock({ data, api }: Started): Promise<void> {
    const locks = globSync(`${data}/.locks/cas/benchmark-0/*`);
    expect(locks).toHaveLength(1);
    const holder = spawn('flock', ['--no-fork', ...locks, 'sh', '-c', 'echo; exec sleep 300']);
    ends.push(() => holder.kill());
    await once(holder.stdout, 'data');
    void ifAnswered(api.ca('benchmark-0'));
  }

  test.each([
    ['is stopped', async ({ process }: Started) => process.freeze()],
    ['waits for a lock for ever', deadlock],
  ])('is killed if it %s', async (_how, hang) => {
    const { krill, paths, hung, tells } = await watched();
    await hang(krill);
    await tells(/and does nothing/);
    expect(existsSync(paths.waiting)).toBe(false);
    expect(await hung).toBe(true);
    expect(await readFile(paths.replaced, 'utf8')).toContain('it did nothing for 20 s');
  });

  test(
    'goes on if it works on a call with 10,000 ROAs',
    async () => {
      // The test bed is made with quick keys. Real ones then make the call long on any machine.
      await (await start(settingsWith({}))).stop();
      const { krill, paths, hung, tells } = await watched(isFull ? {} : { LD_PRELOAD: '' });
      // Each AS gets an object, and each object a key.
      const added = Array.from({ length: 10_000 }, (_, at) => ({
        asn: 100_000 + at,
        prefix: '10.0.0.0/24',
        max_length: 24,
      }));
      const api = krillApi(overSocket(krill.socket, hourMs));
      const call = ifAnswered(api.updateRoas('benchmark-0', { added, removed: [] }));
      await tells(/for (2[4-9]|[3-9]\d) s, because it is busy/);
      // Docker's health check passes meanwhile.
      expect(existsSync(paths.waiting)).toBe(true);
      if (isFull) {
        await call;
        expect((await api.roas('benchmark-0')).length).toBeGreaterThan(10_000);
      }
      await krill.stop();
      expect(await hung).toBe(false);
    },
    hourMs,
  );
});

describe('the comparison with BGP', () => {
  const withDump = (base: string, mode: 'own' | 'testbed' = 'testbed') =>
    settingsWith({
      mode,
      bgp: true,
      settings: { bgp_riswhois_v4_uri: `${base}/4`, bgp_riswhois_v6_uri: `${base}/6` },
    });

  async function serveDump() {
    const server = createServer(({ url }, to) =>
      to.end(gzipSync(url === '/4' ? '64496\t10.0.0.0/24\t300\n' : '64496\t2001:db8::/32\t300\n')),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    ends.push(() => server.close());
    return { server, base: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
  }

  test('keeps "roas update --try" from making a route invalid', async () => {
    const { krillc } = await start(withDump((await serveDump()).base));
    const analysis = async () => krillc('roas', 'bgp', 'analyze', '--ca', 'benchmark-0');
    await eventually(analysis, (text) => text.includes('10.0.0.0/24 => 64496'), minuteMs);
    const update = ['roas', 'update', '--ca', 'benchmark-0', '--add', '10.0.0.0/24 => 64999'];
    expect(krillc(...update, '--try')).toContain('Unsafe update');
    expect(krillc('roas', 'list', '--ca', 'benchmark-0')).not.toContain('64999');
  });

  test('is a note for 15 minutes if the dump is out of reach', async () => {
    const { server, base } = await serveDump();
    server.close();
    const { log, data } = await start(withDump(base, 'own'));
    let nowMs = Date.now();
    const watch = dumpWatch(data, () => nowMs);
    const notes = async () => {
      for (const line of log) watch.read(line);
      return watch.notes();
    };
    expect(await eventually(notes, ({ length }) => length > 0, minuteMs)).toEqual([
      expect.stringContaining(`${base}/4`),
    ]);
    nowMs += 16 * minuteMs;
    await eventually(watch.notes, ({ length }) => length === 0, minuteMs);
  });

  test('is a note if the server says nothing', async () => {
    const { server, base } = await serveDump();
    const asked = once(server.removeAllListeners('request'), 'request');
    const { data } = await start(withDump(base, 'own'));
    await asked;
    expect(await dumpWatch(data).notes()).toEqual([]);
    const later = dumpWatch(data, () => Date.now() + 2 * minuteMs);
    expect(await later.notes()).toEqual([expect.stringContaining('still waits for the dump')]);
  });
});

test('deltas stay for four hours, and within the size of the snapshot', async () => {
  const settings = settingsWith({
    cas: 1,
    roas: isFull ? 40 : 20,
    settings: { rrdp_delta_files_min_nr: 0 },
  });
  let krill = await start(settings);
  const rrdp = join(krill.data, 'repo/rrdp');
  const notification = () => readFileSync(join(rrdp, 'notification.xml'), 'utf8');
  const sizes = (kind: string): number[] =>
    [...notification().matchAll(new RegExp(`/rrdp/([^"]+/${kind}.xml)`, 'g'))].map(
      ([, path = '']) => statSync(join(rrdp, path)).size,
    );
  let origin = 65_000;
  /** @returns the number of deltas afterwards */
  const change = async (): Promise<number> => {
    origin += 1;
    krill.krillc('roas', 'update', '--ca', 'benchmark-0', '--add', `10.0.0.0/24 => ${origin}`);
    const name = Buffer.from(`=> ${origin}`).toString('hex');
    const isOut = async () => {
      const [, newest = ''] = /<snapshot [^>]*\/rrdp\/([^"]+)/.exec(notification()) ?? [];
      return readFileSync(join(rrdp, newest), 'utf8').includes(name);
    };
    await eventually(isOut, Boolean, minuteMs);
    return sizes('delta').length;
  };
  /** Krill records the time of each delta. */
  const age = async (ms: number): Promise<void> => {
    // An unfinished task of the test bed would make one more serial after the start.
    await awaitIdle(krill.data);
    await krill.stop();
    for (const file of globSync(`${krill.data}/pubd_objects/0/*.json`)) {
      const earlier = (_: string, time: string) =>
        `"time": "${new Date(Date.parse(time) - ms).toISOString()}"`;
      writeFileSync(file, readFileSync(file, 'utf8').replaceAll(/"time":\s*"([^"]+)"/g, earlier));
    }
    krill = await start(settings);
  };
  // The first delta may bring all ROAs of the test bed, and then it is too large to stay.
  for (let first = 0; first < 3; first += 1) await change();
  await age(4 * hourMs - 10 * minuteMs);
  expect(await change()).toBeGreaterThanOrEqual(3);
  await age(20 * minuteMs);
  expect(await change()).toBe(2);
  // Krill's own rule. It takes many keys to see it.
  if (!isFull) return;
  for (let more = 0; more < 20; more += 1) await change();
  const [snapshot = 0] = sizes('snapshot');
  expect(sizes('delta').length).toBeLessThan(22);
  expect(sizes('delta').reduce((sum, size) => sum + size)).toBeLessThanOrEqual(snapshot);
});

test('the trial of another version reissues a manifest and publishes a ROA in a copy', async () => {
  const settings = settingsWith({});
  const krill = await startLocalKrill(settings, join(dir, 'cluster'));
  ends.push(krill.stop);
  const hasRoa = (roas: readonly unknown[]) => roas.length > 0;
  await eventually(() => krill.api.roas('benchmark-0'), hasRoa, minuteMs);
  await krill.stop();
  const [data, trustAnchor] = [join(dir, 'copy'), join(dir, 'ta')];
  await copyForTrial(krill.data, data);
  await mkdir(trustAnchor);
  const paths = { data, trustAnchor, work: dir };
  const unknown = settingsWith({ settings: { removed_in_this_version: 1 } });
  expect((await dryRunKrill(unknown, paths, true)).refusal).toMatch(/^it exits/);
  const found = await dryRunKrill(settings, paths, true);
  expect(found).toEqual({ refusal: null, warnings: [], withRoa: expect.any(String) });
  const published = await readdir(join(krillsRsyncTree(data)), { recursive: true });
  expect(published.filter((name) => name.endsWith('.roa'))).toHaveLength(2);
});
