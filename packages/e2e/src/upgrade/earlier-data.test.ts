/** What any release has stored opens with today's code. Each release has written its fixture itself. */
import { execFileSync } from 'node:child_process';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { historySchema } from '@krillmanager/agent/status/history';
import {
  auditSchema,
  clusterSchema,
  type HostFiles,
  krillStateSchema,
  loadRecord,
  memberSchema,
  onVolume,
  parseConfiguration,
  paths,
  type RecordSchema,
  readSettings,
  serviceSettings,
  servingSchema,
  trustSchema,
} from '@krillmanager/core';
import { hostFiles, localStore } from '@krillmanager/host';
import { checkData, readRepository } from '@krillmanager/krill-data';
import { runKrillsync } from '@krillmanager/krillsync';
import { readArchivedCommands } from '@krillmanager/logs/events/command-archive';
import { eventLog } from '@krillmanager/logs/events/event-log';
import { parseRoaFile } from '@krillmanager/roas/roa-file';
import { addresses, freshWorld } from '@krillmanager/simulation/crash-scenarios';
import { initWith, krillmanager } from '@krillmanager/simulation/run-command';
import type { Conditions } from '@krillmanager/simulation/simulated-machine';
import { keyStore } from '@krillmanager/storage/keys/key-store';
import { storedBy, storedReleases } from '@krillmanager/testkit/stored-releases';

const node = '10.56.0.1';
const testbed = { mode: 'testbed', cas: 1, roas: 2 } as const;
const roas = [64512, 64513].map((asn) => `benchmark-0,${asn},10.0.0.0/24,24,`);
const onTheVolume = (path: string): string => join(paths.volume, path);

/** Each record, and the first release that has it. */
const records: readonly (readonly [string, RecordSchema<unknown>, string])[] = [
  [onTheVolume(onVolume.cluster), clusterSchema, '1.0.0'],
  [onTheVolume(onVolume.krillSentinel), clusterSchema, '1.0.0'],
  [onTheVolume(onVolume.krillState), krillStateSchema, '1.0.0'],
  [onTheVolume(onVolume.member(node)), memberSchema, '1.0.0'],
  [onTheVolume(onVolume.wanted(node)), servingSchema, '1.0.0'],
  [onTheVolume(onVolume.audit), auditSchema, '1.1.0'],
  [`${paths.storageTls}/trust.json`, trustSchema, '1.1.0'],
];

/** Reads below a directory, as if that were the root. */
function filesBelow(root: string): HostFiles {
  const files = hostFiles();
  const refuse = () => Promise.reject(new Error('to open data must not change it'));
  return {
    ...{ write: refuse, directory: refuse, remove: refuse, sync: refuse },
    read: (path) => files.read(join(root, path)),
    list: (path) => files.list(join(root, path)),
  };
}

const linesIn = (directory: string) =>
  globSync(`${directory}/*.jsonl`)
    .flatMap((file) => readFileSync(file, 'utf8').trim().split('\n'))
    .map((line) => JSON.parse(line));

/** The simulated cluster has no real certificates, so it keeps its own TLS CA. */
const withoutTlsCa: Conditions = {
  replace: ({ krillData }) => ({
    krillData: {
      ...krillData,
      readSecret: async (backup, path) =>
        path === onVolume.tlsCa ? null : krillData.readSecret(backup, path),
    },
  }),
};

