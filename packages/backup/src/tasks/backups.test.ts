import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import type { HeldUpdate } from '@krillmanager/core';
import { hourMs, parseIp } from '@krillmanager/core';
import { type Cleartext, hostFiles } from '@krillmanager/host';
import { problemIn } from '@krillmanager/tasks/testing/problem-in';
import { jobDoes, tryTasks } from '@krillmanager/tasks/testing/try-tasks';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { backupJob } from '../jobs.ts';
import { CleartextRemote } from '../retention/cleartext-remote.ts';
import { recordCopies } from '../retention/copies-record.ts';
import { postponedMessage, type SourceOptions } from '../source/source-options.ts';
import { backupTasks } from './backups.ts';
import type { BackupTaskPorts } from './ports.ts';

const nodes = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map((ip) => parseIp(ip));
let directory: string;
beforeEach(() => {
  directory = temporaryDirectory();
});

function keeper(own = nodes[1], change: object = {}, records = new Map<string, string>()) {
  const state = {
    now: Date.parse('2026-12-23T00:00:00Z'),
    fails: false,
    isAway: false,
    cleartext: null as Cleartext | null,
    busyUntil: 0,
    keysSinceMs: 0,
    complete: true,
    krill: { mode: 'own' },
    isBehind: false,
    hasShutOut: false,
    cas: ['a', 'b'],
    objects: ['a.json', 'b.json'],
    held: null as HeldUpdate | null,
  };
  const others: Record<string, { seenMs: number } | null> = {};
  const copies: string[] = [];
  const spared: (readonly string[])[] = [];
  const clock = {
    now: () => state.now,
    sleep: async (ms: number) => {
      state.now += ms;
    },
  };
  const backUp = async ({ isBrickOnly }: SourceOptions) => {
    if (isBrickOnly && state.isBehind) throw new Error(postponedMessage);
    if (state.fails) throw new Error('the disk is full');
    if (state.now < state.busyUntil) return 'busy' as const;
    const stamp = new Date(state.now).toISOString().replaceAll(/[-:]/g, '').replace('T', '-');
    await writeFile(join(directory, `backup-${stamp.slice(0, 15)}.tgz`), '');
    return 'made' as const;
  };
  const uploadBackups: BackupTaskPorts['offSite']['uploadBackups'] = async (
    to,
    archives,
    local,
  ) => {
    if (state.cleartext) throw new CleartextRemote(to.remote, state.cleartext);
    if (state.isAway) throw new Error('rclone: no route to host');
    const name = archives.at(-1)?.name;
    if (to.remote === 'disk:') return { isOffSite: false, notes: ['not off site'] };
    if (name === undefined) return { isOffSite: true, notes: [] };
    spared.push(to.kept);
    copies.push(name);
    await recordCopies(local, { last: { remote: to.remote, cluster: to.cluster, name } });
    return { isOffSite: true, notes: [] };
  };
  const kept = tryTasks(backupTasks, {
    local: {
      ...hostFiles(),
      read: async (path) => records.get(path) ?? null,
      write: async (path, text) => void records.set(path, String(text)),
    },
    files: { list: async (path) => (path.endsWith('/cas') ? state.cas : state.objects) },
    clock,
    jobs: jobDoes(backupJob, backUp), // As on a node that follows its peers, where only the parked note tells of the hold.
    served: { held: async (options) => (options?.orParked ? state.held : null) },
    agents: { facts: async () => null },
    hasShutOut: () => state.hasShutOut,
    brick: { report: async () => ({ complete: state.complete, aheadOf: [] }) },
    link: { seen: () => ({ majority: true, nodes: others as never }) },
    offSite: {
      clusterOfArchive: async (file: string) => (await readFile(file, 'utf8')) || null,
      uploadBackups,
      cleartextOf: async () => state.cleartext,
    },
  });
  const backup = { everyHours: 24, keep: 2, keepRemote: 9, directory, ...change };
  const view = {
    addresses: own ? [own] : [],
    localState: {
      cluster: { id: 'ours' },
      settings: { backup, nodes, krill: state.krill, storage: {} },
    },
  };
  const after = async (hours: number) => {
    state.now += hours * hourMs;
    kept.ports.state.keysSinceMs = state.keysSinceMs;
    for (const _ of ['list', 'make', 'copy']) await kept.poll(view);
    return {
      made: (await readdir(directory)).length,
      last: kept.status.lastBackup,
      problem: problemIn(kept),
    };
  };
  return { state, after, kept, copies, spared, others, records };
}

