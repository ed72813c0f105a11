import { link, readdir, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { snapshotPath } from '@krillmanager/core';
import { findRecentDamage } from '@krillmanager/krill-data';
import { OutsidePublisher } from '@krillmanager/testkit/outside-publisher';
import { killAt, timeoutMs, type Write } from './testing/killable.ts';
import { LoneKrill, renames } from './testing/lone-krill.ts';

/** A compaction keeps so many of the repository's changes. */
const keptChanges = 100;

/** Tests work on copies of its data. */
let original: LoneKrill;
let krill: LoneKrill;
let publisher: OutsidePublisher;
/** The objects for which the publisher has got a success. */
let accepted: string[];
let originalObjects: readonly string[];

jest.setTimeout(2 * timeoutMs);

async function publish(count: number): Promise<void> {
  for (let left = count; left > 0; left -= 1) {
    const path = `0/${accepted.length}.roa`;
    await publisher.through(krill.socket).publish({ [path]: 2000 });
    accepted.push(publisher.base + path);
  }
}

const storedChanges = async () =>
  (await readdir(join(krill.data, 'pubd_objects/0'))).filter((name) => name.startsWith('wal-'));

beforeAll(async () => {
  original = await LoneKrill.prepare();
  [krill, accepted] = [original, []];
  await krill.restart();
  publisher = await OutsidePublisher.add(krill.socket, 'customer');
  while ((await storedChanges()).length < keptChanges + 20) await publish(1);
  await krill.rests();
  await krill.process.kill();
  originalObjects = accepted;
});
afterEach(() => krill.remove());
afterAll(() => original.remove());

async function startCopy(secondsBetweenSerials: number): Promise<void> {
  const interval = `rrdp_delta_interval_min_seconds = ${secondsBetweenSerials}`;
  krill = await LoneKrill.prepare(original, interval);
  accepted = [...originalObjects];
  await krill.restart();
}

/** The publisher's objects in the RRDP snapshot. */
async function served(): Promise<readonly string[]> {
  const read = (path: string) => readFile(join(krill.data, 'repo/rrdp', path), 'utf8');
  const snapshot = await read(snapshotPath(await read('notification.xml')) ?? '');
  return (snapshot.match(/(?<=uri=")[^"]+/g) ?? []).filter((uri) => uri.startsWith(publisher.base));
}

async function expectAllServed(): Promise<void> {
  // Krill removes a snapshot when it has written the next one.
  const hasAll = async () => (await served().catch(() => [])).length >= accepted.length;
  expect(await krill.process.reaches(hasAll)).toBe(true);
  expect((await served()).toSorted()).toEqual(accepted.toSorted());
}

test('a notification that still has its temporary name as a second link is replaced', async () => {
  await startCopy(0);
  await krill.rests();
  const inRrdp = (name: string) => join(krill.data, 'repo/rrdp', name);
  const former = await readFile(inRrdp('notification.xml'), 'utf8');
  await link(inRrdp('notification.xml'), inRrdp('new-notification.xml'));
  await link(inRrdp('notification.xml'), join(krill.root, 'former.xml'));
  await publish(1);
  await expectAllServed();
  expect(await readFile(join(krill.root, 'former.xml'), 'utf8')).toBe(former);
  expect(await readdir(inRrdp('.'))).not.toContain('new-notification.xml');
});

describe('with an interval between serials', () => {
  /** The store into which each file is renamed. In a cluster, the rsync tree is not on the volume. */
  async function renamesOf(work: () => Promise<void>): Promise<readonly string[]> {
    const trace = join(krill.root, 'trace');
    await krill.whileTraced(['-o', trace, '-e', `trace=${renames}`], work);
    const stores = (await readFile(trace, 'utf8')).matchAll(/rename.*"\S*data\/+(repo\/\w+|\w+)/g);
    const others = ['repo/rsync', 'status'];
    return [...stores].map(([, store = '']) => store).filter((store) => !others.includes(store));
  }

  test('a publication renames one file, and the first one also stores the task', async () => {
    await startCopy(3600);
    const renamed = await renamesOf(async () => {
      for (let left = 10; left > 0; left -= 1) {
        await publish(1);
        await krill.rests();
      }
    });
    expect(renamed).toEqual(['pubd_objects', 'tasks', ...Array(9).fill('pubd_objects')]);
  });

  test('the task is claimed once, when the serial is due', async () => {
    await startCopy(10);
    // The interval begins anew.
    await krill.krillc('pubserver server session-reset');
    const renamed = await renamesOf(async () => {
      await publish(1);
      await expectAllServed();
    });
    expect(renamed).toEqual(['pubd_objects', 'tasks', 'tasks', 'pubd_objects', 'repo/rrdp']);
  });

  /** The next Krill has no interval, so the test need not wait for its end. */
  async function killAndStartWithoutInterval(): Promise<void> {
    const killed = krill;
    await killed.process.kill();
    krill = await LoneKrill.prepare(killed);
    await killed.remove();
    await krill.restart();
  }

  test.each(['/pubd_objects/', '/tasks/pending/'])(
    'a change gets its serial after a kill at %s',
    async (path) => {
      await startCopy(3600);
      await killAt(krill.root, [1, path]);
      await expect(publish(1)).rejects.toThrow();
      await killAndStartWithoutInterval();
      // Krill has stored the change, although the publisher got no answer.
      accepted.push(`${publisher.base}0/${accepted.length}.roa`);
      await expectAllServed();
    },
  );

  test('changes that share a task get their serial after a kill', async () => {
    await startCopy(3600);
    await publish(3);
    await killAndStartWithoutInterval();
    await expectAllServed();
  });
});

describe('a compaction', () => {
  async function makeDue(): Promise<void> {
    const pending = join(krill.data, 'tasks/pending');
    const kind = '-update_stored_snapshots';
    const task = (await readdir(pending)).find((name) => name.endsWith(kind));
    await rename(`${pending}/${task}`, `${pending}/1${kind}`);
  }

  const moments: readonly [string, Write, removedChanges: number][] = [
    ['after its snapshot', [1, '/pubd_objects/0/snapshot.json'], 0],
    ['among its removals', [7, '/pubd_objects/0/wal-'], 7],
  ];

  test.each(moments)('that is killed %s loses nothing, and runs again', async (_, at, removed) => {
    await startCopy(0);
    const [changes, stats] = [await storedChanges(), await krill.read('pubd/stats')];
    await killAt(krill.root, at);
    await makeDue();
    expect(await krill.rests()).toBe(false);
    expect(await storedChanges()).toHaveLength(changes.length - removed);

    await krill.restart();
    expect(await findRecentDamage(krill.data)).toEqual({ emptyFiles: [], gaps: [] });
    expect(await krill.read('pubd/stats')).toEqual(stats);
    // The supervisor has postponed the interrupted task for a minute.
    await makeDue();
    await krill.rests();
    expect(await storedChanges()).toHaveLength(keptChanges);
    await publish(1);
    await krill.rests();
    await krill.restart();
    expect(await krill.published(publisher.handle)).toEqual(accepted.toSorted());
    await expectAllServed();
  });

  test('keeps the changes that arrive between its snapshot and a kill', async () => {
    await startCopy(3600);
    const changes = await storedChanges();
    await krill.whileTraced(['-o', '/dev/null', '-e', 'inject=unlink:delay_exit=3s'], async () => {
      await makeDue();
      await krill.process.reaches(async () => (await storedChanges()).length < changes.length);
      await publish(3);
      // The publisher has not waited for the end of the removals.
      expect((await storedChanges()).length).toBeGreaterThan(keptChanges + 3);
      await krill.process.kill();
    });
    await krill.restart();
    expect(await krill.published(publisher.handle)).toEqual(accepted.toSorted());
  });
});

describe('between two compactions', () => {
  const [setsPerSnapshot, commandsPerSnapshot] = [200, 100];
  const snapshotIn = async (store: string) =>
    JSON.parse(await readFile(join(krill.data, store, 'snapshot.json'), 'utf8'));

  async function publishUntil(setCount: number): Promise<void> {
    while ((await storedChanges()).length < setCount) await publish(1);
  }

  test('a start needs no change set from before the 200th', async () => {
    await startCopy(3600);
    await publishUntil(setsPerSnapshot + 3);
    await krill.process.kill();
    expect((await snapshotIn('pubd_objects/0')).revision).toBe(setsPerSnapshot);
    // Krill has kept them, because the review of a hold reads them. Otherwise this fails.
    for (let set = 0; set < setsPerSnapshot; set += 1)
      await rm(join(krill.data, `pubd_objects/0/wal-${set}.json`));
    await krill.restart();
    expect(await krill.published(publisher.handle)).toEqual(accepted.toSorted());
  });

  test('a large repository stores no snapshot, because publishers would wait for it', async () => {
    await startCopy(10);
    const { revision } = await snapshotIn('pubd_objects/0');
    for (const path of ['0/a.roa', '0/b.roa', '0/c.roa']) {
      await publisher.through(krill.socket).publish({ [path]: 3_500_000 });
      accepted.push(publisher.base + path);
    }
    await expectAllServed();
    await publishUntil(setsPerSnapshot + 3);
    expect((await snapshotIn('pubd_objects/0')).revision).toBe(revision);
  });

  test("a CA's start needs no command from before the 100th, also after a kill at the snapshot", async () => {
    await startCopy(3600);
    const [ca, store] = ['benchmark-0', 'cas/benchmark-0'];
    await killAt(krill.root, [1, `/${store}/snapshot.json`]);
    const routes = (await krill.read(`cas/${ca}/routes`)).length;
    let callCount = 0;
    let isAnswered = true;
    while (isAnswered && callCount < commandsPerSnapshot) {
      callCount += 1;
      const { code } = await krill.krillc(`roas update --ca ${ca} --add 10.0.0.0/24=>${callCount}`);
      isAnswered = code === 0;
    }
    expect(isAnswered).toBe(false);
    await krill.process.kill();
    expect((await snapshotIn(store)).version).toBe(commandsPerSnapshot);
    for (let command = 1; command < commandsPerSnapshot; command += 1)
      await rm(join(krill.data, store, `command-${command}.json`));
    await krill.restart();
    // The last call got no answer, but Krill had stored it.
    expect(await krill.read(`cas/${ca}/routes`)).toHaveLength(routes + callCount);
  });
});
