import { cpSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeAll, expect, jest, test } from '@jest/globals';
import { assessPublishers, type ClusterSettings, minuteMs } from '@krillmanager/core';
import { readHeldUpdate, readSnapshotPath } from '@krillmanager/host';
import { krillsync } from '@krillmanager/krillsync/testing/run-command';
import { element, manifest } from '@krillmanager/rrdp/testing/manifest';
import { roa } from '@krillmanager/rrdp/testing/payload-objects';
import { krillPathsBelow } from '@krillmanager/supervisor/paths';
import { PublisherGuard } from '@krillmanager/supervisor/publishers/publisher-guard';
import {
  settingsWith,
  startLocalKrill,
  useRealKrill,
} from '@krillmanager/supervisor/testing/local-krill';
import { OutsidePublisher } from '@krillmanager/testkit/outside-publisher';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { eventually } from '@krillmanager/testkit/until';
import { readReviewInput } from './here/review-input.ts';
import { reviewHold } from './hold/review-hold.ts';
import { repository } from './testing/test-bed.ts';

jest.setTimeout(5 * minuteMs);
beforeAll(() => useRealKrill(), 30 * minuteMs);

let stopKrill: () => Promise<unknown>;
afterEach(() => stopKrill());

const soon = <T>(attempt: () => Promise<T>) => eventually(attempt, () => true, 2 * minuteMs);
const manifestUntil = (year: number, bytes = 100) =>
  manifest(`${year}0102000000Z`, element(0xa0, Buffer.alloc(bytes)));
const roaOf = (as: number, length: number) =>
  roa({ as, prefixes: Array.from({ length }, (_, n) => `172.16.${n}.0/24`) });
const nothing = { '0/a.mft': null, '0/a.roa': null };

/** A real Krill with the supervisor's guard, and krillsync with its hold. */
async function start(krillSettings: Partial<ClusterSettings['krill']> = { mode: 'repository' }) {
  const [paths, publish] = [krillPathsBelow(temporaryDirectory()), temporaryDirectory()];
  mkdirSync(dirname(paths.publisherList), { recursive: true });
  const settings = settingsWith(krillSettings);
  const krill = await startLocalKrill(settings, paths.krill);
  stopKrill = krill.stop;
  const krillc = (line: string) => krill.krillc(...line.split(' '));
  if (settings.krill.mode === 'repository')
    krillc(`pubserver server init --rrdp https://rrdp.lab/rrdp/ --rsync ${repository}`);
  const guard = new PublisherGuard(
    {
      api: krill.api,
      paths,
      settings,
      delayMs: 0,
      can: { limitsObjects: true, keepsScratchLocal: false },
      log() {},
    },
    new AbortController().signal,
  );
  /** Waits for a snapshot with all that Krill has accepted, and offers it to krillsync. */
  const sync = () =>
    soon(async () => {
      const { publishers } = await krill.api.repositoryStats();
      const snapshot = readFileSync(await readSnapshotPath(`${krill.data}/repo/rrdp`), 'latin1');
      const chars = [...snapshot.matchAll(/^ *([\w+/=]+)$/gm)]
        .map(([, text]) => text)
        .join('').length;
      expect((chars / 4) * 3).toBe(
        Object.values(publishers).reduce((sum, { size }) => sum + size, 0),
      );
      await guard.poll();
      await krillsync(
        'https://rrdp.lab/rrdp/notification.xml',
        `--source-uri-base=${krill.data}/repo/rrdp/`,
        ...['state', 'rrdp', 'rsync'].map((name) => `--${name}-dir=${publish}/${name}`),
        ...['--max-removal=20', '--max-removal-least=10'],
      );
    });
  let lastAs = 64_500;
  return {
    krill,
    krillc,
    paths,
    sync,
    enrol: async (name: string, itsManifest = manifestUntil(2099)) => {
      const publisher = await OutsidePublisher.add(krill.socket, name);
      await publisher.publish({ '0/a.mft': itsManifest, '0/a.roa': roaOf(++lastAs, 30) });
      await sync();
      return publisher;
    },
    /** @returns the publishers for whose losses the update stays held; null if it passes */
    review: async (changes: Partial<ClusterSettings> = {}) => {
      await sync();
      expect(await readHeldUpdate(join(publish, 'state'))).not.toBeNull();
      const input = await readReviewInput(
        { ...settings, ...changes },
        { volume: dirname(paths.krill), publish },
      );
      const { isHarmless, publishers } = await reviewHold({ ...input, shell: null });
      return isHarmless ? null : publishers?.toSorted();
    },
    states: () =>
      assessPublishers(
        JSON.parse(readFileSync(paths.publisherList, 'utf8')),
        settings,
        Date.now(),
      ).map(({ name, state, isOwn }) => `${name} ${state}${isOwn ? ' own' : ''}`),
  };
}