test('a backup is made every day, after an hour at first, and the newest stay', async () => {
  const { after } = keeper();
  expect(await after(0.5)).toEqual({ made: 0, last: null, problem: null });
  const first = { made: 1, last: '2026-12-23T01:00:00Z', problem: null };
  expect(await after(0.5)).toEqual(first);
  expect(await after(23)).toEqual(first);
  expect(await after(1)).toMatchObject({ made: 2 });
  expect(await after(24)).toMatchObject({ made: 2, last: '2026-12-25T01:00:00Z' });
});

test('the last backup from before a hold stays until the hold ends', async () => {
  const { after, state, spared } = keeper(nodes[1], { everyHours: 1, keep: 1, remote: 's3:b' });
  await after(1);
  state.held = { since: '2026-12-23T01:30:00Z', of: 100 } as HeldUpdate;
  await after(1);
  await after(1);
  expect(spared.at(-1)).toContain('backup-20261223-010000.tgz');
  expect(await readdir(directory)).toEqual([
    'backup-20261223-010000.tgz',
    'backup-20261223-030000.tgz',
  ]);
  state.held = null;
  expect(await after(1)).toMatchObject({ made: 1 });
});

test('the last backup with a CA stays while its directory is missing, and backups go on', async () => {
  const { after, state, kept } = keeper(nodes[1], { everyHours: 1, keep: 1 });
  await after(1);
  state.cas = ['a'];
  await after(1);
  await after(1);
  expect(await readdir(directory)).toEqual([
    'backup-20261223-010000.tgz',
    'backup-20261223-030000.tgz',
  ]);
  expect(kept.notes).toEqual(['the last backup with CA b is backup-20261223-010000.tgz']);
  state.objects = ['a.json'];
  expect(await after(1)).toMatchObject({ made: 1 });
});

test('without a CA, the last backup with the repository stays', async () => {
  const { after, state } = keeper(nodes[1], { everyHours: 1, keep: 1 });
  state.krill.mode = 'repository';
  // The operator has tried CAs, and deletes them.
  await after(1);
  state.cas = [];
  state.objects = ['0'];
  await after(1);
  // All other directories of Krill are empty now.
  state.objects = [];
  await after(1);
  await after(1);
  expect(await readdir(directory)).toEqual([
    'backup-20261223-020000.tgz',
    'backup-20261223-040000.tgz',
  ]);
});

test('a clock that is 100 days ahead does not push out the last good backup', async () => {
  const { after, kept } = keeper(nodes[1], { keep: 1 });
  await after(1);
  kept.ports.state.clockReport = { state: 'unsynchronised', offsetMs: 0 };
  await after(2400);
  await after(24);
  expect(await readdir(directory)).toEqual([
    'backup-20261223-010000.tgz',
    'backup-20270403-010000.tgz',
  ]);
});

test('a backup that a short fault has ended is repeated within minutes', async () => {
  const { after, state } = keeper();
  state.fails = true;
  expect((await after(1)).problem).toContain('there is no backup: the disk is full');
  await after(1 / 60);
  state.fails = false;
  expect(await after(1 / 60)).toMatchObject({ made: 0 });
  expect(await after(1 / 60)).toMatchObject({ made: 1, problem: null });
});

test('a failure is repeated each hour, and becomes a problem after two days', async () => {
  const { state, after } = keeper();
  await after(1);
  state.fails = true;
  expect(await after(24)).toMatchObject({ problem: null });
  const problem = `the last backup was made at 2026-12-23T01:00:00Z: the disk is full; run "krillmanager backup ${directory}" on this node [backup-fails]`;
  expect(await after(24)).toMatchObject({ made: 1, problem });
  state.fails = false;
  expect(await after(1)).toMatchObject({ made: 2, problem: null });
});

test.each([
  ['the third node', nodes[2], {}],
  ['no schedule', nodes[0], { everyHours: 0 }],
])('%s makes none', async (_what, own, change) => {
  expect(await keeper(own, change).after(100)).toEqual({ made: 0, last: undefined, problem: null });
});

test('the third node makes backups while another one is away for more than an hour', async () => {
  const { after, others } = keeper(nodes[2]);
  const [first = '', second = ''] = nodes;
  Object.assign(others, { [first]: { seenMs: 0 }, [second]: { seenMs: hourMs - 1 } });
  expect(await after(2)).toMatchObject({ made: 0, last: undefined });
  others[second] = { seenMs: hourMs };
  expect(await after(1)).toMatchObject({ made: 1, last: '2026-12-23T03:00:00Z' });
  others[second] = { seenMs: 0 };
  expect(await after(24)).toMatchObject({ made: 1, last: undefined });
});