describe.each(storedReleases)('of release %s', (release) => {
  const isSince = (version: string): boolean =>
    release.localeCompare(version, 'en', { numeric: true }) >= 0;
  const testSince = (version: string, ...given: Parameters<typeof test>): void => {
    if (isSince(version)) test(...given);
  };
  let server: string;
  const at = (path: string): string => join(server, path);
  const read = (path: string): string => readFileSync(at(path), 'utf8');
  const expectWhole = async (path: string, schema: RecordSchema<unknown>): Promise<void> =>
    expect(await loadRecord(filesBelow(server), path, schema)).toEqual(JSON.parse(read(path)));
  beforeAll(() => {
    server = storedBy(release);
  });

  test('the settings equal those that its configuration file gives today', async () => {
    const file = { name: 'krillmanager.yaml', text: read(paths.configuration) };
    const settings = await readSettings(filesBelow(at(paths.volume)));
    expect(settings).toMatchObject({
      ...serviceSettings(parseConfiguration({ file })),
      release: JSON.parse(read('release.json')).release,
      nodes: expect.arrayContaining([node]),
    });
    expect(await localStore(filesBelow(server)).load()).toMatchObject({
      settings,
      cluster: JSON.parse(read(onTheVolume(onVolume.cluster))),
      serving: JSON.parse(read(onTheVolume(onVolume.wanted(node)))),
    });
  });

  test.each(records.filter(([, , since]) => isSince(since)))(
    '%s opens, and loses no field',
    (path, schema) => expectWhole(path, schema),
  );

  // An agent saves it only now and then.
  if (['1.3.0', '1.4.0', '1.6.0'].includes(release)) {
    test('its history opens, and loses no field', () =>
      expectWhole(`${paths.local}/history.json`, historySchema));
  }

  test("Krill's data has all its keys and objects", async () => {
    const data = at(onTheVolume(onVolume.krillData));
    expect(await checkData(data, false)).toMatchObject({ missingKeys: [] });
    const objects = [...((await readRepository(data))?.objects ?? [])];
    expect(objects.filter((uri) => uri.endsWith('.roa'))).toHaveLength(roas.length);
  });

  test('krillsync continues with its directories, and makes no new tree', async () => {
    const publish = at(paths.publish);
    const trees = () => globSync('rsync/session_*', { cwd: publish }).toSorted();
    const before = trees();
    let output = '';
    const stream = { write: (text: string) => (output += text) };
    const source = join(at(onTheVolume(onVolume.krillData)), 'repo/rrdp');
    const argv = [
      'https://rrdp.lab/rrdp/notification.xml',
      `--source-uri-base=${source}/`,
      ...['state', 'rrdp', 'rsync'].map((name) => `--${name}-dir=${publish}/${name}`),
    ];
    const code = await runKrillsync(argv, { stdout: stream, stderr: stream });
    expect({ code, output }).toMatchObject({ code: 0 });
    expect(before).toEqual(expect.arrayContaining(trees()));
    expect(globSync('rsync/current/benchmark-0/0/*.roa', { cwd: publish })).toHaveLength(2);
  });

  test('a cluster restores its backup, and serves a new session', async () => {
    // The first build of 1.0.0 has no `backup`, so its operators take Krill's directory.
    const hasBackup = existsSync(at('backup.tar'));
    expect(hasBackup).toBe(release !== '1.0.0-first');
    if (hasBackup) execFileSync('gzip', ['--fast', at('backup.tar')]);
    const backup = at(hasBackup ? 'backup.tar.gz' : onTheVolume(onVolume.krillData));
    const [ip] = addresses(1);
    const world = freshWorld({ nodes: 1 });
    await initWith(world, [ip], { krill: testbed });
    await world.settle();
    const session = (await world.at(ip).status())?.session;
    const { json } = await krillmanager(world, ip, `restore --yes --json ${backup}`, withoutTlsCa);
    expect(json).toMatchObject({ ok: true, objects: 10 });
    expect([session, null]).not.toContain((await world.at(ip).status())?.session);
    const { stdout } = await krillmanager(world, ip, `roas export --from ${backup}`);
    expect(stdout.trim().split('\n').slice(1)).toEqual([...roas, 'testbed,none,,,']);
    const users = await krillmanager(world, ip, 'users list --json');
    expect(users.json).toMatchObject({
      users: isSince('2.0.0') ? [{ name: 'joe', role: 'admin' }] : [],
    });
  });

  testSince('1.1.0', 'its export of ROAs can be applied', () => {
    expect(parseRoaFile(readFileSync(at('roas.csv')))).toMatchObject({
      rows: roas.map(() => ({ ca: 'benchmark-0' })),
      wrong: [],
    });
  });

  testSince('2.0.0', "the key store has each of Krill's keys intact", async () => {
    const { id } = JSON.parse(read(onTheVolume(onVolume.cluster)));
    const store = keyStore(filesBelow(server), id);
    const keys = join(onTheVolume(onVolume.krillData), 'keys');
    const names = globSync('*', { cwd: at(keys) });
    expect(names).not.toEqual([]);
    for (const name of names) expect(await store.read(name)).toBe(read(join(keys, name)));
  });

  testSince('2.0.0', 'no recorded command is lost', async () => {
    const written = linesIn(at(onTheVolume(onVolume.commands)));
    expect(JSON.stringify(written)).toContain('users add');
    expect(await readArchivedCommands(filesBelow(at(paths.volume)), 0)).toEqual(
      written.map((event) => ({ ...event, node })),
    );
  });

  testSince('1.3.0', 'no event is lost', async () => {
    const written = linesIn(at(paths.events));
    expect(JSON.stringify(written)).toContain('pause');
    const log = eventLog(filesBelow(server), { now: () => 0 });
    expect(await log.read({ sinceMs: 0, afterId: 0 })).toEqual({ events: written, hasMore: false });
  });
});