test("a third party's withdrawal passes, but only with the key and with evidence", async () => {
  const { krill, krillc, paths, enrol, review } = await start();
  const [shrinking, leaving] = [await enrol('shrinking'), await enrol('leaving')];
  await shrinking.publish({ '0/a.roa': roaOf(64_501, 10) });
  await leaving.publish(nothing);
  expect(await review()).toBeNull();
  krillc('pubserver publishers remove --publisher leaving');
  await shrinking.publish({ '0/a.roa': roaOf(64_501, 5) });
  expect(await review()).toBeNull();

  const both = ['leaving', 'shrinking'];
  expect(await review({ defaultsVersion: 5 })).toEqual(both);
  expect(await review({ defaultsVersion: 5, publishers: { independent: true } })).toBeNull();
  expect(await review({ publishers: { own: ['leaving'] } })).toEqual(['leaving']);
  cpSync(paths.publisherList, `${paths.publisherList}.saved`);
  writeFileSync(paths.publisherList, '{');
  expect(await review()).toEqual(both);
  cpSync(`${paths.publisherList}.saved`, paths.publisherList);
  // As the daily compaction of an unpatched Krill does.
  for (const file of globSync(`${krill.data}/pubd_objects/0/wal-*`)) rmSync(file);
  expect(await review()).toEqual(both);
});

test("the operator's removals are held, also behind a publisher's own change", async () => {
  const { krillc, enrol, review } = await start();
  const [deleted, leaving] = [
    await enrol('deleted'),
    await enrol('leaving'),
    await enrol('removed'),
  ];
  await leaving.publish(nothing);
  await deleted.publish({ '0/a.roa': roaOf(64_501, 31) });
  krillc(`pubserver delete ${deleted.base}`);
  expect(await review()).toEqual(['deleted']);
  krillc('pubserver publishers remove --publisher removed');
  expect(await review()).toEqual(['deleted', 'removed']);
  // A restore begins a session, too.
  krillc('pubserver server session-reset');
  expect(await review()).toEqual(['deleted', 'leaving', 'removed']);
});

test('a deleted CA is no third party, nor is the trust anchor', async () => {
  const { krill, krillc, enrol, review, states } = await start({ cas: 1, roas: 12 });
  const ca = 'benchmark-0';
  await soon(async () =>
    expect((await krill.api.repositoryStats()).publishers[ca]?.objects).toBe(14),
  );
  await soon(async () =>
    expect((await krill.api.repositoryStats()).publishers['testbed']?.objects).toBe(3),
  );
  await enrol('customer');
  krillc(`delete --ca ${ca}`);
  expect(await review()).toContain(ca);
  expect(states()).toEqual([
    `${ca} empty own`,
    'ta current own',
    'testbed current own',
    'customer current',
  ]);
});

test('a stranger named "ta" loses its refused objects, and nobody else loses any', async () => {
  const { krill, enrol, sync, states } = await start();
  await enrol('gone', manifestUntil(2020));
  await OutsidePublisher.add(krill.socket, 'large/0');
  const [large, stranger] = [await enrol('large', manifestUntil(2099, 50_000)), await enrol('ta')];
  const hidden = Array.from({ length: 25 }, (_, n) => [`large/0/.${n}`, 2000]);
  await stranger.publish({
    ...Object.fromEntries(hidden),
    '.partial/t.roa': 2000,
    'large/0/a.roa/x': 2000,
  });
  await soon(async () => {
    await sync();
    expect((await stranger.list()).size).toBe(2);
  });
  expect((await large.list()).size).toBe(2);
  expect(states()).toEqual(['ta refused', 'gone expired', 'large/0 empty', 'large current']);
});