test('each backup is copied to the remote, and after a failure again', async () => {
  const { state, after, kept, copies } = keeper(nodes[0], { remote: 's3:b' });
  await after(1);
  await after(1);
  expect(copies).toEqual(['backup-20261223-010000.tgz']);
  expect(kept).toMatchObject({ status: { lastCopiedBackup: '2026-12-23T01:00:00Z' }, notes: [] });
  state.isAway = true;
  const missing =
    'backups are not copied to s3:b since 2026-12-23T01:00:00Z: rclone: no route to host';
  expect(await after(23)).toMatchObject({ problem: null, last: '2026-12-24T01:00:00Z' });
  expect(kept.notes.join()).toContain(missing);
  expect(await after(24)).toMatchObject({ problem: expect.stringContaining(missing) });
  state.isAway = false;
  expect(await after(0.5)).toMatchObject({ problem: null });
  expect(kept).toMatchObject({ status: { lastCopiedBackup: '2026-12-25T01:00:00Z' }, notes: [] });
});

test('after a restart without the store, the node still knows its last copy', async () => {
  const before = keeper(nodes[0], { remote: 's3:b' });
  await before.after(1);
  const { state, after, kept } = keeper(nodes[0], { remote: 's3:b' }, before.records);
  state.isAway = true;
  expect(await after(2)).toMatchObject({ problem: null });
  expect(kept.status.lastCopiedBackup).toBe('2026-12-23T01:00:00Z');
  const moved = keeper(nodes[0], { remote: 's3:other' }, before.records);
  moved.state.isAway = true;
  expect((await moved.after(2)).problem).toContain('[backup-not-copied]');
  expect(moved.kept.status.lastCopiedBackup).toBeNull();
});

test('copies that stay on the server are a note, and none is off site', async () => {
  const { after, kept } = keeper(nodes[0], { remote: 'disk:' });
  expect(await after(1)).toMatchObject({ made: 1, problem: null });
  expect(kept).toMatchObject({ status: { lastCopiedBackup: null }, notes: ['not off site'] });
});

test('a remote that never worked is a problem before the first backup, until it is corrected', async () => {
  const { state, after, kept } = keeper(nodes[0], { remote: 's3:b' });
  state.isAway = true;
  const problem =
    'backups are not copied to s3:b: rclone: no route to host; the store is unreachable or down: check the remote with "rclone lsf s3:b" on this node [backup-not-copied]';
  expect(await after(0)).toMatchObject({ made: 0, problem });
  expect(kept.status.lastCopiedBackup).toBeUndefined();
  state.isAway = false;
  expect(await after(1 / 60)).toMatchObject({ problem: null });
});

test('a node that makes no backups notes that it could not copy them', async () => {
  const { state, after, kept } = keeper(nodes[2], { remote: 's3:b' });
  state.isAway = true;
  expect(await after(0)).toMatchObject({ problem: null });
  expect(kept.notes.join()).toContain('could not take over the copies to s3:b');
});

const cleartext = { why: 'no crypt', store: 's3', freeName: 'vault' };
const notEncrypted = expect.stringMatching(
  /^backups are not copied to s3:b, .*\[backup-not-encrypted]$/,
);

test('a remote that loses its encryption is a fault at once, and gets the backups after the repair', async () => {
  const { state, after, kept, copies } = keeper(nodes[0], { remote: 's3:b' });
  await after(1);
  state.cleartext = cleartext;
  expect(await after(24)).toMatchObject({ made: 2, problem: notEncrypted });
  for (const _ of Array(9)) await after(1);
  expect([kept.faults.length, kept.notes, copies.length]).toEqual([1, [], 1]);
  expect(kept.status.lastCopiedBackup).toBe('2026-12-23T01:00:00Z');
  state.cleartext = null;
  expect(await after(1 / 60)).toMatchObject({ problem: null });
  expect(copies).toHaveLength(2);
});

test('a retry that finds cleartext reports it before the next regular check', async () => {
  const { state, after } = keeper(nodes[0], { remote: 's3:b' });
  state.isAway = true;
  await after(0);
  state.cleartext = cleartext;
  expect(await after(1 / 60)).toMatchObject({ problem: notEncrypted });
});

