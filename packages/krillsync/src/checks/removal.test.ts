import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { RrdpRepository } from '@krillmanager/testkit';
import { fixedDelay } from '../barrier/barrier.ts';
import type { SourceLimits } from '../limits.ts';
import { uri } from '../testing/first-publication.ts';
import type { NodeOnDisk } from '../testing/node-on-disk.ts';
import { Scene } from '../testing/scene.ts';
import { update as updateWith } from '../update/update.ts';
import { accept } from './hold-files.ts';
import type { HeldVersion } from './hold-record.ts';

let scene: Scene;
let node: NodeOnDisk;
let repository: RrdpRepository;
let accepted: HeldVersion | undefined;
let limits: Partial<SourceLimits>;

const rule = { percent: 20, least: 10 };
const update = () =>
  node.update({
    maxRemoval: rule,
    limits,
    barrier: { ...fixedDelay(0), accepted: () => accepted },
  });

beforeEach(async () => {
  scene = new Scene();
  node = scene.node();
  repository = new RrdpRepository({ dir: scene.sourceDir });
  accepted = undefined;
  limits = {};
  publishCa('large', 98);
  publishCa('middle', 18);
  publishCa('small', 1);
  repository.commit();
  await update();
});

afterEach(() => scene.remove());

/** Publishes a manifest, a CRL and ROAs. */
function publishCa(ca: string, roas: number): void {
  for (const name of ['a.mft', 'a.crl']) repository.publish(uri(`${ca}/${name}`), ca + name);
  for (let i = 0; i < roas; i += 1) repository.publish(uri(`${ca}/${i}.roa`), `${ca}${i}`);
}

function withdraw(ca: string, count: number, wanted = (_: string) => true): void {
  const names = [...repository.objects.keys()].filter((name) => name.includes(`/${ca}/`));
  for (const name of names.filter(wanted).slice(0, count)) repository.withdraw(name);
}

const isRoa = (name: string): boolean => name.endsWith('.roa');
const shows = (): boolean => node.notification().serial === repository.serial;

/** Makes snapshots count as too large to read their names each time. */
const believeDeltas = () => {
  limits = { namesFreeBytes: 0 };
};

describe.each(['deltas', 'names', 'new session'])('an update (%s)', (way) => {
  test.each<[what: string, change: () => void, held: string | null]>([
    ['removes the only ROA of a CA', () => withdraw('small', 1, isRoa), null],
    ['removes a CA of three objects', () => withdraw('small', 3), null],
    ['removes nine objects', () => withdraw('large', 9, isRoa), null],
    ['removes a fifth of the payloads', () => withdraw('large', 23, isRoa), null],
    [
      'removes more than a fifth',
      () => withdraw('large', 24, isRoa),
      'would remove 24 of 123 objects (more than 20 %)',
    ],
    [
      "removes all of a CA's objects",
      () => withdraw('middle', 20),
      'would remove 20 of 123 objects, all of rsync://repo.example.net/repo/middle/',
    ],
    ['leaves a CA its manifest and its CRL', () => withdraw('middle', 18, isRoa), null],
    ['republishes all objects of a CA', () => publishCa('middle', 18), null],
    [
      'removes a CA of which it adds another object',
      () => {
        withdraw('middle', 20);
        repository.publish(uri('middle/new.roa'), 'new');
      },
      'all of rsync://repo.example.net/repo/middle/',
    ],
  ])('that %s', async (_what, change, held) => {
    change();
    if (way === 'deltas') believeDeltas();
    if (way === 'new session') repository.resetSession();
    repository.commit();
    const done = update().then(
      () => null,
      (error: unknown) => String(error),
    );
    if (held === null) expect(await done).toBeNull();
    else expect(await done).toContain(held);
    const isShown = node.notification().session === repository.session && shows();
    expect(isShown).toBe(held === null);
  });
});

/** Replaces the content of the newest delta, whatever the serial really changed. */
function tell(name: string): void {
  const old = createHash('sha256').update(repository.objects.get(name) ?? '');
  const element = `<publish uri="${name}" hash="${old.digest('hex')}">QUJD</publish>`;
  repository.writeDelta(repository.document('delta', [element]));
}

describe('a delta that lists one object while many disappear', () => {
  test.each(['a tree', 'no tree'])('is not trusted (%s)', async (way) => {
    believeDeltas();
    withdraw('large', 90);
    repository.commit();
    tell(uri('small/0.roa'));
    const { rsync: _, ...withoutTree } = node.setup({ maxRemoval: rule, limits });
    const done = way === 'no tree' ? updateWith(withoutTree) : update();
    await expect(done).rejects.toThrow('would remove 90 of 123 objects');
    expect(shows()).toBe(false);
  });

  test('is not trusted if as many other objects are added', async () => {
    withdraw('large', 90);
    for (let n = 0; n < 90; n += 1) repository.publish(uri(`new/${n}.roa`), String(n));
    repository.commit();
    tell(uri('small/0.roa'));
    await expect(update()).rejects.toThrow('would remove 90 of 123 objects');
  });
});

test('an unreadable served snapshot does not block the next update', async () => {
  const [snapshot = ''] = repository.paths;
  writeFileSync(join(node.rrdpDir, snapshot), '<snapshot>?');
  withdraw('large', 90);
  repository.commit();
  await update();
  expect(shows()).toBe(true);
});

describe('an accepted update', () => {
  const hold = async () => {
    withdraw('middle', 20);
    repository.commit();
    await expect(update()).rejects.toThrow('held');
    const { session, serial } = repository;
    const points = ['rsync://repo.example.net/repo/middle/'];
    return { session, serial, of: 123, removed: 20, points };
  };

  test.each(['here', 'for all nodes'])(
    'is published, %s, and so are later versions',
    async (where) => {
      const held = await hold();
      repository.publish(uri('large/more.roa'), 'more').commit();
      if (where === 'here') expect(accept(node.setup().stateDir)).toMatchObject({ serial: 2 });
      else accepted = { ...held, maxServedSerial: 1 };
      await update();
      expect(shows()).toBe(true);
    },
  );

  test('is published once: the same removal is held again', async () => {
    accepted = await hold();
    await update();
    publishCa('middle', 18);
    repository.commit();
    await update();
    withdraw('middle', 20);
    repository.commit();
    await expect(update()).rejects.toThrow('held');
  });

  test.each<[string, (held: HeldVersion) => HeldVersion]>([
    ['another session', (held) => ({ ...held, session: '00000000-0000-4000-8000-000000000000' })],
    ['a later version', (held) => ({ ...held, serial: held.serial + 1 })],
    ['those of a node that serves less', (held) => ({ ...held, maxServedSerial: 0 })],
    ['the removal of fewer', (held) => ({ ...held, removed: 5 })],
    ["another CA's", (held) => ({ ...held, points: ['rsync://repo.example.net/repo/large/'] })],
  ])('does not permit other removals: %s', async (_what, change) => {
    accepted = change(await hold());
    await expect(update()).rejects.toThrow('held');
  });

  test('does not permit the removal of another CA too', async () => {
    accepted = await hold();
    withdraw('large', 100);
    repository.commit();
    await expect(update()).rejects.toThrow('held');
  });
});
