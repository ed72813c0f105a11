import { existsSync, readFileSync } from 'node:fs';
import { cp, mkdir, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { hourMs, minuteMs, sessionAndSerial } from '@krillmanager/core';
import { ownAddresses } from '@krillmanager/host';
import { checkData, readNotification, readPendingPublishing } from '@krillmanager/krill-data';
import { isFull } from '@krillmanager/testkit/counts';
import { OutsidePublisher } from '@krillmanager/testkit/outside-publisher';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { testIfFull } from '@krillmanager/testkit/test-if-full';
import { checkStartPermission } from './guard.ts';
import { krillPathsBelow } from './paths.ts';
import {
  type Killable,
  killAt,
  programs,
  runKrillc,
  startKillable,
  type Write,
} from './testing/killable.ts';
import { settingsWith, useRealKrill } from './testing/local-krill.ts';
import { dryRunKrill } from './trial/dry-run-krill.ts';

const program = fileURLToPath(new URL('./testing/real-supervisor.ts', import.meta.url));
const root = temporaryDirectory();
const paths = krillPathsBelow(root);
let supervisor: Killable | undefined;

jest.setTimeout(isFull ? hourMs : 5 * minuteMs);

// Krill would listen on port 3000 of this machine's addresses.
beforeAll(async () => {
  const script = `#!/bin/sh
    sed -i 's/^port = .*/port = 0/; s/^ip = .*/ip = "127.0.0.1"/' ${paths.configuration}
    exec ${programs}/krill "$@"`;
  await mkdir(join(root, 'bin'));
  await writeFile(join(root, 'bin/krill'), script, { mode: 0o755 });
});

afterAll(async () => {
  await supervisor?.kill();
});

/** Prepares Krill's directories as `init` does for a mode. They need not be on a volume. */
async function prepare(krill: object = { mode: 'own', ca: 'main' }): Promise<void> {
  await supervisor?.kill();
  await rm(paths.krill, { recursive: true, force: true });
  for (const each of [paths.data, ...[paths.state, paths.ends, paths.socket].map(dirname)]) {
    await mkdir(each, { recursive: true });
  }
  const domains = { krill: 'krill.lab', rrdp: 'rrdp.lab', rsync: 'rsync.lab' };
  const settings = { nodes: ownAddresses(), domains, krill: { ...krill, bgp: false } };
  await writeFile(paths.sentinel, JSON.stringify({ id: 'cluster-1', epoch: 1 }));
  await writeFile(paths.settings, JSON.stringify(settings));
  await writeFile(paths.permit, '{"id":"1"}');
  await writeFile(paths.token, 'a "quoted" \\ token\n');
}

/** Kills the supervisor, and starts another. @returns whether Krill got ready before the write */
async function start(write?: Write): Promise<boolean> {
  await supervisor?.kill();
  if (write !== undefined) await killAt(root, write);
  supervisor = startKillable(root, [process.execPath, program, root, 'cluster-1']);
  const { said, reaches } = supervisor;
  const isReady = await reaches(() => /Krill (is initialised|answers|is not started)/.test(said()));
  expect(said()).not.toMatch(/is not started|has exited(?!: its supervisor)/);
  return isReady;
}

async function krillc(line: string): Promise<string> {
  const finished = await runKrillc(root, line);
  expect(finished).toMatchObject({ code: 0, stderr: '' });
  return finished.stdout;
}

async function expectWorkingCa(): Promise<void> {
  expect(await start()).toBe(true);
  expect(await krillc('list')).toMatch(/^main$/m);
  expect(await krillc('pubserver publishers list')).toContain('Publishers: main');
  expect(await krillc('repo status --ca main')).toContain('Status: success');
  expect(await readFile(paths.state, 'utf8')).toBe('{"state":"initialised"}');
  // Krill is healthy even if it cannot sign. A new CA needs a signature.
  await krillc('add --ca signs');
  await krillc('delete --ca signs');
  const notification = join(paths.data, 'repo/rrdp/notification.xml');
  await supervisor?.reaches(() => existsSync(notification));
  expect((await stat(notification)).size).toBeGreaterThan(0);
}

test('a real Krill gets a CA that publishes in a repository of its own', async () => {
  await prepare();
  await expectWorkingCa();
  expect(supervisor?.said()).toContain('Krill is initialised');
});

test('it signs after a kill has left the empty directory of a second signer', async () => {
  await mkdir(join(paths.data, 'signers/00000000-0000-4000-8000-000000000000'));
  await expectWorkingCa();
});

test('it starts after the operator has deleted its only CA', async () => {
  await krillc('delete --ca main');
  expect(await start()).toBe(true);
  await krillc('add --ca renamed');
});

test('an initialisation that is killed again and again goes on where it died', async () => {
  await prepare();
  for (const store of ['properties', 'signers', 'pubd', 'pubd_objects', 'cas']) {
    expect(await start([1, `/${store}/`])).toBe(false);
    // The entity's directory, and no file in it.
    expect(await readdir(join(paths.data, store), { recursive: true })).toHaveLength(1);
    expect(await readFile(paths.state, 'utf8')).toBe('{"state":"initialising","mode":"own"}');
  }
  await expectWorkingCa();
});

testIfFull('a kill at any write of the first start does no harm', async () => {
  let nth = 0;
  for (let isReady = false; !isReady;) {
    nth += 1;
    await prepare();
    isReady = await start([nth, '/var/krill/']);
    await expectWorkingCa().catch((cause: unknown) => {
      throw new Error(`after write ${nth}`, { cause });
    });
  }
  expect(nth).toBeGreaterThan(40);
});

test('Krill gets only a CA where another repository is used', async () => {
  await prepare({ mode: 'third-party', ca: 'other' });
  await start();
  expect(await krillc('list')).toMatch(/^other$/m);
  expect(await krillc('repo request --ca other')).toContain('<publisher_request');
});

describe('a repository alone', () => {
  const reportsPublishers = (count: number) =>
    supervisor?.reaches(
      () => existsSync(paths.ca) && JSON.parse(readFileSync(paths.ca, 'utf8')).publishers === count,
    );
  const writtenVersion = async () => sessionAndSerial((await readNotification(paths.data)) ?? '');
  const writesSerial = (serial: number) =>
    supervisor?.reaches(async () => (await writtenVersion()).serial === serial);
  let publisher: OutsidePublisher;

  async function copyWithout(...stores: readonly string[]) {
    const work = temporaryDirectory();
    const copy = krillPathsBelow(work);
    await cp(paths.krill, copy.krill, { recursive: true });
    for (const store of stores) await rm(join(copy.data, store), { recursive: true });
    return { ...copy, work };
  }

  test('resumes its initialisation, gets no CA, and reports its publishers', async () => {
    await prepare({ mode: 'repository' });
    for (const store of ['pubd', 'pubd_objects', 'repo/rrdp'])
      expect(await start([1, `/${store}/`])).toBe(false);
    expect(await start()).toBe(true);
    expect(JSON.parse(await krillc('--format json list'))).toEqual({ cas: [] });
    await supervisor?.reaches(async () => (await readNotification(paths.data)) !== null);
    expect(await reportsPublishers(0)).toBe(true);
    publisher = await OutsidePublisher.add(paths.socket, 'customer');
    expect(await reportsPublishers(1)).toBe(true);
  });

  test('writes a serial that a killed Krill has only recorded, in the same session', async () => {
    const { session, serial } = await writtenVersion();
    await killAt(root, [1, '/repo/rrdp/']);
    // The kill may come before the answer.
    await publisher.publish({ 'a.roa': 2000 }).catch(() => undefined);
    expect(await writesSerial(serial + 1)).toBe(false);
    await start();
    expect(await writesSerial(serial + 1)).toBe(true);
    expect(supervisor?.said()).toContain('publishing again');
    expect(await writtenVersion()).toEqual({ session, serial: serial + 1 });
    expect((await publisher.list()).size).toBe(1);
    await supervisor?.kill();
  });

  test.each(['pubd', 'pubd_objects'])('does not start without %s', async (store) => {
    await expect(checkStartPermission(await copyWithout(store))).rejects.toThrow(
      'data directory is empty',
    );
  });

  test('is not initialised again after the loss of its record', async () => {
    const copy = await copyWithout();
    await rm(copy.state);
    await writeFile(copy.permit, '{}');
    await expect(checkStartPermission(copy)).rejects.toThrow('no record');
  });

  test('needs its key for a backup or a restore', async () => {
    expect((await checkData(paths.data, false)).missingKeys).toEqual([]);
    const { data } = await copyWithout('keys');
    const { missingKeys } = await checkData(data, false);
    expect(missingKeys.map(({ owner }) => owner)).toEqual(['signer', 'repository']);
  });

  test('passes the trial of an upgrade or a restore, unless its publishers are lost', async () => {
    useRealKrill();
    const settings = settingsWith({ mode: 'repository' });
    expect(await dryRunKrill(settings, await copyWithout('repo'), true)).toEqual({
      refusal: null,
      warnings: [],
      withRoa: null,
    });
    const { refusal } = await dryRunKrill(settings, await copyWithout('repo', 'pubd'));
    expect(refusal).toContain('its repository does not load');
  });

  test('passes the trial with an object that waits for the next serial', async () => {
    await prepare({ mode: 'repository', settings: { rrdp_delta_interval_min_seconds: 30 } });
    await start();
    await supervisor?.reaches(async () => (await readNotification(paths.data)) !== null);
    await (await OutsidePublisher.add(paths.socket, 'customer')).publish({ 'a.roa': 2000 });
    await supervisor?.reaches(async () =>
      (await readPendingPublishing(paths.data)).some(({ dueMs }) => dueMs > Date.now()),
    );
    await supervisor?.kill();
    const settings = settingsWith({ mode: 'repository' });
    expect((await dryRunKrill(settings, await copyWithout('repo'), true)).refusal).toBeNull();
  });
});