test.each([
  ['that makes no backups', nodes[2], 24],
  ['without a schedule', nodes[0], 0],
])('cleartext is a fault on a node %s, too', async (_what, own, everyHours) => {
  const { state, after } = keeper(own, { remote: 's3:b', everyHours });
  state.cleartext = cleartext;
  expect(await after(0)).toMatchObject({ problem: notEncrypted });
});

test("another cluster's backup in the directory is not deleted", async () => {
  await writeFile(join(directory, 'backup-20260101-000000.tgz'), 'lost');
  await writeFile(join(directory, 'backup-20260102-000000.tgz'), 'ours');
  await keeper(nodes[0], { keep: 1 }).after(1);
  expect(await readdir(directory)).toEqual([
    'backup-20260101-000000.tgz',
    'backup-20261223-010000.tgz',
  ]);
});

test('a backup waits for that of another node, but not for ever', async () => {
  const { state, after } = keeper();
  state.busyUntil = Date.parse('2026-12-23T01:03:00Z');
  expect(await after(1)).toEqual({ made: 1, last: '2026-12-23T01:03:00Z', problem: null });
  state.busyUntil = Number.POSITIVE_INFINITY;
  expect((await after(48)).problem).toContain('for another backup to end');
});

test('a backup from a clock that was ahead does not prevent the next ones', async () => {
  await writeFile(join(directory, 'backup-20300101-000000.tgz'), '');
  expect(await keeper().after(1)).toEqual({ made: 2, last: '2026-12-23T01:00:00Z', problem: null });
});

test('a new key causes a backup within minutes, but not more than three a day', async () => {
  const { after, state } = keeper(nodes[0], { keep: 9 });
  await after(1);
  const counts = [];
  for (const _ of [1, 2, 3, 4]) {
    state.keysSinceMs = state.now + 1000;
    await after(0.1);
    counts.push((await after(0.1)).made);
  }
  expect(counts).toEqual([2, 3, 4, 4]);
});

test.each([
  [0, '00:08'],
  [1, '00:10'],
])('after a power cut of all nodes, node %i backs up a new key at %s', async (place, time) => {
  const { after, state } = keeper(nodes[place]);
  state.keysSinceMs = 1;
  for (let minute = 0; minute < 20; minute += 1) await after(1 / 60);
  expect(await after(0)).toMatchObject({ made: 1, last: `2026-12-23T${time}:00Z` });
});

test('a new server makes no extra backup until its copy of the volume is filled', async () => {
  const { after, state } = keeper();
  Object.assign(state, { keysSinceMs: 1, complete: false });
  expect(await after(0.2)).toMatchObject({ made: 0, problem: null });
  state.complete = true;
  expect(await after(0.1)).toMatchObject({ made: 1 });
});

test('a refused backup is a note at once, until the next one is made', async () => {
  const { state, after, kept } = keeper();
  await after(1);
  state.fails = true;
  await after(24);
  expect(kept.notes.join()).toBe('the last backup has failed: the disk is full');
  state.fails = false;
  await after(1);
  expect(kept.notes).toEqual([]);
});

test('a backup by hand ends the fault, as its advice says', async () => {
  const { state, after } = keeper();
  state.fails = true;
  expect((await after(1)).problem).toContain('there is no backup');
  await writeFile(join(directory, 'backup-20261223-010030.tgz'), '');
  expect(await after(0.02)).toMatchObject({ made: 1, problem: null });
});

test('once the degraded part is shut out, a node without a good brick makes backups, too', async () => {
  const { after, state, kept } = keeper(nodes[0]);
  kept.setDegraded(true);
  state.isBehind = true;
  state.hasShutOut = true;
  expect(await after(1)).toMatchObject({ made: 1, problem: null });
});

test('in a degraded cluster, only a node with a good brick makes backups', async () => {
  const { after, state, kept } = keeper(nodes[0]);
  kept.setDegraded(true);
  state.isBehind = true;
  expect(await after(1)).toMatchObject({ made: 0, problem: null });
  expect(kept.notes.join()).toContain("a backup is due: it waits until this node's brick is good");
  expect((await after(48)).problem).toContain('there is no backup');
  state.isBehind = false;
  expect(await after(1)).toMatchObject({ made: 1, problem: null });
  kept.setDegraded(false);
  state.isBehind = true;
  expect(await after(24)).toMatchObject({ made: 2, problem: null });
});
