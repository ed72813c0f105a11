import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { element, manifest } from '@krillmanager/rrdp/testing/manifest';
import { RrdpRepository } from '@krillmanager/testkit';
import { fixedDelay } from '../barrier/barrier.ts';
import type { Setup } from '../setup.ts';
import { expectServes, uri } from '../testing/first-publication.ts';
import type { NodeOnDisk } from '../testing/node-on-disk.ts';
import { krillsync, placesOf, stateDirOf } from '../testing/run-command.ts';
import { Scene } from '../testing/scene.ts';
import { accept } from './hold-files.ts';

let scene: Scene;
let node: NodeOnDisk;
let repository: RrdpRepository;

const maxRemoval = { percent: 20, least: 3, marginSeconds: 4 * 3600, passesRenewals: true };
const iso = (time: string) => `2026-01-02T${time}:00.000Z`;
const updateAt = (time: string, changes: Partial<Setup> = {}, on = node) =>
  on.update({ maxRemoval, now: () => Date.parse(iso(time)), ...changes });
const heldAt = (...given: Parameters<typeof updateAt>) =>
  expect(updateAt(...given)).rejects.toThrow(/^held until/);
const heldNote = () => JSON.parse(readFileSync(join(stateDirOf(node), 'held.json'), 'utf8'));

/** It is long enough for validators. */
const until = (time: string) =>
  manifest(`20260102${time.replace(':', '')}00Z`, element(0xa0, Buffer.alloc(100)));
const renew = (ca: string, time: string) => repository.publish(uri(`${ca}/a.mft`), until(time));
const serves = (ca: string, time: string) =>
  node.rrdpView().get(uri(`${ca}/a.mft`)) === until(time).toString('latin1');
const roasOf = (ca: string) =>
  [...node.rsyncView().keys()].filter((path) => path.startsWith(ca) && path.endsWith('.roa'))
    .length;

function withdraw(ca: string, count: number): void {
  for (let n = 0; n < count; n += 1) repository.withdraw(uri(`${ca}/${n}.roa`));
}

function mistake(): void {
  withdraw('own', 7);
  renew('own', '23:30').commit();
}

beforeEach(async () => {
  scene = new Scene();
  node = scene.node();
  repository = new RrdpRepository({ dir: scene.sourceDir });
  for (const [ca, time] of Object.entries({ own: '23:00', brief: '03:00' })) {
    renew(ca, time);
    for (let n = 0; n < 10; n += 1)
      repository.publish(uri(`${ca}/${n}.roa`), `${ca}${n}`.repeat(40));
  }
  repository.commit();
  await updateAt('00:00');
});

afterEach(() => scene.remove());

test("a customer's short-lived manifest does not end the hold, and its renewal is served", async () => {
  mistake();
  await heldAt('00:00');
  expect(node.notification()).toMatchObject({ session: repository.session, serial: 1 });
  expect(heldNote().endsAt).toBe(iso('04:00'));

  renew('brief', '05:00').publish(uri("brief/it's-new.roa"), 'new'.repeat(40)).commit();
  await heldAt('02:00');
  expect([serves('brief', '05:00'), roasOf('brief'), roasOf('own')]).toEqual([true, 11, 10]);
  expect(node.notification().session).not.toBe(repository.session);
  expect(heldNote()).toMatchObject({ serial: 3, since: iso('00:00'), endsAt: iso('04:00') });
  expect(existsSync(join(stateDirOf(node), 'interim'))).toBe(false);

  await heldAt('03:59');
  await updateAt('04:00');
  expectServes(node, repository);
});

test.each([
  ['02:00', '02:01', false],
  ['02:59', '03:00', true],
])(
  'with a grace period from %s to %s, a renewal is served at once: %s',
  async (from, to, isServed) => {
    const changes = { maxRemoval: { ...maxRemoval, graceSeconds: 60 } };
    renew('brief', '05:00');
    mistake();
    await heldAt(from, changes);
    expect(serves('brief', '05:00')).toBe(isServed);
    await heldAt(to, changes);
    expect(serves('brief', '05:00')).toBe(true);
  },
);

test('without the option, it ends the hold as before', async () => {
  mistake();
  await updateAt('00:00', { maxRemoval: { ...maxRemoval, passesRenewals: false } });
  expectServes(node, repository);
  expect(await krillsync(...placesOf(scene, node), '--hold-pass-renewals')).toMatchObject({
    code: 1,
    err: expect.stringContaining('--hold-pass-renewals needs --hold-margin'),
  });
});

test('without short-lived manifests, a hold ends as before, and needs no interim version', async () => {
  renew('brief', '12:00').commit();
  await updateAt('00:00');
  renew('brief', '22:00');
  mistake();
  await heldAt('00:00');
  await heldAt('07:59');
  expect(node.notification()).toMatchObject({ session: repository.session, serial: 2 });
  await updateAt('08:00');
  expectServes(node, repository);
});

test('the removal of a CA with an expiring manifest is published, and other removals stay held', async () => {
  withdraw('brief', 10);
  renew('brief', '04:00');
  mistake();
  await heldAt('00:00');
  expect([roasOf('brief'), roasOf('own')]).toEqual([0, 10]);
});

test('if only such a CA removes much, the update itself is published, when it was announced', async () => {
  renew('brief', '06:00').commit();
  await updateAt('00:00');
  withdraw('brief', 10);
  renew('brief', '07:00').commit();
  await heldAt('00:00');
  expect(heldNote().endsAt).toBe(iso('02:00'));
  await updateAt('02:00');
  expectServes(node, repository);
});

test('renewals are batched, but served before the manifest expires', async () => {
  renew('brief', '03:10');
  mistake();
  await heldAt('00:10');
  renew('brief', '03:20').commit();
  await heldAt('01:39');
  expect(serves('brief', '03:10')).toBe(true);
  await heldAt('01:40');
  expect([serves('brief', '03:20'), roasOf('own')]).toEqual([true, 10]);
});

test('servers that saw other serials make the same interim version', async () => {
  const other = scene.node('other');
  await updateAt('00:00', {}, other);
  renew('brief', '03:10');
  mistake();
  await heldAt('00:10');
  repository.withdraw(uri('brief/0.roa')).commit();
  repository.publish(uri('brief/0.roa'), 'brief0'.repeat(40)).commit();
  await heldAt('00:11', {}, other);
  expect(other.notification()).toEqual(node.notification());
});

test('an acceptance or a correction leads back to the session of the source', async () => {
  const other = scene.node('other');
  await updateAt('00:00', {}, other);
  renew('brief', '03:10');
  mistake();
  for (const each of [node, other]) await heldAt('00:10', {}, each);
  accept(stateDirOf(node));
  await updateAt('00:11');
  expectServes(node, repository);
  for (let n = 0; n < 7; n += 1) repository.publish(uri(`own/${n}.roa`), `own${n}`.repeat(40));
  repository.commit();
  await updateAt('00:12', {}, other);
  expectServes(other, repository);
});

test('an acceptance that was used up does not count again after an interim version', async () => {
  const used = { session: repository.session, serial: 1, of: 99, removed: 99, points: [] };
  const barrier = { ...fixedDelay(0), accepted: () => used };
  renew('brief', '03:10');
  mistake();
  await heldAt('00:10', { barrier });
  await heldAt('00:11', { barrier });
  expect(roasOf('own')).toBe(10);
});

test('no hold keeps objects for which validators refuse the repository', async () => {
  const junk = Array.from({ length: 10 }, (_, n) => uri(`junk/.${n}.roa`));
  const comeAndGo = async () => {
    for (const each of junk) repository.publish(each, each.repeat(9));
    repository.commit();
    await updateAt('00:00');
    for (const each of junk) repository.withdraw(each);
  };
  await comeAndGo();
  repository.commit();
  await updateAt('00:00');
  expectServes(node, repository);
  await comeAndGo();
  mistake();
  await heldAt('00:00');
  expect([roasOf('junk'), roasOf('own')]).toEqual([0, 10]);
});
